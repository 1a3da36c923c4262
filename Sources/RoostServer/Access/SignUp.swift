internal import NIOHTTP1
package import RoostChat
package import RoostCore
package import RoostModel
package import RoostNode

/// These make accounts, and give them what comes with a new one.
extension NodeService {
    /// How long the response to a sign-up waits for its groups.
    private static var joiningMilliseconds: Int { 3_000 }

    /// Every account that a node makes is made here. It joins its invite's groups, and the team's default groups unless it
    /// is a guest's or a bot's.
    /// - Parameter invite: is used up, and makes an admin if it is a setup link.
    /// - Returns: nil if the name is taken.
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

    /// Creates an account without a password. Returns false if another request was faster.
    @discardableResult
    package func ensureAccount(
        _ user: UserID, username: String, profile: UserProfile, isGuest: Bool, invite: SignUpInvite? = nil
    ) async throws(Problem) -> Bool {
        let account = AccountRecord(
            user: user, username: username, passwordHash: "", role: .user, profile: profile, createdAt: wall())
        return try await createAccount(account, isGuest: isGuest, invite: invite) != nil
    }

    /// Creates the account of a provider's user who comes for the first time, unless the team wants a link for that.
    package func createAccount(_ user: UserID, for identity: ProviderToken.Identity, invite: SignUpInvite?)
        async throws(Problem)
    {
        if invite == nil, try await team()?.signOnNeedsInvite == true {
            throw Problem(
                .forbidden, "invite_required",
                "you have no account in this team yet: ask for an invite link, and open it")
        }
        try await ensureAccount(
            user, username: identity.username, profile: UserProfile(name: identity.name),
            isGuest: invite?.grant == .guest, invite: invite)
    }

    /// Puts somebody into the default groups who becomes a member, or comes back after a removal. It can be repeated.
    package func joinDefaultGroups(_ account: AccountRecord) async throws(Problem) {
        for group in try await defaultGroups(for: account) { try await readmit(account.user, to: group) }
    }

    /// Lets a user join a group by the team's right, unless it is gone or full, or has banned them.
    package func readmit(_ user: UserID, to group: ConversationID) async throws(Problem) {
        let command = Command(ReadmitCommand(user, to: group))
        var result = await propose(command)
        // During an upgrade, only those can join who have never been members.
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
        // If the leader changed during the call, a conflict is reported as an unknown outcome.
        case .rejected(let rejection) where rejection == .conflict || rejection == .unavailable:
            guard let found = try await ask(AccountRead(account.user)) else {
                if rejection == .conflict { return nil }
                throw Problem(rejection)
            }
            // A proposal that was sent twice conflicts with itself. The password's salt tells whose account it is.
            return !account.passwordHash.isEmpty && found.passwordHash == account.passwordHash ? found : nil
        case .rejected(let rejection): throw Problem(rejection)
        default: break
        }
        return account
    }

    /// Sees to it that the user's first list has the groups. It cannot fail, because `NewcomerDuty` does what is left.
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
