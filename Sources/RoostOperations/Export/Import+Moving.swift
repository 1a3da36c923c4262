internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostServer

/// What an import needs whose records were made from another product's export, and come in several files.
extension Import {
    /// Refuses to begin unless the `chosen` accounts exist, and no name of a placeholder belongs to somebody who signed up.
    /// Returns the names that exist.
    package static func checkAccounts(chosen: [String], placeholders: [String], in client: DataClient) async throws
        -> Set<String>
    {
        let issuers: [String] = try await client.begin("import", as: Cluster.self).issuers ?? []
        try await client.requireUpgraded()
        let wanted = chosen.map { (name: $0, isChosen: true) } + placeholders.map { (name: $0, isChosen: false) }
        let found = try await concurrently(wanted) { name, isChosen -> (present: String?, flaw: String?) in
            if isChosen, let linked = try await accountLinked(to: name, in: client) {
                return (nil, "--user: \(name) is linked to the account \(linked): name that instead")
            }
            guard let id = UsernameRules.userID(named: name), let account = try await client.ask(AccountRead(id)) else {
                // A provider's user gets their account from the import, and finds it when they first sign in.
                if !isChosen || issuers.contains(where: { name.hasPrefix($0 + ":") }) { return (nil, nil) }
                let advice: String =
                    AccountRecord.isExternal(name)
                    ? "correct its issuer, or add that to auth.issuers" : "create it with roost users create"
                return (nil, "--user: there is no account \(name): \(advice)")
            }
            if isChosen { return (name, account.isDeleted ? "--user: the account \(name) is deleted" : nil) }
            let taken = "somebody has signed up as \(name), the name of a placeholder: choose an account with --user"
            return (name, account.createdAt == 0 ? nil : taken)
        }
        try ImportFile.refuse(found.compactMap(\.flaw))
        return Set(found.compactMap(\.present))
    }

    /// The username of the account that an `issuer:subject` is linked to, if any.
    package static func accountLinked(to name: String, in client: DataClient) async throws -> String? {
        guard AccountRecord.isExternal(name), let id = UsernameRules.userID(of: name),
            try await client.ask(AccountRead(id))?.disabled != false,
            let user = try await client.ask(IdentityLinkRead(id)), let account = try await client.ask(AccountRead(user))
        else { return nil }
        return account.signOn.linkedTo == name ? account.username : nil
    }

    package static func conversations(in client: DataClient) async throws -> [ConversationID] {
        var all: [ConversationID] = []
        for partition in try await client.begin("import", as: DataClient.Cluster.self).partitionIDs {
            var ids = try await client.ask(ConversationIDsRead(after: nil), of: partition)
            while let last = ids.last {
                all += ids
                ids = try await client.ask(ConversationIDsRead(after: last), of: partition)
            }
        }
        return all
    }

    /// Nil if there is no such account, or it has no name.
    package static func displayName(of username: String, in client: DataClient) async throws -> String? {
        guard let user = UsernameRules.userID(named: username) else { return nil }
        return try await client.ask(AccountRead(user))?.profile.name
    }

    /// Whether the account exists, and is not a guest's.
    package static func isMember(_ username: String, in client: DataClient) async throws -> Bool {
        guard let user = UsernameRules.userID(named: username) else { return false }
        return try await client.ask(AccountRead(user))?.isGuest == false
    }

    /// Nil if the account is deleted.
    package static func username(of user: UserID, in client: DataClient) async throws -> String? {
        try await client.ask(AccountRead(user)).flatMap { $0.isDeleted ? nil : $0.username }
    }
}
