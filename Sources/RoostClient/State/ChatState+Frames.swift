internal import NIOCore
internal import RoostModel
internal import RoostProtocol

extension ChatState {
    private struct Envelope: Decodable {
        struct Mark: Decodable {
            var user: UserID
            var delivered: UInt64?
            var read: UInt64?
            var missed: [PersonRecord.Missed]?
            private enum CodingKeys: String, CodingKey { case user = "user_id", delivered, read, missed }
        }

        var op: String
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

        private enum CodingKeys: String, CodingKey {
            case op, id = "conversation_id", conversation, left, user, users = "user_ids", marks, seq, offset, text
            case from, to
        }
    }

    /// Takes a frame of a node. What is unknown is passed over.
    mutating func receive(frame text: ByteBuffer) throws {
        let frame = try APICoding.value(Envelope.self, of: text)
        switch (frame.op, frame.id) {
        case ("message", _): receive(try APICoding.value(MessageRecord.self, of: text))
        case ("changed", _):
            let change = try APICoding.value(ChangeRecord.self, of: text)
            receive(change)
            guard hasEvents, change.kind == "members" || change.kind == "conversation" else { return }
            receive(event: try APICoding.value(MessageRecord.Entry.self, of: text).record)
        case ("conversation", _):
            guard var told = frame.conversation else { return }
            told.left = frame.left
            overtake(told.id)
            effects.threadNews.insert(told.id)
            // A block may be over, so that nodes give the end of an answer.
            if told.type == "direct", timelines[told.id]?.all.contains(where: \.lacksEnd) == true {
                effects.toReload.insert(told.id)
            }
            receive(told)
            // It may be older than the list, and the next one may be lost.
            doubt(told.id)
        case ("user", _): if let user = frame.user { learn(user) }
        case ("typing", let id?):
            typing[id] = frame.users
            effects.changed.insert(id)
        case ("receipts", let id?):
            for mark in frame.marks ?? [] {
                update(id) { [me] in
                    $0.mark(
                        PersonRecord(
                            id: mark.user, deliveredSeq: mark.delivered, readSeq: mark.read, missed: mark.missed))
                    if mark.user == me { $0.read(to: mark.read ?? 0) }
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
