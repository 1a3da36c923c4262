internal import RoostModel

/// What a cluster has of a chat already. The records leave that out.
struct Continuation {
    /// One element for each entry of the chat.
    let matches: [Overlap.Match?]
    /// The entries that are not imported.
    private(set) var omitted: Set<Int> = []
    /// The conversation has all messages and members, so the chat needs no records at all.
    let isComplete: Bool
    private let hasMembers: Bool
    private let contested: Set<Int>
    /// The export may be from another Telegram account, whose ids name other messages anywhere in the conversation.
    private let isForeign: Bool

    /// - Parameters:
    ///   - start: the earliest time of a message that the conversation can still take.
    ///   - hasMembers: the conversation has all members of the chat, and they have read its messages.
    init(of chat: Chat, from product: History.Product, overlap: Overlap, start: Int64, hasMembers: Bool) {
        matches = overlap.matches
        contested = overlap.contested
        self.hasMembers = hasMembers
        isForeign = product == .telegram && !overlap.sharesIDs
        isComplete = hasMembers && overlap.isComplete
        // Release 1.1 did not import the titles of topics. That they cannot be added afterwards is no failure.
        for (index, entry) in chat.entries.enumerated() where entry.time < start && chat.topics.contains(entry.number) {
            if matches[index] == nil { omitted.insert(index) }
        }
    }

    /// Whether the records must have the entry. Who follows a thread is worked out from its replies after these are
    /// stored, so an interrupted import needs them again.
    func needsLine(_ index: Int) -> Bool {
        guard let stored = matches[index] else { return true }
        return !stored.isComplete || stored.thread != nil && !hasMembers
    }

    /// Whether the cluster could take a new message for a stored one, if it came with its usual id.
    func needsOtherID(_ index: Int, in chat: Chat) -> Bool {
        isForeign && !chat.isStable(chat.entries[index].number) || contested.contains(index)
    }
}
