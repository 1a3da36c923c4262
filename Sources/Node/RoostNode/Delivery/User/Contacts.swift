import RoostChat
import RoostCore
import RoostModel

/// Whether somebody may write to a user first.
package enum Reception: Sendable {
    case welcome
    /// The recipient accepts first messages only from contacts, or from nobody.
    case refused
    /// The sender has blocked the recipient.
    case blocked
    case unknownUser
    /// The sender is a customer, and the recipient is hidden from them or does not exist.
    case stranger
    case unavailable

    /// The explanation of `stranger` in error messages.
    package static let strangerRule: String =
        "a customer can contact only bots, public accounts and the people in their conversations"
}

/// Finds out whose presence a user may watch, and whom they may write to. No single node knows that, so this asks the
/// leaders of the partitions that hold the user's conversations and the accounts involved.
struct Contacts: NodePart {
    /// The nanoseconds after which a check in one round is given up. It asks some partitions that it may not need.
    private static let oneRoundPatience: UInt64 = 1_000_000_000

    let life: NodeLife
    let leaders: LeaderCalls
    let replicas: Replicas

    static func of(_ node: isolated Node) -> Contacts {
        Contacts(life: node.life, leaders: node.leaders, replicas: node.replicas)
    }

    // MARK: Who may watch whom

    /// Asks the leaders whose presence, among `users`, the user may see.
    ///
    /// `completion` gets those users as `contacts`, or nil if the leaders could not tell. `blocking` lists the users
    /// who would be visible if they had not blocked the user.
    func find(
        of user: UserID, among users: [UserID],
        _ completion: @escaping @Sendable (_ contacts: [UserID]?, _ blocking: [UserID]) -> Void
    ) {
        acquaintances(of: user, among: users) { contacts, found in
            guard let found else { return completion(nil, []) }
            contacts.leaveOutBlocking(user, among: found) { completion($0, Set(found).subtracting($0 ?? []).sorted()) }
        }
    }

    /// Does the same as `find` in one round instead of three, and also reads what `Watchers` needs to show the users. If
    /// the session lacks a partition of its user's conversations, or a read fails, this method falls back on `find`.
    func find(
        for device: Device, among users: [UserID],
        _ completion: @escaping @Sendable (_ contacts: [UserID]?, _ blocking: [UserID]) -> Void
    ) {
        let user = device.user.id
        let others = users.filter { $0 != user }
        guard !others.isEmpty else { return completion(users, []) }
        let unread = device.node.onCore { $0.watchers.expect(users, by: device.slot) }
        let footprint = device.onCore { $0.partitions.all }
        let partitions = footprint.all
        let home = WithFootprint(AccountRead(user))
        let shared = ContactsRead(of: user, among: others)
        let accounts = Dictionary(grouping: users, by: context.partition)
        let homes = accounts.keys.sorted()
        @Sendable func watched(in home: PartitionID) -> WatchedRead { WatchedRead(accounts[home] ?? [], by: user) }
        let calls: [(PartitionID, CallKind)] =
            [(context.partition(of: user), .read(home.request))]
            + partitions.map { [kind = CallKind.read(shared.request)] in ($0, kind) }
            + homes.map { ($0, .read(watched(in: $0).request)) }
        let answered = callback { (contacts, outcomes: [CallOutcome]) in
            let results = outcomes.map(\.answer)
            let found = Gathered(results.dropFirst(), of: partitions) { _ in shared }
            let read = Gathered(results.suffix(homes.count), of: homes, to: watched)
            let details = read.failure == nil ? read.value.flatMap(\.answer) : nil
            contacts.report { $0.watchers.learn(details, of: unread) }
            guard found.failure == nil, let details, let actual = try? home.result(results[0]).get().footprint,
                actual.all.allSatisfy({ footprint[$0] })
            else { return contacts.find(of: user, among: users, completion) }
            let known = Set(found.value.flatMap(\.answer) + users.filter { $0 == user })
            let blocking = known.intersection(details.filter(\.hasBlockedWatcher).map(\.user))
            completion(known.subtracting(blocking).sorted(), blocking.sorted())
        }
        leaders.callEach(calls, .skipsLeaderless, deadline: now + Self.oneRoundPatience, answered)
    }

    /// Checks again whether the user may see the presence of `users`, whom they already watch. Unlike `find`, it trusts
    /// the local replicas, and asks leaders only about the users whom those cannot confirm.
    func findAgain(of user: UserID, among users: [UserID], _ completion: @escaping @Sendable ([UserID]?) -> Void) {
        var left = users.filter { $0 != user }
        for partition in replicas.all where !left.isEmpty {
            let found = Set(
                partition.onCore { [left] in
                    $0.state.loadFewMemberships(of: user) ? $0.state.contacts(of: user, among: left) : []
                })
            left.removeAll { found.contains($0) }
        }
        let known = Set(users).subtracting(left)
        acquaintances(of: user, among: left) { contacts, found in
            guard let found else { return completion(nil) }
            let all = known.union(found).sorted()
            let welcoming = all.filter { contacts.blocks($0, user) == false }
            contacts.leaveOutBlocking(user, among: all.filter { contacts.blocks($0, user) == nil }) { others in
                completion(others.map { (welcoming + $0).sorted() })
            }
        }
    }

    /// Finds the members of `users` who have written in a conversation that they share with the user. Passes nil to
    /// `next` if a failed read may have hidden one of them.
    private func acquaintances(
        of user: UserID, among users: [UserID], _ next: @escaping @Sendable (Contacts, [UserID]?) -> Void
    ) {
        let others = users.filter { $0 != user }
        search(by: ContactsRead(of: user, among: others), of: user, among: users, .waits, next)
    }

