internal import RoostClient
internal import RoostModel
internal import Synchronization

/// Usernames and names of groups for a terminal, looked up when they are first needed.
final class NameCache: Sendable {
    static let capacity = 10_000
    private static let usersPerCall = 100

    private let client: RoostClient
    private let token: String
    private let names = Mutex<[UUID128: String]>([:])

    init(client: RoostClient, token: String) {
        self.client = client
        self.token = token
    }

    subscript<Kind>(id: Identifier<Kind>) -> String? { names.withLock { $0[id.uuid] } }

    func remember<Kind>(_ name: String?, for id: Identifier<Kind>) {
        names.withLock { names in
            if names.count >= Self.capacity { names.removeAll() }
            names[id.uuid] = name
        }
    }

    /// Waits two seconds at most: a message with an id in it is better than none while a node hangs.
    func load(_ users: [UserID]) async {
        let missing = Array(users.filter { self[$0] == nil }.prefix(Self.usersPerCall))
        guard !missing.isEmpty else { return }
        await withTimeLimit { [self] in
            for user in (try? await client.users(missing, token: token)) ?? [] {
                remember(user.hookName ?? user.markedName, for: user.userID)
            }
        }
    }

    /// Returns a group's name, or the other person of a direct chat. The id stands in if neither is known.
    func title(of id: ConversationID, for user: UserID?) async -> String {
        if let known = self[id] { return known }
        await withTimeLimit { [self] in
            do throws(RoostError) {
                let found = try await client.conversation(id, token: token)
                let other = found.members.first { $0.userID != user } ?? found.members.first
                remember((id.isDerived ? other.map { "@\($0.markedName)" } : found.name) ?? id.description, for: id)
            } catch {
                if error.status == 403 || error.status == 404 {
                    remember("former group \(id.description.prefix(8))", for: id)
                }
            }
        }
        return self[id] ?? id.description
    }

    private func withTimeLimit(_ lookUp: @escaping @Sendable () async -> Void) async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await lookUp() }
            group.addTask { try? await Task.sleep(for: .seconds(2)) }
            await group.next()
            group.cancelAll()
        }
    }
}
