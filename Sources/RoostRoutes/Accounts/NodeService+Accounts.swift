internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostServer

extension NodeService {
    /// - Throws: 404 if there is no such account, or it is deleted.
    func livingAccount(_ user: UserID) async throws -> AccountRecord {
        guard let account = try await ask(AccountRead(user)), !account.isDeleted else { throw Problem(.unknownUser) }
        return account
    }

    /// Returns a page of all accounts, in the order of their ids.
    func accounts(after: UserID?, limit: UInt32) async throws -> [AccountRecord] {
        let found = try await askAll { _ in AccountsRead(after: after, limit: limit) }
        return Array(found.joined().sorted { $0.user < $1.user }.prefix(Int(limit)))
    }

    /// - Throws: 409 unless somebody other than `user` is an active admin and not a bot.
    func requireAdmin(besides user: UserID) async throws {
        guard try await admins().contains(where: { $0.user != user && !$0.profile.isBot }) else {
            throw Problem.lastAdmin
        }
    }
}

extension Problem {
    static let lastAdmin = Problem(.conflict, "last_admin", "the team needs an admin: make somebody else one first")
}