    /// Performs a read in each partition that has conversations of the user, and passes on those of `users` whom any
    /// of them has found. The user counts as found. Passes nil to `next` if a failed read may have hidden somebody.
    func search<Read: PartitionRead>(
        by read: Read, of user: UserID, among users: [UserID], _ patience: Patience, deadline: UInt64? = nil,
        _ next: @escaping @Sendable (Contacts, [UserID]?) -> Void
    ) where Read.Answer == [UserID] {
        guard users.contains(where: { $0 != user }) else { return next(self, users) }
        let completion = callback(next)
        let gather = callback { (contacts, partitions: [PartitionID]) in
            let calls: [(PartitionID, CallKind)] = partitions.map { ($0, .read(read.request)) }
            contacts.leaders.callEach(calls, patience, deadline: deadline) { outcomes in
                let results = outcomes.map { try? read.result($0.answer).get() }
                let found = Set(users.filter { $0 == user } + results.flatMap { $0 ?? [] })
                completion(!results.contains(nil) || found.count == Set(users).count ? found.sorted() : nil)
            }
        }
        leaders.askHome(AccountRead(user), .skipsLeaderless, deadline: deadline) { [context] in
            gather((try? $0.get().footprint.all) ?? context.allPartitions)
        }
    }

    /// Passes on `users` without those who have blocked the user, or nil if a read fails. A block is stored in the
    /// account, so it applies in groups too.
    private func leaveOutBlocking(
        _ user: UserID, among users: [UserID], _ completion: @escaping @Sendable ([UserID]?) -> Void
    ) {
        guard users.contains(where: { $0 != user }) else { return completion(users) }
        let reads = Dictionary(grouping: users, by: context.partition).sorted { $0.key < $1.key }
            .map { (partition: $0.key, read: WelcomesRead(by: $0.value, of: user)) }
        leaders.callEach(reads.map { ($0.partition, .read($0.read.request)) }) { outcomes in
            var blocking: Set<UserID> = []
            for (asked, outcome) in zip(reads, outcomes) {
                guard case .success(let found) = asked.read.result(outcome.answer) else { return completion(nil) }
                blocking.formUnion(found.lazy.filter(\.isBlocked).map(\.user))
            }
            completion(users.filter { !blocking.contains($0) })
        }
    }

    /// Returns whether `user` has blocked `other`, according to the local replica. Returns nil if this node has no
    /// replica of the account, or the account is not in memory.
    private func blocks(_ user: UserID, _ other: UserID) -> Bool? {
        replicas[of: user]?.onCore { partition in
            guard partition.state.isCached(account: user) else { return nil }
            return partition.state.account(user).map { Welcome($0, of: other).isBlocked }
        }
    }

    // MARK: Who may write to whom

    typealias Answer = @Sendable (Reception) -> Void

    /// Checks whether the sender may write to the recipient (`host`) in a direct conversation that this node does not
    /// know. A sender who has blocked the recipient may not. If the recipient has blocked the sender, the
    /// conversation is created but hidden from the recipient, so that the sender cannot notice the block.
    func knock(_ sender: Viewer, at host: UserID, _ completion: @escaping Answer) {
        let guest = sender.user
        let askHost = callback { (contacts, isStranger: Bool?) in
            guard let isStranger else { return completion(.unavailable) }
            guard !isStranger else { return completion(.stranger) }
            contacts.leaders.ask(
                WelcomesRead(by: [host], of: guest), of: contacts.context.partition(of: host),
                contacts.callback { $0.enter(guest, to: host, by: $1, completion) })
        }
        leaders.ask(
            WelcomesRead(by: [guest], of: host), of: context.partition(of: guest),
            callback { contacts, result in
                guard case .success(let found) = result else { return completion(.unavailable) }
                guard found.first?.isBlocked != true else { return completion(.blocked) }
                guard found.first?.isGuestAccount != true else {
                    return contacts.enterKnown(guest, to: host, completion)
                }
                contacts.isStranger(host, to: sender, askHost)
            })
    }

    private func enter(
        _ guest: UserID, to host: UserID, by found: Result<[Welcome], Rejection>, _ completion: @escaping Answer
    ) {
        guard case .success(let found) = found else { return completion(.unavailable) }
        guard let welcome = found.first else { return completion(.unknownUser) }
        if welcome.isBlocked { return openUnseen(guest, to: host, completion) }
        switch welcome.reachability {
        case .everyone: completion(.welcome)
        case .nobody: enterKnown(guest, to: host, completion)
        case .contacts:
            let enterKnown = callback { $0.enterKnown(guest, to: host, completion) }
            find(of: guest, among: [host]) { found, _ in
                guard let found else { return completion(.unavailable) }
                if found.isEmpty { enterKnown() } else { completion(.welcome) }
            }
        }
    }

    /// Allows the message only if the two users already have a direct conversation.
    private func enterKnown(_ guest: UserID, to host: UserID, _ completion: @escaping Answer) {
        let direct = ConversationID(direct: guest, host)
        leaders.ask(ConversationsRead([direct], for: guest), of: context.partition(of: direct)) { result in
            guard case .success(let found) = result else { return completion(.unavailable) }
            completion(found.isEmpty ? .refused : .welcome)
        }
    }

    private func openUnseen(_ guest: UserID, to host: UserID, _ completion: @escaping Answer) {
        leaders.call(.propose(Command(SetBlockedCommand(guest, by: host, true, opens: true)))) {
            completion($0.result == .done ? .welcome : .unavailable)
        }
    }
}
