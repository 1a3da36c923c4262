internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel

/// Chooses the usernames of the placeholders for Slack's people. In a team they get their Slack usernames, where those
/// are free. Everybody else gets a name that is generated from their id.
package struct PlaceholderNames: Sendable {
    package struct Candidate: Sendable {
        /// Slack's id for the person.
        var id: String
        var username: String
        var generatedName: String

        package init(id: String, username: String, generatedName: String) {
            self.id = id
            self.username = username
            self.generatedName = generatedName
        }
    }

    /// The usernames that replace generated ones, by Slack's ids.
    package private(set) var chosen: [String: String] = [:]
    /// The usernames that belong to accounts which no import has made, by Slack's ids. Only the operator can tell
    /// whether such an account is the same person's.
    package private(set) var contested: [String: String] = [:]

    package init() {}

    package init(for candidates: [Candidate], in client: DataClient) async throws {
        guard !candidates.isEmpty, try await client.ask(TeamRead()) != nil else {
            self.init()
            return
        }
        var accounts: [AccountRecord] = []
        for partition in try await client.begin("import", as: DataClient.Cluster.self).partitionIDs {
            var page: [AccountRecord] = []
            repeat {
                let read = AccountsRead(after: page.last?.user, limit: UInt32(ReadLimits.accounts))
                page = try await client.ask(read, of: partition)
                accounts += page
            } while page.count == ReadLimits.accounts
        }
        self.init(for: candidates, among: accounts)
    }

    init(for candidates: [Candidate], among accounts: [AccountRecord]) {
        let byID = Dictionary(accounts.map { ($0.user, $0) }) { first, _ in first }
        let byOrigin = Dictionary(grouping: accounts, by: \.security.origin?.person)
        var given: Set<UserID> = []
        for candidate in candidates {
            if let known = byOrigin["slack:\(candidate.id)"]?.first {
                if known.username != candidate.generatedName { chosen[candidate.id] = known.username }
                continue
            }
            guard UsernameRules.userID(of: candidate.generatedName).flatMap({ byID[$0] }) == nil,
                !AccountRecord.isExternal(candidate.username), let id = UsernameRules.userID(of: candidate.username),
                given.insert(id).inserted
            else { continue }
            // A deleted account has forgotten whom it stood for. Its person must not come back under another name.
            guard let holder = byID[id], !holder.isDeleted || holder.createdAt != 0 else {
                chosen[candidate.id] = candidate.username
                continue
            }
            if holder.security.origin == nil, !holder.isDeleted { contested[candidate.id] = holder.username }
        }
    }
}
