internal import RoostAPI
internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostSystem

/// Looks up accounts and conversations in the cluster, for an import whose records are converted from another product's
/// export and come in several files.
extension Import {
    /// Checks the accounts to which the other product's people are mapped, and returns the names that exist in the
    /// cluster.
    ///
    /// It throws unless the accounts that the operator has `chosen` exist. It also throws if somebody has signed up
    /// under one of the names in `placeholders`, the accounts that the import creates for everybody else.
    package static func checkAccounts(chosen: [String], placeholders: [String], in client: DataClient) async throws
        -> Set<String>
    {
        let issuers = try await client.begin("import", as: Cluster.self).issuers
        try await client.requireUpgraded()
        let wanted = chosen.map { (name: $0, isChosen: true) } + placeholders.map { (name: $0, isChosen: false) }
        let stored = try await client.accounts(of: wanted.compactMap { UsernameRules.userID(named: $0.name) })
        let accounts = Dictionary(stored.compactMap(\.self).map { ($0.user, $0) }) { first, _ in first }
        let found = try await concurrently(wanted) { name, isChosen -> (present: String?, flaw: String?) in
            if isChosen, let linked = try await accountLinked(to: name, in: client) {
                return (nil, "--user: \(name) is linked to the account \(linked): name that instead")
            }
            guard let id = UsernameRules.userID(named: name), let account = accounts[id] else {
                // A missing account is fine for a placeholder, and for a user of an identity provider. The import
                // creates their account, and they find it when they first sign in.
                if !isChosen || issuers.contains(where: { name.hasPrefix($0 + ":") }) { return (nil, nil) }
                let advice =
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

    /// Returns the username of the account that an identity provider's user, given as `issuer:subject`, is linked to,
    /// if any.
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

    /// Returns an account's display name, or nil if there is no such account or it has no display name.
    package static func displayName(of username: String, in client: DataClient) async throws -> String? {
        guard let user = UsernameRules.userID(named: username) else { return nil }
        return try await client.ask(AccountRead(user))?.profile.name
    }

    /// Returns whether the account exists, and is not a guest's.
    package static func isMember(_ username: String, in client: DataClient) async throws -> Bool {
        guard let user = UsernameRules.userID(named: username) else { return false }
        return try await client.ask(AccountRead(user))?.isGuest == false
    }

    /// Returns a user's names, whether an import has made their account, and whether somebody can sign in to it.
    /// Returns nil if the account does not exist or is deleted.
    package static func identity(of user: UserID, in client: DataClient) async throws
        -> (username: String, name: String?, isPlaceholder: Bool, hasLogin: Bool)?
    {
        guard let account = try await client.ask(AccountRead(user)), !account.isDeleted else { return nil }
        return (account.username, account.profile.name, account.createdAt == 0, account.hasLogin)
    }
}
