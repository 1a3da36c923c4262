internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Writes the JSON of pushes.
struct PushPayloads: Sendable {
    /// Unicode scalars of a text when nothing longer fits.
    private static let shortestText: Int = 150
    /// Unicode scalars of the words of a Markdown text.
    static let maxWords: Int = 200

    /// Senders whose partition did not answer are missing.
    var senders: [UserID: Person] = [:]
    /// Without the users for whom a partition did not answer: no badge is better than a wrong one.
    var badges: [UserID: UInt64] = [:]
    var reminders: [SavedReminder: String] = [:]
    var content = PushConfig.Content.text

    func reminderText(of message: Message) -> String? { SavedReminder(message).flatMap { reminders[$0] } }

    /// Returns the payloads for a service that can read what it delivers. Such a service may keep a push for as long as
    /// it likes, so it does not get the text of a disappearing message. A missed call has no text of its sender's.
    func readableByService(_ push: Push) -> PushPayloads {
        guard content == .text, let message = push.message, message.expiresAt != nil, message.details?.call == nil
        else { return self }
        var payloads = self
        payloads.content = .names
        return payloads
    }

    /// What a service worker gets. It is encrypted for the device.
    func webPush(_ push: Push) -> ByteBuffer {
        fitting(push, in: WebPushKeys.maxPlaintext, lengths: [300]) { length in
            JSONText.object { write(push, cutTo: length, into: &$0) }
        }
    }

    /// The whole payload if it fits, or else with the text cut to the first of these lengths that does.
    func fitting(_ push: Push, in bytes: Int, lengths: [Int], _ payload: (Int?) -> JSONText) -> ByteBuffer {
        let mayFit = content != .text || push.message?.content.readableBytes ?? 0 <= bytes
        for length in (mayFit ? [nil] : []) + lengths.map(Optional.some) {
            let made = payload(length).bytes
            if made.readableBytes <= bytes { return made }
        }
        // A scalar takes at most 6 bytes of JSON, so the texts and the four names now take at most 1,650.
        return payload(Self.shortestText).bytes
    }

    /// All that one device is told.
    func write(_ push: Push, cutTo length: Int?, into json: inout JSONText) {
        json.field("type", push.type)
        write(recipientOf: [push], into: &json)
        write(subject: push, cutTo: length, into: &json)
        if length != nil { json.field("truncated", true) }
    }

    func write(recipientOf pushes: [Push], into json: inout JSONText) {
        guard let first = pushes.first else { return }
        json.field("user_id", first.target.user.description)
        if let badge = badges[first.target.user] { json.field("badge", badge) }
        if first.message != nil { json.field("mention", pushes.contains(where: \.isMention)) }
    }

    /// - Parameter length: Unicode scalars of the text. Each name gets a sixth of it.
    func write(subject push: Push, cutTo length: Int?, into json: inout JSONText) {
        json.field("thread", ifPresent: push.line)
        if let urgent = push.urgent { json.field(urgent.name, urgent.fields) }
        guard var message = push.message else {
            json.field("conversation_id", push.conversationID.description)
            json.field("read", push.notice.seq)
            return json.field("reason", push.reason)
        }
        func name(_ text: String?) -> String? { content == .ids ? nil : text?.cut(to: length.map { $0 / 6 }) }
        json.object("conversation") {
            $0.field("id", push.target.conversation.description)
            $0.field("type", push.conversation.type.name)
            $0.field("name", name(push.conversation.name))
        }
        let sender = senders[message.sender]
        json.object("sender") {
            $0.field("id", message.sender.description)
            $0.field("username", name(sender?.username))
            $0.field("name", name(sender?.name ?? sender?.username))
            if content != .ids, sender?.isGuest == true { $0.field("guest", true) }
        }
        if content == .text, let words = reminderText(of: message) ?? message.markdownWords {
            // The last resort of `fitting` has room for no more than another name.
            json.field("text", words.cut(to: length == Self.shortestText ? Self.shortestText / 6 : Self.maxWords))
        }
        if length != nil || content != .text {
            let text = message.content.withUnsafeReadableBytes { try? JSONNode.root(of: $0).string }
            message.content = JSONText { $0.value(content == .text ? text?.cut(to: length) : nil) }.bytes
            let details = message.details?.ttl.map { MessageDetails(ttl: $0) }
            (message.type, message.details, message.state) = (message.type.cut(to: length.map { $0 / 6 }), details, nil)
        }
        json.field("message", message)
    }
}

extension Person {
    /// The name for a text that a device shows as it is. A guest's mark is added after the cut, so that it stays.
    func markedName(cutTo length: Int?) -> String { (name ?? username).cut(to: length) + (isGuest ? " (guest)" : "") }
}

extension Message {
    /// The beginning of a Markdown text without its signs, or nil for any other type. Each device's push asks for it,
    /// so no more is read than a push can hold.
    var markdownWords: String? {
        guard type == MarkdownWords.type, let text = JSONBody.text(of: content) else { return nil }
        return MarkdownWords.of(String(text.unicodeScalars.prefix(4_096)))
    }

    /// The plain text, or else the name of the first file.
    var shownText: String? {
        [markdownWords ?? JSONBody.text(of: content), attachments.first?.name].compactMap { $0 }.first { !$0.isEmpty }
    }
}

extension Push {
    var message: Message? { notice.message }
    var isMention: Bool { if case .message(_, let mention) = notice { mention } else { false } }
    var type: String { message == nil ? "push.read" : "push.message" }

    /// How long a service may keep it for a device that is off.
    func secondsToLive(now: Int64) -> Int {
        urgent?.seconds ?? Int(min(PushRules.lifetime, message?.expiresAt.map { max(0, $0 - now) } ?? .max) / 1_000_000)
    }

    /// Why a `push.read` is sent.
    var reason: String? {
        switch notice {
        case .message: nil
        case .read: "read"
        case .withdrawn: "withdrawn"
        case .badge: "badge"
        }
    }

    /// It replaces a notification, or a push that still waits, with the same tag.
    /// A missed call has the id of its ring.
    var tag: String {
        let call: Message? = urgent?.message ?? (message?.details?.call == nil ? nil : message)
        return call?.id.description ?? conversationID.description + (line.map { "/\($0)" } ?? "")
    }

    /// Whether a sleeping device is woken for it. The end of a ring shows nothing, but must not wait.
    var wakesDevice: Bool { message != nil || urgent != nil }

    /// The conversation whose notification it replaces or removes. A correction of the badge names one that does not
    /// exist, because an app that knows no `reason` removes the notification on every `push.read`.
    var conversationID: ConversationID { notice == .badge ? ConversationID(.zero) : target.conversation }
}
