internal import NIOCore
internal import RoostModel
internal import RoostProtocol

extension ChatState {
    /// The fields of all kinds of frames that `receive(frame:)` handles.
    private struct Envelope: Decodable {
        struct Mark: Decodable {
            var user: UserID
            var delivered: UInt64?
            var read: UInt64?
            var missed: [PersonRecord.Missed]?
            private enum CodingKeys: String, CodingKey { case user = "user_id", delivered, read, missed }
        }

        var op: String
        var n: UInt64?
        var id: ConversationID?
        var conversation: ConversationRecord?
        var left: Bool?
        var user: PersonRecord?
        var users: [UserID]?
        var marks: [Mark]?
        var seq: UInt64?
        var offset: Int?
        var text: String?
        var from: UInt64?
        var to: UInt64?
        var kind: String?

        private enum CodingKeys: String, CodingKey {
            case op, n, id = "conversation_id", conversation, left, user, users = "user_ids", marks, seq, offset, text
            case from, to, kind
        }
    }

    /// The `message` of an `updated` frame. It has only a few fields if the message is hidden from the user.
    private struct Update: Decodable {
        let copy: MessageRecord

        private enum Keys: String, CodingKey { case message, conversation = "conversation_id", seq, revision, hidden }
        init(from decoder: any Decoder) throws {
            let frame = try decoder.container(keyedBy: Keys.self)
            let fields = try frame.nestedContainer(keyedBy: Keys.self, forKey: .message)
            let place = try MessagePlace(
                fields.decode(ConversationID.self, forKey: .conversation), fields.decode(UInt64.self, forKey: .seq))
            copy =
                try fields.decodeIfPresent(Bool.self, forKey: .hidden) == true
                ? MessageRecord(hiddenAt: place, revision: fields.decodeIfPresent(UInt64.self, forKey: .revision))
                : frame.decode(MessageRecord.self, forKey: .message)
        }
    }

    /// Applies a frame from a node. Unknown frames and fields are ignored.
    mutating func receive(frame text: ByteBuffer) throws {
        let frame = try APICoding.value(Envelope.self, of: text)
        switch (frame.op, frame.id) {
        case ("message", _): receive(try APICoding.value(MessageRecord.self, of: text))
        case ("updated", _): receive(copy: try APICoding.value(Update.self, of: text).copy)
        case ("reload", let id?):
            reload(id)
            if frame.n != nil { effects.spared.insert(id) }
        case ("changed", let id?):
            reach(frame.seq ?? 0, in: id)
            guard frame.kind == "members" || frame.kind == "conversation" else { return }
            if frame.kind == "members" { effects.memberNews.insert(id) }
            if hasEvents { receive(event: try APICoding.value(MessageRecord.Entry.self, of: text).record) }
        case ("conversation", _):
            guard var told = frame.conversation else { return }
            told.left = frame.left
            effects.threadNews.insert(told.id)
            receive(told)
            if let known = conversations[told.id], known.members == nil, !known.hasLeft {
                effects.toFetch.insert(told.id)
            }
        case ("user", _): if let user = frame.user { learn(user) }
        case ("typing", let id?):
            typing[id] = frame.users
            effects.changed.insert(id)
        case ("receipts", let id?):
            // The delivery status of the user's last message is worked out from the marks of all members. A lean row of
            // the list has no other members, so the whole conversation is fetched.
            if frame.marks != nil, let known = conversations[id], known.isLeanRow, known.lastMessage?.sender == me {
                effects.toFetch.insert(id)
            }
            // A lean row may state that status itself, ignoring disabled members. The status no longer holds if such a
            // member has been enabled.
            if frame.marks != nil, conversations[id]?.hasRowTick == true { effects.toFetch.insert(id) }
            for mark in frame.marks ?? [] {
                update(id) {
                    $0.mark(
                        PersonRecord(
                            id: mark.user, deliveredSeq: mark.delivered, readSeq: mark.read, missed: mark.missed))
                }
            }
        case ("skipped", let id?): if let from = frame.from, let to = frame.to, from <= to { remove(from...to, in: id) }
        case ("append", let id?):
            guard let seq = frame.seq, let offset = frame.offset, let piece = frame.text else { return }
            receive(piece: piece, at: offset, of: MessagePlace(id, seq))
        default: break
        }
    }
}
