internal import RoostModel

/// Describes what the cluster already has of a chat from an earlier import. The records that are generated for the new
/// import leave that out.
struct Continuation {
    /// For each entry (message) of the chat, the stored message that it matches, or nil if the entry is new.
    let matches: [Overlap.Match?]
    /// The indexes of the entries that are not imported.
    private(set) var omitted: Set<Int> = []
    /// Whether the stored conversation has all messages and members, so that the chat needs no records at all.
    let isComplete: Bool
    private let hasMembers: Bool
    private let contested: Set<Int>
    /// Whether the export may come from another Telegram account than the earlier one. Accounts number messages
    /// differently, so this export's ids may belong to other messages anywhere in the conversation.
    private let isForeign: Bool

    /// - Parameters:
    ///   - start: the earliest time of a message that can still be added to the conversation.
    ///   - hasMembers: whether the conversation has all members of the chat, and they have read its messages.
    init(of chat: Chat, from product: History.Product, overlap: Overlap, start: Int64, hasMembers: Bool) {
        matches = overlap.matches
        contested = overlap.contested
        self.hasMembers = hasMembers
        isForeign = product == .telegram && !overlap.sharesIDs
        isComplete = hasMembers && overlap.isComplete
        // Imports by version 1.1 left out the titles of Telegram's topics. Titles before `start` cannot be added
        // afterwards, so they are omitted, and do not make the import fail.
        for (index, entry) in chat.entries.enumerated() where entry.time < start && chat.topics.contains(entry.number) {
            if matches[index] == nil { omitted.insert(index) }
        }
    }

    /// Whether the records must include the entry. The followers of a thread are worked out from its replies after
    /// those are stored, so an import that was interrupted needs the replies again.
    func needsLine(_ index: Int) -> Bool {
        guard let stored = matches[index] else { return true }
        return !stored.isComplete || stored.thread != nil && !hasMembers
    }

    /// Whether a new message needs another id, because with its usual id the cluster could mistake it for a stored
    /// message.
    func needsOtherID(_ index: Int, in chat: Chat) -> Bool {
        isForeign && !chat.isStable(chat.entries[index].number) || contested.contains(index)
    }
}
