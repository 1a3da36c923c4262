import RoostChat
import RoostCore
import RoostModel

/// Whether somebody may write to a user first.
package enum Reception: Sendable {
    case welcome
    /// The user takes messages of contacts only, or of nobody.
    case refused
    /// The sender has blocked the recipient.
    case blocked
    case unknownUser
    case unavailable
}

/// Finds out whom a user may watch or write to. Only the leaders of the user's partitions together know that.
struct Contacts: NodePart {
    let life: NodeLife
    let leaders: LeaderCalls
    let replicas: Replicas

    static func of(_ node: isolated Node) -> Contacts {
        Contacts(life: node.life, leaders: node.leaders, replicas: node.replicas)
    }

    // MARK: Who may watch whom

    /// Those of `users` whose presence the user may see, as the leaders say; nil if that can't be known.
    /// `blocking` are those whom the user could see, had they not blocked the user.
    func find(
        of user: UserID, among users: [UserID],
        _ completion: @escaping @Sendable (_ contacts: [UserID]?, _ blocking: [UserID]) -> Void
    ) {
        acquaintances(of: user, among: users) { contacts, found in
            guard let found else { return completion(nil, []) }
            contacts.leaveOutBlocking(user, among: found) { completion($0, Set(found).subtracting($0 ?? []).sorted()) }
        }
    }

    /// Like `find`, for users who are already watched. Trusts local replicas, and asks leaders only about the rest.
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

    /// Those who share a conversation with the user in which they have written.
    private func acquaintances(
        of user: UserID, among users: [UserID], _ next: @escaping @Sendable (Contacts, [UserID]?) -> Void
    ) {
        let others = users.filter { $0 != user }
        guard !others.isEmpty else { return next(self, users) }
        let read = ContactsRead(of: user, among: others)
        let completion = callback(next)
        let gather = callback { (contacts, partitions: [PartitionID]) in
            contacts.leaders.callEach(partitions.map { ($0, .read(read.request)) }) { outcomes in
                let answers = outcomes.map { try? read.result($0.answer).get() }
                let found = Set(users.filter { $0 == user } + answers.flatMap { $0 ?? [] })
                completion(!answers.contains(nil) || found.count == Set(users).count ? found.sorted() : nil)
            }
        }
        leaders.askHome(AccountRead(user), .skipsLeaderless) { [context] in
            gather((try? $0.get().footprint.all) ?? context.allPartitions)
        }
    }

    /// Removes those who have blocked the user. A block is stored in the account, so it applies in groups too.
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

    /// Answers from the local replica. Nil if there is none, or the account is not in memory.
    private func blocks(_ user: UserID, _ other: UserID) -> Bool? {
        replicas[of: user]?.onCore { partition in
            guard partition.state.isCached(account: user) else { return nil }
            return partition.state.account(user).map { Welcome($0, of: other).isBlocked }
        }
    }

    // MARK: Who may write to whom

    typealias Answer = @Sendable (Reception) -> Void

    /// Checks whether `guest` may write to `host` in a conversation that this node does not know. A guest who has
    /// blocked the host may not. If the host has blocked the guest, the conversation is created hidden from the host,
    /// so that the guest cannot tell.
    func knock(_ guest: UserID, at host: UserID, _ answer: @escaping Answer) {
        leaders.ask(
            WelcomesRead(by: [guest], of: host), of: context.partition(of: guest),
            callback { contacts, result in
                guard case .success(let found) = result else { return answer(.unavailable) }
                guard found.first?.isBlocked != true else { return answer(.blocked) }
                guard found.first?.isGuestAccount != true else { return contacts.enterKnown(guest, to: host, answer) }
                contacts.leaders.ask(
                    WelcomesRead(by: [host], of: guest), of: contacts.context.partition(of: host),
                    contacts.callback { $0.enter(guest, to: host, by: $1, answer) })
            })
    }

    private func enter(
        _ guest: UserID, to host: UserID, by found: Result<[Welcome], Rejection>, _ answer: @escaping Answer
    ) {
        guard case .success(let found) = found else { return answer(.unavailable) }
        guard let welcome = found.first else { return answer(.unknownUser) }
        if welcome.isBlocked { return openUnseen(guest, to: host, answer) }
        switch welcome.reachability {
        case .everyone: answer(.welcome)
        case .nobody: enterKnown(guest, to: host, answer)
        case .contacts:
            let enterKnown = callback { $0.enterKnown(guest, to: host, answer) }
            find(of: guest, among: [host]) { found, _ in
                guard let found else { return answer(.unavailable) }
                if found.isEmpty { enterKnown() } else { answer(.welcome) }
            }
        }
    }

    /// Allows the message if the two already have a conversation.
    private func enterKnown(_ guest: UserID, to host: UserID, _ answer: @escaping Answer) {
        let direct = ConversationID(direct: guest, host)
        leaders.ask(ConversationsRead([direct], for: guest), of: context.partition(of: direct)) { result in
            guard case .success(let found) = result else { return answer(.unavailable) }
            answer(found.isEmpty ? .refused : .welcome)
        }
    }

    private func openUnseen(_ guest: UserID, to host: UserID, _ answer: @escaping Answer) {
        leaders.call(.propose(Command(SetBlockedCommand(guest, by: host, true, opens: true)))) {
            answer($0.result == .done ? .welcome : .unavailable)
        }
    }
}
