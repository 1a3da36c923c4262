internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostModel
internal import RoostProtocol

extension ConversationImport {
    /// The seq for a saved message that was not imported. No conversation ever reaches it, so clients show that the
    /// message is gone.
    private static let missingSeq: UInt64 = 999_999_999_999

    /// Updates a user's note to themselves that saves another message. An import gives that message a new seq, so the
    /// note's `meta.saved` and the link in its text are made to point there.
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
