package import NIOCore
package import RoostModel
internal import RoostProtocol

/// A send on its way out: the frame is written again until it is answered.
package struct OutgoingSend: Sendable, Equatable {
    package var id: MessageID
    /// The conversation or the user: sends to one target keep their order.
    package var target: String
    package var frame: ByteBuffer
    /// It names its message by seq.
    package var isChange = false
    /// No node can have it.
    package var isUnsent: Bool = false
    var context: Context?

    /// What its user knew when they acted. It is added to the frame at each transmission.
    enum Context: Sendable, Equatable {
        /// The last seq that the device had. Nil says that it had everything, which holds only on its first connection.
        case read(UInt64?)
        /// When a change was chosen, in microseconds of the cluster's time. Nil stands for when it was submitted.
        case chosen(at: Int64?)
    }

    /// - Parameters:
    ///   - waited: the milliseconds since it was submitted.
    ///   - time: the cluster's time.
    func frame(after waited: UInt64, at time: Int64?, maxBytes: Int) -> ByteBuffer {
        let field: String
        switch context {
        case nil, .read(nil): return frame
        case .read(let seq?): field = #","read_seq":\#(seq)}"#
        case .chosen(let chosenAt):
            let age: UInt64? = time.flatMap { time in chosenAt.map { UInt64(clamping: (time &- $0) / 1_000) } }
            field = #","age_ms":\#(age ?? waited)}"#
        }
        var whole: ByteBuffer = frame
        whole.moveWriterIndex(to: whole.writerIndex - 1)
        whole.writeString(field)
        return whole.readableBytes <= maxBytes ? whole : frame
    }

    /// Removes the seqs, which may belong to other messages after a restore. A reply becomes a plain message.
    func withoutSeqs() throws(RoostError) -> OutgoingSend {
        guard !isChange else { throw RoostError(.unknownMessage, "the cluster was restored") }
        guard case .send(var send)? = try? ClientFrame(parsing: frame, contentLimit: .max) else { return self }
        send.details?.replyTo = nil
        send.details?.thread = nil
        send.readSeq = nil
        var plain: OutgoingSend = self
        (plain.frame, plain.context) = (send.text, .read(0))
        return plain
    }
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
        if change.ageMilliseconds == nil, ["edit", "react", "vote", "pin"].contains(change.op) {
            context = .chosen(at: nil)
        }
        try JSONRepair.check(frame)
    }
}
