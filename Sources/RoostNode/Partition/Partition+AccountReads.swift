internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol
import RoostStorage

/// Reads of accounts and their devices.
extension Partition {
    /// Without their revocations, so that a thousand fit a frame.
    func accounts(_ read: AccountsRead, _ finish: @escaping Finish) {
        let (id, limit) = (id, min(Int(read.limit), Self.maxAccounts))
        fromStore(
            for: nil, of: [],
            { (store: any NodeStore) throws(StoreError) -> [AccountRecord] in
                var accounts = try store.readState(of: id) { try $0.accounts(after: read.after, limit: limit) }
                for place in accounts.indices { accounts[place].revocations = TokenRevocations() }
                return accounts
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }

    func contacts(_ read: ContactsRead, _ finish: @escaping Finish) {
        let known = state.contacts(of: read.user, among: read.among)
        let cold = known.count < read.among.count ? state.uncachedConversations(of: read.user) : []
        guard !cold.isEmpty else { return finish(self, read.answer(known)) }
        readState(
            for: read.user, { try $0.writers(in: cold, among: Set(read.among).subtracting(known)).union(known) },
            failed: { finish($0, .failure(.unavailable)) }
        ) { partition, found in finish(partition, read.answer(read.among.filter { found.contains($0) })) }
    }

    /// Finds only users who accept messages from everybody.
    func find(_ read: FindPeopleRead, _ finish: @escaping Finish) {
        let (partition, beginning) = (id, read.beginning)
        let limit = min(Int(read.limit), Self.maxMembers)
        fromStore(
            for: read.viewer, of: [],
            { (store: any NodeStore) throws(StoreError) -> [UserID] in
                try store.users(partition: partition, named: beginning, limit: limit)
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, users in
            partition.withCached(
                StateRequest(accounts: users), for: read.viewer, failed: { finish($0, .failure(.unavailable)) }
            ) { partition in
                let accounts = users.compactMap { partition.state.account($0) }
                let found = accounts.filter { $0.isFound(by: read.viewer) }
                finish(partition, read.answer(found.map(Person.init)))
            }
        }
    }

    func grant(_ read: SessionRead) -> Result<SessionGrant?, Rejection> {
        guard let account = state.account(read.user) else { return .failure(.unknownUser) }
        guard !account.disabled else { return .failure(.accountDisabled) }
        if let token = read.token, !account.revocations.permits(token, on: read.device) {
            return .failure(.tokenRevoked)
        }
        // A new or long unseen device must be recorded first, so that it does not expire while it has a session.
        guard let record = state.devices(of: read.user).first(where: { $0.device == read.device }),
            record.seenAt >= clusterTime - state.limits.sightingInterval,
            read.token.map({ record.tokens.contains($0.id) }) ?? true
        else { return .success(nil) }
        generations += 1
        return .success(
            SessionGrant(
                generation: Generation(term: raft.term, count: generations), role: account.role,
                startAt: record.startAt))
    }

    func unacknowledged(by user: UserID, _ device: DeviceRecord) -> DevicePending {
        DevicePending(device: device.device, count: lacks(user, device).values.reduce(0, +))
    }

    func backlogSizes(_ read: BacklogSizesRead) -> [BacklogSize] {
        let lacks = read.devices.map { self.lacks(read.user, $0) }
        return read.conversations.map { conversation in
            BacklogSize(conversation: conversation, count: lacks.lazy.map { $0[conversation] ?? 0 }.max() ?? 0)
        }
    }

    /// How much a device has not acknowledged.
    private func lacks(_ user: UserID, _ device: DeviceRecord) -> [ConversationID: UInt64] {
        var counts: [ConversationID: UInt64] = [:]
        for unread in state.unread(
            user: user, device: device.device,
            initialCursor: { state.initialCursor(of: $0, for: user, startAt: device.startAt) ?? 0 })
        {
            for range in state.readable(user, unread.conversation, after: unread.cursor) {
                counts[unread.conversation, default: 0] += (range.through ?? unread.head) - range.after
            }
        }
        return counts
    }
}
