internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Writes the JSON of pushes.
struct PushPayloads: Sendable {
    /// Senders whose partition did not answer are missing.
    var senders: [UserID: Person] = [:]
    /// Empty if any partition did not answer: no badge is better than a wrong one.
    var badges: [UserID: UInt64] = [:]

    /// What a service worker gets. It is shortened if it does not fit.
    func webPush(_ push: Push) -> ByteBuffer {
        func text(cutTo length: Int?) -> ByteBuffer {
            JSONText.object {
                $0.field("type", push.type)
                write(recipientOf: [push], into: &$0)
                write(subject: push, cutTo: length, into: &$0)
                if length != nil { $0.field("truncated", true) }
            }.bytes
        }
        for length in [nil, 300] {
            let payload = text(cutTo: length)
            if payload.readableBytes <= WebPushKeys.maxPlaintext { return payload }
        }
        // A scalar takes at most 6 bytes of JSON, so the text and the four names now take at most 1,500.
        return text(cutTo: 150)
    }

    func write(recipientOf pushes: [Push], into json: inout JSONText) {
        guard let first = pushes.first else { return }
        json.field("user_id", first.target.user.description)
        if let badge = badges[first.target.user] { json.field("badge", badge) }
        if first.message != nil { json.field("mention", pushes.contains(where: \.isMention)) }
    }

    /// - Parameter length: Unicode scalars of the text. Each name gets a sixth of it.
    func write(subject push: Push, cutTo length: Int?, into json: inout JSONText) {
        guard var message = push.message else {
            json.field("conversation_id", push.target.conversation.description)
            return json.field("read", push.seq)
        }
        /// Between characters, so that no letter loses its marks.
        func cut(_ text: String, share: Int = 6) -> String {
            guard var room = length.map({ $0 / share }) else { return text }
            return String(
                text.prefix {
                    room -= $0.unicodeScalars.count
                    return room >= 0
                })
        }
        json.object("conversation") {
            $0.field("id", push.target.conversation.description)
            $0.field("type", push.conversation.type.name)
            $0.field("name", push.conversation.name.map { cut($0) })
        }
        let sender = senders[message.sender]
        json.object("sender") {
            $0.field("id", message.sender.description)
            $0.field("username", sender.map { cut($0.username) })
            $0.field("name", sender.map { cut($0.name ?? $0.username) })
        }
        if length != nil {
            let text = message.content.withUnsafeReadableBytes { try? JSONNode.root(of: $0).string }
            let start = text.map { cut($0, share: 1) }
            message.content = JSONText { $0.value(start) }.bytes
            (message.type, message.details, message.state) = (cut(message.type), nil, nil)
        }
        json.field("message", message)
    }
}

extension Push {
    var message: Message? { if case .message(let message, _) = notice { message } else { nil } }
    var isMention: Bool { if case .message(_, let mention) = notice { mention } else { false } }
    var type: String { message == nil ? "push.read" : "push.message" }

    var seq: UInt64 {
        switch notice {
        case .message(let message, _): message.seq
        case .read(let seq): seq
        }
    }
}
