package import RoostCore
package import RoostModel
internal import RoostProtocol

extension PartitionState {
    package func account(_ user: UserID) -> AccountRecord? { self[user: user].record }

    /// Sorted by device.
    package func devices(of user: UserID) -> [DeviceRecord] { self[user: user].devices }

    package func lastSeen(of user: UserID) -> UserLastSeen? {
        self[user: user].record.map {
            UserLastSeen(user: user, isHidden: $0.hidesLastSeen, devices: devices(of: user))
        }
    }

    /// Conversations that the user is or was in.
    package func conversationCount(of user: UserID) -> Int { views(of: user).count }

    package func currentConversationCount(of user: UserID) -> Int {
        var count = 0
        forEachConversation(of: user) { if $0.members.isCurrent(user) { count += 1 } }
        return count
    }

    /// As `viewer` may see it; nil: an operator.
    package func conversation(_ id: ConversationID, for viewer: UserID? = nil) -> ConversationSnapshot? {
        position(of: id).map { conversations.reading($0) { shown($0, to: viewer) } }
    }

    /// The user's conversations after `place`, most recently active first.
    package func conversations(
        of user: UserID, after place: ConversationPlace? = nil, limit: Int, isPinned: Bool? = nil
    ) -> [ConversationPlace] {
        var first = Lowest<ConversationPlace>(limit)
        forEachConversation(of: user) { conversation in
            let next: ConversationPlace = conversation.place
            guard place.map({ $0 < next }) ?? true, first.hasRoom(for: next),
                conversation.isListed(for: user, isPinned: isPinned)
            else { return }
            first.insert(next)
        }
        return first.take()
    }

    /// Returns all conversations in the user's list, most recently active first.
    func allConversations(of user: UserID) -> [ConversationPlace] {
        var places: [ConversationPlace] = []
        forEachConversation(of: user) { if $0.isListed(for: user, isPinned: nil) { places.append($0.place) } }
        return places.sorted()
    }

    /// Conversations with something that the user may read, or could, in which something was sent after `stamp`: by id,
    /// from `first` on; of `wanted` only, where there are any.
    package func changedConversations(
        of user: UserID, after stamp: Int64, from first: ConversationID?, among wanted: [ConversationID], limit: Int
    ) -> [ConversationID] {
        var found: [ConversationID] = []
        let wanted = Set(wanted)
        forEachConversation(of: user) { conversation in
            let id = conversation.id
            guard found.count < limit, conversation.activeAt > stamp, conversation.lastSentAt > stamp,
                id >= first ?? id,
                wanted.isEmpty || wanted.contains(id), conversation.lastReadable(by: user) != nil
            else { return }
            found.append(id)
        }
        return found
    }

    /// Members above `user`, sorted.
    package func members(
        of conversation: ConversationID, after user: UserID?, limit: Int, for viewer: UserID? = nil
    ) -> [MemberSnapshot] {
        guard let position = position(of: conversation) else { return [] }
        let conversation = conversations[position]
        return shown(conversation.members.page(after: user, limit: limit).map(conversation.member), to: viewer)
    }

    /// For an operator: with those above `user` who are or were members.
    package func conversation(
        _ id: ConversationID, everyoneAfter user: UserID?, limit: Int
    ) -> (ConversationSnapshot, [CursorAdvance])? {
        guard let position = position(of: id) else { return nil }
        let conversation = conversations[position]
        let shown = conversation.members.page(since: 0, after: user, limit: limit)
        var snapshot: ConversationSnapshot = conversation.snapshot(shown)
        snapshot.access = conversation.viewersAccess(nil)
        return (snapshot, cursors(of: id, shown))
    }

    package func lastSeq(of conversation: ConversationID) -> UInt64? {
        position(of: conversation).map { conversations[$0].lastSeq }
    }

    /// The highest seq whose message was sent before `stamp`; 0 if there is none, nil if only the tables tell.
    /// - Parameter user: whose view of the conversation may answer.
    package func lastSeq(of conversation: ConversationID, sentBefore stamp: Int64, for user: UserID? = nil) -> UInt64? {
        guard let known = viewing(conversation, as: user, { $0.row }) else { return 0 }
        if known.lastSeq == 0 || known.createdAt >= stamp { return 0 }
        if known.lastSentAt < stamp { return known.lastSeq }
        return pending.lastSeq(of: conversation, sentBefore: stamp)
    }

    /// Current members, sorted.
    package func members(of conversation: ConversationID) -> [UserID] {
        position(of: conversation).map { Array(conversations[$0].members.users) } ?? []
    }

    package func memberCount(of conversation: ConversationID) -> Int {
        position(of: conversation).map { conversations[$0].members.count } ?? 0
    }

    package func isLarge(_ conversation: ConversationID) -> Bool {
        memberCount(of: conversation) > StateLimits.largeConversation
    }

    func isHuge(_ conversation: ConversationID) -> Bool { memberCount(of: conversation) > StateLimits.hugeConversation }

    /// Calls `body` for the members above `user`, in order, until it returns false. Former members are included if
    /// anybody has left since `seq`.
    /// - Returns: the last one visited, or nil if no more follow.
    @discardableResult
    package func visitMembers(
        of conversation: ConversationID, since seq: UInt64 = .max, after user: UserID? = nil, _ body: (UserID) -> Bool
    ) -> UserID? {
        guard let position = position(of: conversation) else { return nil }
        let members = conversations[position].members
        return members.visit(since: seq, after: user, body)
    }

