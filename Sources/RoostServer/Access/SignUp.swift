package import RoostChat
internal import RoostModel
package import RoostNode

/// What comes with a new account, however it is made: its invite's grant and groups, and the team's default groups.
package struct SignUp: Sendable {
    /// How long the response to a sign-up waits for its groups.
    private static let joiningMilliseconds: Int = 3_000

    /// The caller stores this, and then calls `joinGroups`.
    package private(set) var account: AccountRecord
    private let newcomer: Newcomer

    /// Uses the invite up.
    package init(_ proposed: AccountRecord, invite: SignUpInvite? = nil, isBot: Bool = false, at node: any NodeService)
        async throws(Problem)
    {
        account = proposed
        if let grant = invite?.grant {
            (account.role, account.security.isGuest) = (grant == .admin ? .admin : .user, grant == .guest)
        }
        let team = isBot || account.isGuest ? nil : try await node.team()
        let defaults = try await node.defaultGroups(of: team).map(\.id)
        let invited = try await invite?.use(for: account, at: node)?.groups ?? []
        newcomer = Newcomer(account, joining: Set(defaults + invited).sorted())
        guard !newcomer.groups.isEmpty else { return }
        let busy = Problem.unavailable("too many new users are waiting to join their groups: try again later")
        try await node.apply(newcomer, explaining: [.limitExceeded: busy])
    }

    /// Sees to it that the user's first list has the groups. It cannot fail, because `NewcomerDuty` does what is left.
    package func joinGroups(at node: any NodeService) async {
        guard !newcomer.groups.isEmpty else { return }
        await node.within(milliseconds: Self.joiningMilliseconds) {
            let results = try? await concurrently(newcomer.admissions) { await node.propose(Command($0)) }
            guard results?.allSatisfy(AdmitNewcomerCommand.isFinal) == true else { return }
            _ = await node.propose(Command(ForgetNewcomerCommand(newcomer.key)))
        }
    }
}
