internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode

/// Methods that find and update the account that the user of an identity provider signs in to.
extension NodeService {
    /// Returns the account that an identity (`issuer:subject`) signs in to, given the user id that is derived from the
    /// identity. That is the account to which an operator has linked the identity, or else the identity's own account.
    /// Linking disables the own account, so no link has to be looked up while that account is enabled.
    package func account(behind identity: UserID) async throws(Problem) -> AccountRecord? {
        let own: AccountRecord? = try await ask(AccountRead(identity))
        guard own?.disabled != false,
            let user = try await ask(IdentityLinkRead(identity)), let linked = try await ask(AccountRead(user)),
            linked.isDeleted || linked.identity.flatMap(UsernameRules.userID(of:)) == identity
        else { return own }
        return linked
    }

    /// Throws 409 for the disabled account of an identity that is linked to another account. If it were enabled, the
    /// identity would sign in to it again, whatever becomes of the linked account.
    func refuseIfLinked(_ own: AccountRecord) async throws(Problem) {
        guard own.disabled, AccountRecord.isExternal(own.username), let linked = try await account(behind: own.user),
            linked.user != own.user, !linked.isDeleted
        else { return }
        throw .conflict(
            "this person signs in to the account \(linked.username): enable that one, or ask an operator to run "
                + "roost users unlink")
    }

    /// Disables the own account of the identity that is linked to `account`. Stored data may have that account enabled
    /// beside the link, and the identity could then still sign in after `account` has been disabled.
    package func disableSecondAccount(of account: AccountRecord) async throws(Problem) {
        guard let identity = account.signOn.linkedTo.flatMap(UsernameRules.userID(of:)), identity != account.user,
            try await ask(AccountRead(identity))?.disabled == false
        else { return }
        try await apply(ChangeAccountCommand(identity, .disabled(true)))
    }

    /// Throws 403 if the account belongs to another person who has the same e-mail address at the provider. The account
    /// remembers the provider's id of the first person to sign in. A different id replaces it only if the provider has
    /// verified the address.
    package func requireOwner(_ identity: ProviderToken.Identity, of user: UserID, _ known: SignOn)
        async throws(Problem)
    {
        let isOther = identity.subject.map { $0 != known.subject } ?? false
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

    /// Copies the display name from the provider whenever it has changed there. Until then, a name that the user chose
    /// in the chat stays. At the first sign-in, the login name also becomes the profile's `about`, which tells the user
    /// apart from others with the same name.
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
    /// Closes or reopens the direct conversations of an account that a link has replaced. Its person now signs in to
    /// another account, and would never see a message in those conversations.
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
