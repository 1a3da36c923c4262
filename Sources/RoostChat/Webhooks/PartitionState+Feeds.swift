package import RoostModel

/// How far a feed, such as a webhook, has read a partition's log.
package struct FeedCursor: Sendable, Equatable {
    package var name: String
    package var index: UInt64
    /// Nil while it runs.
    package var pauseReason: String?
    package init(name: String, index: UInt64, pauseReason: String? = nil) {
        self.name = name
        self.index = index
        self.pauseReason = pauseReason
    }
}

extension PartitionState {
    package func feed(_ name: String) -> FeedCursor? { feeds[name] }

    mutating func advanceFeed(_ command: AdvanceFeedCommand, into output: inout ApplyOutput) {
        let index = command.index.map { min($0, appliedIndex) }
        var cursor = feeds[command.name] ?? FeedCursor(name: command.name, index: index ?? appliedIndex)
        cursor.index = max(cursor.index, index ?? 0)
        store(cursor, into: &output)
    }

    mutating func pauseFeed(_ command: PauseFeedCommand, into output: inout ApplyOutput) {
        var cursor = feeds[command.name] ?? FeedCursor(name: command.name, index: appliedIndex)
        cursor.pauseReason = command.reason
        if command.reason == nil { output.resumed.append(command.name) }
        store(cursor, into: &output)
    }

    private mutating func store(_ cursor: FeedCursor, into output: inout ApplyOutput) {
        if feeds.updateValue(cursor, forKey: cursor.name) != cursor { output.changes.append(.feed(cursor)) }
    }

    /// The stamp of the entry that created the conversation.
    package func creationTime(of conversation: ConversationID) -> Int64? {
        position(of: conversation).map { conversations[$0].createdAt }
    }

    package func preview(_ send: SendCommand, known: some KnownMessages) -> SendPreview {
        // Who may edit a message is decided later, with a look at it.
        let isEditByMember = send.change != nil && isMember(send.sender, of: send.conversation)
        let refusal = isEditByMember ? nil : refusal(of: send).map(CommandResult.rejected)
        let result = answer(toRepeated: send, known: known) ?? refusal
        guard let position = position(of: send.conversation) else {
            let isDirect = send.peer != send.sender
            return SendPreview(
                result: result, type: isDirect ? .direct : .self, name: nil, peer: isDirect ? send.peer : nil)
        }
        let conversation = conversations[position]
        let peer = conversation.isDirect ? conversation.members.users.first { $0 != send.sender } : nil
        return SendPreview(result: result, type: conversation.type, name: conversation.name, peer: peer)
    }
}
