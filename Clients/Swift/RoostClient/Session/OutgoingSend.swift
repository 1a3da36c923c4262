package import NIOCore
package import RoostModel
internal import RoostProtocol

/// A message or a change, such as an edit, that is being sent. Its frame is written again until a node accepts or
/// refuses it.
package struct OutgoingSend: Sendable, Equatable {
    package var id: MessageID
    /// The conversation or the user that the frame is addressed to. Sends to one target keep their order.
    package var target: String
    package var frame: ByteBuffer
    /// Whether this is a change of an earlier message, which the frame names by its seq.
    package var isChange = false
    /// Whether it is certain that no node has received the frame.
    package var isUnsent: Bool = false
    var context: Context?

    /// What the user knew when they acted. This is added to the frame each time the frame is written.
    enum Context: Sendable, Equatable {
        /// The last seq that the device had of the conversation. Nil claims that the device had every message, which
        /// holds only on the first connection that the frame is written to.
        case read(UInt64?)
        /// When the user chose a change, in microseconds of the cluster's time. Nil stands for the moment at which the
        /// change was submitted.
        case chosen(at: Int64?)
    }

    /// Returns the frame with its context added, or without it if the frame would then exceed `maxBytes`.
    /// - Parameters:
    ///   - waited: the milliseconds since the send was submitted.
    ///   - time: the cluster's time, in microseconds.
    func frame(after waited: UInt64, at time: Int64?, maxBytes: Int) -> ByteBuffer {
        let field: String
        switch context {
        case nil, .read(nil): return frame
        case .read(let seq?): field = #","read_seq":\#(seq)}"#
        case .chosen(let chosenAt):
            let age: UInt64? = time.flatMap { time in chosenAt.map { UInt64(clamping: (time &- $0) / 1_000) } }
            field = #","age_ms":\#(age ?? waited)}"#
        }
        var whole = frame
        whole.moveWriterIndex(to: whole.writerIndex - 1)
        whole.writeString(field)
        return whole.readableBytes <= maxBytes ? whole : frame
    }

    /// Returns this send without its seqs, which may belong to other messages after the cluster was restored from a
    /// backup. A reply becomes a plain message.
    func withoutSeqs() throws(RoostError) -> OutgoingSend {
        guard !isChange else { throw RoostError(.unknownMessage, "the cluster was restored") }
        guard case .send(var send)? = try? ClientFrame(parsing: frame, contentLimit: .max) else { return self }
        send.details?.replyTo = nil
        send.details?.thread = nil
        send.readSeq = nil
        var plain = self
        plain.frame = send.text
        plain.context = .read(0)
        return plain
    }
}

/// These initialisers throw `invalid_json` for JSON that a node could not read. The node's own refusal could not name
/// the send, and invalid UTF-8 would end the connection.
extension OutgoingSend {
    init(_ given: ClientSend, id: MessageID) throws(RoostError) {
        var send = given
        send.id = id
        try Self.check(send.content)
        if let meta = send.details?.meta { try Self.check(meta) }
        self.init(id: id, target: send.conversation?.description ?? send.toUser ?? "", frame: send.text)
        // The frame nests the content one level deeper, which may exceed the limit on depth.
        try Self.check(frame)
    }

    init(_ given: ClientChange, id: MessageID) throws(RoostError) {
        var change = given
        change.id = id
        switch change.kind {
        case .edit(_, let content): try Self.check(content)
        case .react(let emoji): change.kind = .react(Emoji.distinct(emoji))
        case .delete, .pin, .extended: break
        }
        self.init(id: id, target: change.conversation.description, frame: change.text, isChange: true)
        if change.ageMilliseconds == nil, ["edit", "react", "vote", "pin"].contains(change.op) {
            context = .chosen(at: nil)
        }
        try Self.check(frame)
    }

    /// Throws unless a node would parse the text as one JSON value.
    private static func check(_ text: ByteBuffer) throws(RoostError) {
        let fault = text.withUnsafeReadableBytes { bytes -> JSONError? in
            do throws(JSONError) {
                _ = try JSONNode.root(of: bytes)
                return nil
            } catch {
                return error
            }
        }
        if let fault { throw RoostError(.invalidJSON, "not one JSON value: \(fault.reason) at byte \(fault.offset)") }
    }
}
