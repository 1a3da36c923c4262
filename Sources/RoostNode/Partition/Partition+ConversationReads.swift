internal import RoostChat
import RoostModel
internal import RoostProtocol
import RoostStorage

/// Reads of a conversation as one of its members sees it.
extension Partition {
    func conversation(_ read: ConversationRead, _ finish: @escaping Finish) {
        guard let found = state.conversation(read.conversation, for: read.viewer) else {
            return finish(self, read.answer(nil))
        }
        guard let viewer = read.viewer else { return finish(self, read.answer(found)) }
        guard state.isMember(viewer, of: read.conversation) else { return finish(self, .failure(.notMember)) }
        describe([found], for: viewer) { finish($0, read.answer($1.first)) }
    }

    /// Adds the member's unread counts and last message. Omits them if the tables cannot be read right now.
    func describe(
        _ conversations: [ConversationSnapshot], for user: UserID,
        _ done: @escaping @Sendable (isolated Partition, [ConversationSnapshot]) -> Void
    ) {
        let (partition, time) = (id, clusterTime)
        let sources = conversations.map { conversation in
            // What they missed before they came back is not unread.
            let joined = state.readableRanges(user, conversation.id).last?.after ?? 0
            let seen =
                state.readable(user, conversation.id, after: joined).last ?? SeqRange(after: joined, through: joined)
            let read = max(seen.after, state.marks(of: conversation.id, [user], for: user).first?.read ?? 0)
            return (conversation, seen: seen, read: read, end: state.changesEnd(for: user, in: conversation.id))
        }
        fromStore(
            for: user, of: conversations.map(\.id),
            { (store: any NodeStore) throws(StoreError) -> [ConversationSnapshot] in
                var described: [ConversationSnapshot] = []
                for (conversation, seen, read, end) in sources {
                    var conversation = conversation
                    let unread = try store.unread(
                        partition: partition, conversation: conversation.id, by: user,
                        in: SeqRange(after: read, through: seen.through), hidden: conversation.settings.hidden,
                        at: time)
                    let last = try store.page(
                        MessageQuery(
                            partition: partition, conversation: conversation.id, wanted: .messages(for: user), at: time,
                            after: seen.after, before: (seen.through ?? .max - 1) + 1, descending: true, limit: 1,
                            maxBytes: .max, changesEnd: end, hidden: conversation.settings.hidden))
                    conversation.reading = ReadingState(
                        readSeq: read, unread: unread.messages, mentions: unread.mentions,
                        lastMessage: last.messages.first?.message)
                    described.append(conversation)
                }
                return described
            }, failed: { done($0, conversations) }, done)
    }

    func reactions(_ read: ReactionsRead, _ finish: @escaping Finish) {
        guard state.canRead(read.user, read.conversation, read.seq) else {
            return finish(self, .failure(.unknownMessage))
        }
        // Former members must not learn who is still active.
        guard state.isMember(read.user, of: read.conversation) else { return finish(self, .failure(.notMember)) }
        let partition = id
        fromStore(
            for: read.user, of: [read.conversation],
            { (store: any NodeStore) throws(StoreError) -> [UserReactions] in
                try store.reactions(partition: partition, conversation: read.conversation, target: read.seq)
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }

    func members(_ read: MembersRead) -> Result<[MemberSnapshot]?, Rejection> {
        guard state.isMember(read.viewer, of: read.conversation) else {
            return state.lastSeq(of: read.conversation) == nil ? .success(nil) : .failure(.notMember)
        }
        let limit = min(Int(read.limit), Self.maxMembers)
        return .success(state.members(of: read.conversation, after: read.after, limit: limit, for: read.viewer))
    }
}
