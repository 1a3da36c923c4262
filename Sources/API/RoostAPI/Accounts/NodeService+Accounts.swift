internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

extension NodeService {
    /// - Throws: 404 if there is no such account, or it is deleted.
    func livingAccount(_ user: UserID) async throws -> AccountRecord {
        guard let account = try await ask(AccountRead(user)), !account.isDeleted else { throw Problem(.unknownUser) }
        return account
    }

    /// Returns a page of all accounts, in the order of their ids.
    func accounts(after: UserID?, limit: UInt32) async throws -> [AccountRecord] {
        // A hash spreads the accounts evenly, so each partition is asked for little more than its share of the page.
        let share = min(Int(limit), ReadLimits.accounts, 3 * Int(limit) / (2 * configuration.partitions) + 16)
        var page: [AccountRecord] = []
        while page.count < limit {
            let read = AccountsRead(after: page.last?.user ?? after, limit: UInt32(share))
            let found = try await askAll { _ in read }
            let sorted = found.joined().sorted { $0.user < $1.user }
            // A partition that has filled its share may have more, so the list is complete only up to its last account.
            guard let end = found.filter({ $0.count == share }).compactMap(\.last?.user).min() else {
                page += sorted
                break
            }
            page += sorted.prefix { $0.user <= end }
        }
        return Array(page.prefix(Int(limit)))
    }

    /// - Parameter likely: somebody who is probably such an admin. If they are, no other account is read.
    /// - Throws: 409 unless somebody other than `user` is an active admin and not a bot.
    func requireAdmin(besides user: UserID, likely: UserID? = nil) async throws {
        func counts(_ account: AccountRecord) -> Bool {
            account.isActiveAdmin && account.user != user && !account.profile.isBot
        }
        if let likely, let account = try await ask(AccountRead(likely)), counts(account) { return }
        guard try await admins().contains(where: counts) else { throw Problem.lastAdmin }
    }
}

extension Problem {
    static let lastAdmin = Problem(.conflict, "last_admin", "the team needs an admin: make somebody else one first")
}
