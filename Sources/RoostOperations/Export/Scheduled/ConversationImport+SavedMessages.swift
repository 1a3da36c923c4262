internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

extension ConversationImport {
    /// No conversation reaches this seq, so clients show a note that points to it as one whose message is gone.
    private static let missingSeq: UInt64 = 999_999_999_999

    /// Makes a note to oneself, and the link in its text, point to the new seq of the message that it has saved.
    func translateSaved(in note: inout SendCommand) {
        guard plan.isNotes, let saved = SavedMessage(in: note.details),
            let source = saved.conversation == fileID ? self : finished[saved.conversation],
            let meta = note.details?.meta.flatMap({ try? JSONBody($0) })
        else { return }
        let id = source.plan.head.id
        let seq = source.seq(inFile: saved.seq) ?? Self.missingSeq
        let translated = JSONText.object { json in
            for name in meta.names where name != "saved" { json.field(name, meta[name] as ByteBuffer?) }
            json.object("saved") {
                $0.field("conversation_id", id)
                $0.field("seq", seq)
            }
        }
        note.details?.meta = translated.bytes
        let text = JSONBody.text(of: note.content)?.replacing(/#([\da-f-]{36})\/(\d+)\/(\d+)/) { link -> String in
            guard link.1 == saved.conversation.description, UInt64(link.3) == saved.seq else { return String(link.0) }
            return "#\(id)/\(UInt64(link.2).flatMap(source.seq(inFile:)) ?? 0)/\(seq)"
        }
        if let text { note.content = JSONText { $0.value(text) }.bytes }
    }
}

extension ConversationPlan {
    var isNotes: Bool { head.type == .`self` }
}
