internal import NIOHTTP1
package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostNode

/// These find the account that a provider's user signs in to.
extension NodeService {
    /// Returns the account that is linked to the `issuer:subject` with this id, or else the one with this id. Linking
    /// disables the identity's own account, so no link need be looked up while that is in use.
    package func account(behind identity: UserID) async throws(Problem) -> AccountRecord? {
        let own: AccountRecord? = try await ask(AccountRead(identity))
        guard own?.disabled != false,
            let user = try await ask(IdentityLinkRead(identity)), let linked = try await ask(AccountRead(user)),
            linked.isDeleted || linked.identity.flatMap(UsernameRules.userID(of:)) == identity
        else { return own }
        return linked
    }

    /// Refuses somebody else who comes with the same e-mail address. The first to sign in is remembered.
    package func requireOwner(_ identity: ProviderToken.Identity, of user: UserID, _ known: SignOn)
        async throws(Problem)
    {
        let isOther: Bool = identity.subject.map { $0 != known.subject } ?? false
        guard known.linkedTo ?? identity.username == identity.username,
            !isOther || known.subject == nil || identity.isAddressVerified
        else {
            throw Problem(
                .forbidden, "account_taken",
                "the account \(identity.username) belongs to somebody else: an operator can change that with "
                    + "roost users link")
        }
        guard isOther else { return }
        try await apply(ChangeAccountCommand(user, .signedOn(subject: identity.subject, name: nil)))
    }

    /// Takes over a name that has changed at the provider. Until then, one that the user chose in the chat stays.
    /// At first, the login name becomes the user's `about`, which tells them from others of their name.
    package func follow(_ identity: ProviderToken.Identity, in account: AccountRecord) async throws(Problem) {
        guard let name = identity.name, name != account.signOn.name else { return }
        var change = ProfileChange()
        let isImported = account.createdAt == 0
        if account.signOn.name != nil || account.profile.name == nil || isImported { change.name = name }
        if account.signOn.name == nil, account.profile.about == nil, AccountRecord.isExternal(account.username),
            let login = identity.loginName
        {
            change.about = login
        }
        if change != ProfileChange() { try await changeAccount(of: account.user, .profile(change)) }
        try await apply(ChangeAccountCommand(account.user, .signedOn(subject: nil, name: name)))
    }
}

extension NodeService {
    /// Closes or reopens the direct conversations of a replaced account, whose person would never see a message there.
    package func setDirectChats(of user: UserID, closed: Bool) async throws(Problem) {
        for partition in await footprint(of: user) {
            var found: [ConversationID]
            repeat {
                found = try await ask(DirectChatsRead(of: user, closed: !closed), of: partition)
                for id in found {
                    try await apply(
                        closed
                            ? Command(SetMemberSettingsCommand(id, of: user, isGone: true))
                            : Command(ReopenDirectCommand(id, for: user)))
                }
            } while found.count == DirectChatsRead.limit
        }
    }
}
