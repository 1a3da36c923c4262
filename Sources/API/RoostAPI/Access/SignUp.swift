internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostHTTPServer
package import RoostModel
package import RoostNode
internal import RoostSystem

/// Methods that create accounts, and add new users to their first groups.
extension NodeService {
    /// How long the response to a sign-up waits for the new user to join their groups.
    private static var joiningMilliseconds: Int { 3_000 }

    /// Creates an account. Every account that a node creates goes through this method. The user joins the invite's
    /// groups, and also the team's default groups unless they are a guest or a bot.
    /// - Parameter invite: the invite to sign up, of which one use is spent. A team's setup link makes the user an
    ///   admin.
    /// - Returns: the stored account, or nil if the username is taken.
    @discardableResult
    package func createAccount(_ proposed: AccountRecord, isGuest: Bool, invite: SignUpInvite? = nil)
        async throws(Problem) -> AccountRecord?
    {
        var account = proposed
        if invite?.grant == .admin { account.role = .admin }
        account.security.isGuest = isGuest
        guard !isGuest || account.role == .user else { throw .guestAsAdmin }
        let defaults = try await defaultGroups(for: account)
        let invited = try await invite?.use(for: account, at: self)?.groups ?? []
        let newcomer = Newcomer(account, joining: Set(defaults + invited).sorted())
        guard !newcomer.groups.isEmpty else { return try await store(account) }
        let busy = Problem.unavailable("too many new users are waiting to join their groups: try again later")
        try await apply(newcomer, explaining: [.limitExceeded: busy])
        guard let stored = try await store(account) else { return nil }
        await admit(newcomer)
        return stored
    }

    /// Creates an account without a password. Returns false if another request has created it first.
    @discardableResult
    package func ensureAccount(
        _ user: UserID, username: String, profile: UserProfile, isGuest: Bool, invite: SignUpInvite? = nil
    ) async throws(Problem) -> Bool {
        let account = AccountRecord(
            user: user, username: username, passwordHash: "", role: .user, profile: profile, createdAt: wall())
        return try await createAccount(account, isGuest: isGuest, invite: invite) != nil
    }

    /// Creates the account of an identity provider's user who signs in for the first time.
    /// - Parameter code: the code of the invite link that the user has opened, if any.
    /// - Throws: 403 if an invite is needed, and there is no valid one.
    package func createAccount(
        for identity: ProviderToken.Identity, of issuer: AuthConfig.Issuer, offering code: InviteCode?
    ) async throws(Problem) {
        let user = identity.caller.user
        let isRequired = try await configuration.auth.needsInvite(from: issuer, with: team())
        let invite = try await SignUpInvite.offered(code, for: user, isRequired: isRequired, at: self)
        guard invite != nil || !isRequired else {
            throw Problem(
                .forbidden, "invite_required", "you have no account here yet: ask for an invite link, and open it")
        }
        try await ensureAccount(
            user, username: identity.username, profile: UserProfile(name: identity.name),
            isGuest: invite?.grant == .guest, invite: invite)
    }

    /// Adds a user to the team's default groups when they become a member or return after a removal. The method can be
    /// repeated after a failure.
    package func joinDefaultGroups(_ account: AccountRecord) async throws(Problem) {
        for group in try await defaultGroups(for: account) { try await readmit(account.user, to: group) }
    }

    /// Adds a user to a group on the team's authority, even if they have left it before. Does nothing if the group is
    /// gone or full, or has banned them.
    package func readmit(_ user: UserID, to group: ConversationID) async throws(Problem) {
        let command = Command(ReadmitCommand(user, to: group))
        var result = await propose(command)
        // Until all nodes are upgraded, an older command is used, which admits only users who have never been members.
        if result == .rejected(.unavailable), await isAwaitingUpgrade(to: command.oldestVersion) {
            result = await propose(Command(AdmitNewcomerCommand(user, to: group)))
        }
        if case .rejected(let rejection) = result, !AdmitNewcomerCommand.isFinal(result) { throw Problem(rejection) }
    }

    private func defaultGroups(for account: AccountRecord) async throws(Problem) -> [ConversationID] {
        guard !account.isGuest, !account.profile.isBot else { return [] }
        return try await defaultGroups(of: team()).map(\.id)
    }

    private func store(_ proposed: AccountRecord) async throws(Problem) -> AccountRecord? {
        var account = proposed
        switch await propose(Command(account)) {
        case .created(let time): account.createdAt = time
        // If the leader changed during the call, a conflict is reported as `unavailable`, so both cases read the
        // account.
        case .rejected(let rejection) where rejection == .conflict || rejection == .unavailable:
            guard let found = try await ask(AccountRead(account.user)) else {
                if rejection == .conflict { return nil }
                throw Problem(rejection)
            }
            // A proposal that was sent twice conflicts with itself. The password hash has a random salt, so an equal
            // hash shows that this request has created the account.
            return !account.passwordHash.isEmpty && found.passwordHash == account.passwordHash ? found : nil
        case .rejected(let rejection): throw Problem(rejection)
        default: break
        }
        return account
    }

    /// Adds the new user to their groups at once, so that their first list of conversations has them. Failures are
    /// ignored, because a background job of the partition's leader (`NewcomerDuty`) finishes what is left.
    private func admit(_ newcomer: Newcomer) async {
        await within(milliseconds: Self.joiningMilliseconds) {
            let results = try? await concurrently(newcomer.admissions) { await self.propose(Command($0)) }
            guard results?.allSatisfy(AdmitNewcomerCommand.isFinal) == true else { return }
            _ = await propose(Command(ForgetNewcomerCommand(newcomer.key)))
        }
    }
}

extension Problem {
    package static let guestAsAdmin = Problem.conflict("role: nobody can be both an admin and a guest")
}
