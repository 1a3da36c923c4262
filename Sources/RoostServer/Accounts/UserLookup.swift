internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode

extension NodeService {
    /// The rate limit cost of a call that asks every partition. Those reads are small and batched.
    var callsOfAll: Int { max(1, configuration.partitions / 4) }

    /// Checks that `guest` may add these users to a group.
    /// - Parameter written: the users as the request named them.
    /// - Throws: 404 naming unknown users, 403 naming those who refuse, or 503.
    func requireWelcome(_ guest: UserID, by users: [UserID], as written: [String]) async throws {
        func list(_ users: Set<UserID>) -> String {
            let named = written.filter { UsernameRules.userID(named: $0).map(users.contains) ?? false }
            return named.sorted().joined(separator: ", ")
        }
        let welcomes = try await byPartition(users, of: \.uuid) {
            try await ask(WelcomesRead(by: $0, of: guest), of: $1)
        }
        let unknown = Set(users).subtracting(welcomes.map(\.user))
        guard unknown.isEmpty else {
            throw Problem(.notFound, "unknown_user", "there is no such user: \(list(unknown))")
        }
        var refusing = Set(welcomes.filter { $0.isBlocked || $0.reachability != .everyone }.map(\.user))
        let maybe = welcomes.filter { !$0.isBlocked && $0.reachability == .contacts }.map(\.user)
        if !maybe.isEmpty {
            for answer in await readAll(ContactsRead(of: guest, among: maybe)) {
                refusing.subtract(try answer.mapError(Problem.init).get())
            }
        }
        guard refusing.isEmpty else {
            throw Problem(.forbidden, "not_allowed", "you may not add these users: \(list(refusing))")
        }
    }

    /// Before the first direct conversation of the two.
    func requireWelcome(_ guest: UserID, by host: UserID, as written: String) async throws {
        switch await knock(guest, at: host) {
        case .welcome: break
        case .refused: throw Problem(.forbidden, "not_allowed", "\(written) does not accept messages from you")
        case .blocked: throw Problem(.blocked)
        case .unknownUser: throw Problem(.notFound, "unknown_user", "there is no such user: \(written)")
        case .unavailable: throw Problem(Rejection.unavailable)
        }
    }

    /// Those of which the user is a member, in the order given.
    func conversations(_ ids: [ConversationID], for user: UserID) async throws -> [ConversationSnapshot] {
        let found = try await byPartition(ids, of: \.uuid) { try await ask(ConversationsRead($0, for: user), of: $1) }
        let byID = Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
        return ids.compactMap { byID[$0] }
    }

    /// Whether `watcher` shares a conversation with the user in which the user has written.
    /// - Throws: 503 where no partition says so, and not all have answered.
    func isContact(_ user: UserID, of watcher: UserID) async throws -> Bool {
        var isWhole = true
        for answer in await readAll(ContactsRead(of: watcher, among: [user])) {
            guard case .success(let found) = answer else {
                isWhole = false
                continue
            }
            if !found.isEmpty { return true }
        }
        guard isWhole else {
            throw Problem.unavailable("the users you share conversations with cannot be looked up right now")
        }
        return false
    }

    /// Groups `items` by partition, asks each one once, and joins the answers.
    func byPartition<Item: Sendable, Answer: Sendable>(
        _ items: [Item], of uuid: (Item) -> UUID128,
        _ ask: @escaping @Sendable ([Item], PartitionID) async throws -> [Answer]
    ) async throws -> [Answer] {
        let groups = Dictionary(grouping: items) { PartitionID(of: uuid($0), count: configuration.partitions) }
        let sorted = groups.sorted { $0.key < $1.key }.map { (partition: $0.key, items: $0.value) }
        return try await concurrently(sorted) { try await ask($0.items, $0.partition) }.flatMap { $0 }
    }
}