    /// The members who receive new messages.
    package func receivers(of conversation: ConversationID) -> [UserID] {
        position(of: conversation).map { conversations[$0].members.receivers } ?? []
    }

    package func isMember(_ user: UserID, of conversation: ConversationID) -> Bool {
        position(of: conversation).map { conversations[$0].members.isCurrent(user) } ?? false
    }

    /// In a channel, only the owner and admins post.
    package func mayPost(_ user: UserID, in conversation: ConversationID) -> Bool {
        viewing(conversation, as: user) { found in
            found.members.role(of: user).map { !found.isClosed && (found.type != .channel || $0 != .member) }
        } ?? false
    }

    /// Whether there is such a message and the user may read it.
    package func canRead(_ user: UserID, _ conversation: ConversationID, _ seq: UInt64) -> Bool {
        guard let position = position(of: conversation), seq <= conversations[position].lastSeq else { return false }
        return conversations[position].canRead(user, seq)
    }

    /// Whether the event is for the user's devices: they were a member when it was sent.
    package func isDelivered(_ seq: UInt64, of conversation: ConversationID, to user: UserID) -> Bool {
        guard let position = position(of: conversation), seq <= conversations[position].lastSeq else { return false }
        return conversations[position].members.canRead(user, seq)
    }

    /// The messages that the user has deleted for themselves; sorted. `readable` does not leave them out.
    package func hidden(by user: UserID, in conversation: ConversationID) -> [UInt64] {
        viewing(conversation, as: user) { $0.members.settings(of: user).hidden } ?? []
    }

    /// Whether to give the user an event that was read from their `readable` ranges.
    package func shows(_ event: Message, to user: UserID) -> Bool {
        viewing(event.conversation, as: user) { conversation in
            guard let change = event.change else { return !conversation.members.hasHidden(user, event.seq) }
            // A change reveals something about its message.
            return change.kind == .hide ? event.sender == user : conversation.canRead(user, change.target)
        } ?? false
    }

    /// The next conversation that a deleted account must leave or search for its messages, and the seqs to search.
    package func nextToClean(_ read: LeftoversRead) -> (id: ConversationID, mustLeave: Bool, seqs: SeqRange)? {
        var next: (id: ConversationID, mustLeave: Bool, seqs: SeqRange)?
        forEachConversation(of: read.user) { conversation in
            let id = conversation.id
            guard next == nil, id >= read.after?.conversation ?? id else { return }
            let ranges = conversation.members.ranges(of: read.user)
            let done = read.after?.conversation == id ? read.after?.seq ?? 0 : 0
            let after = max(done, ranges.first?.after ?? 0, conversation.retention.floor)
            let through = ranges.last?.through ?? conversation.lastSeq
            let mustLeave =
                conversation.isDirect
                ? !conversation.members.settings(of: read.user).isGone : conversation.members.isCurrent(read.user)
            if mustLeave || read.cleanup == .removeMessages && after < through {
                next = (id, mustLeave, SeqRange(after: after, through: through))
            }
        }
        return next
    }

    /// The last seq of a change that the user may learn of.
    package func changesEnd(for user: UserID, in conversation: ConversationID) -> UInt64 {
        viewing(conversation, as: user) { $0.members.changesEnd(for: user) } ?? 0
    }

    /// Users who may read the message, sorted; former members too. Of `users` only, where there are any.
    package func readers(of conversation: ConversationID, _ seq: UInt64, among users: [UserID] = []) -> [UserID] {
        guard let position = position(of: conversation), seq <= conversations[position].lastSeq else { return [] }
        let members = conversations[position].members
        return (users.isEmpty ? members.everyone : users.sorted()).filter { members.canRead($0, seq) }
    }

    /// The user's memberships in order. The last is open for a current member. Empty if they never were one.
    package func readableRanges(_ user: UserID, _ conversation: ConversationID) -> [SeqRange] {
        viewing(conversation, as: user) { $0.members.ranges(of: user) } ?? []
    }

    /// What the user may read above `after`, ascending, none empty, all closed (the head at most).
    package func readable(_ user: UserID, _ conversation: ConversationID, after seq: UInt64) -> [SeqRange] {
        viewing(conversation, as: user) { conversation in
            if limits.planted.contains(.rangesIgnored), conversation.lastSeq > seq,
                conversation.members.isCurrentOrFormer(user)
            {
                return [SeqRange(after: seq, through: conversation.lastSeq)]
            }
            if limits.planted.contains(.historyReplayed) { return conversation.history(for: user, after: seq) }
            return conversation.readable(by: user, after: seq)
        } ?? []
    }

    /// Like `readable`, for a user who looks things up: with what was sent before they joined, if they may read that.
    package func history(for user: UserID, of conversation: ConversationID, after seq: UInt64) -> [SeqRange] {
        let all = viewing(conversation, as: user) {
            $0.showsHistory(to: user) ? $0.history(for: user, after: seq) : nil
        }
        return all ?? readable(user, conversation, after: seq)
    }
}
