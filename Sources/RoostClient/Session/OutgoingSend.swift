package import NIOCore
package import RoostModel
internal import RoostProtocol

/// A send on its way out: the frame is written again as it is until it is answered.
package struct OutgoingSend: Sendable, Equatable {
    package var id: MessageID
    /// The conversation or the user: sends to one target keep their order.
    package var target: String
    package var frame: ByteBuffer
    /// It names its message by seq.
    package var isChange = false
    /// No node can have it.
    package var isUnsent: Bool = false
}

/// These repair what a node could not read, or throw the error that it would have.
extension OutgoingSend {
    init(_ given: ClientSend, id: MessageID) throws(RoostError) {
        var send = given
        send.id = id
        send.content = try JSONRepair.repaired(send.content)
        if let meta = send.details?.meta { send.details?.meta = try JSONRepair.repaired(meta) }
        self.init(id: id, target: send.conversation?.description ?? send.toUser ?? "", frame: send.text)
        // The frame is one more level around the content.
        try JSONRepair.check(frame)
    }

    init(_ given: ClientChange, id: MessageID) throws(RoostError) {
        var change = given
        change.id = id
        switch change.kind {
        case .edit(let type, let content): change.kind = .edit(type: type, content: try JSONRepair.repaired(content))
        case .react(let emoji): change.kind = .react(Emoji.distinct(emoji))
        case .delete, .pin, .extended: break
        }
        self.init(id: id, target: change.conversation.description, frame: change.text, isChange: true)
        try JSONRepair.check(frame)
    }
}
