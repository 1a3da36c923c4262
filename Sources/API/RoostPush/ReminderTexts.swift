internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// A reminder that a user has set for a saved message. The reminder is a note to themselves that only links to that
/// message, so its push has to look up the text.
struct SavedReminder: Sendable, Hashable {
    /// The most Unicode scalars that are read of the note's text.
    private static let maxNote: Int = 1_000

    let user: UserID
    let place: SavedMessage
    /// The text that the user has written in the note, without the line that links to the saved message.
    let comment: String

    init?(_ note: Message) {
        guard note.details?.isReminder(from: note.sender, in: note.conversation) == true,
            let place = SavedMessage(in: note.details)
        else { return nil }
        user = note.sender
        self.place = place
        let lines = (JSONBody.text(of: note.content) ?? "").cut(to: Self.maxNote).split(whereSeparator: \.isNewline)
        comment = lines.filter { !$0.hasPrefix("🔖 http") }.joined(separator: "\n")
    }
}

extension NodeService {
    /// Returns the notification text for each reminder whose user can still read the saved message.
    func reminderTexts(of pushes: [Push]) async -> [SavedReminder: String] {
        let reminders = Array(Set(pushes.compactMap { $0.message.flatMap(SavedReminder.init) }))
        guard !reminders.isEmpty, let texts = try? await concurrently(reminders, { try? await self.text(of: $0) })
        else { return [:] }
        return Dictionary(uniqueKeysWithValues: zip(reminders, texts)).compactMapValues { $0 }
    }

    private func text(of reminder: SavedReminder) async throws -> String? {
        let id = reminder.place.conversation
        let seq = reminder.place.seq
        let read = HistoryRead(of: id, for: reminder.user, before: seq + 1, after: seq - 1, limit: 1)
        // A disappearing message is not quoted, because the notification could outlast it.
        guard let saved = try await ask(read).first, saved.expiresAt == nil, saved.state?.isDeleted != true,
            let words = saved.shownText, let author = try await people([saved.sender])[saved.sender]
        else { return nil }
        let quote = "\(author.markedName(cutTo: nil)): \(words)"
        return (reminder.comment.isEmpty ? quote : reminder.comment + "\n" + quote).cut(to: PushPayloads.maxWords)
    }
}
