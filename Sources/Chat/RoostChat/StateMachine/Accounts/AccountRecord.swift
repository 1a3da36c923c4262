package import RoostCore
package import RoostModel

package struct AccountRecord: Sendable, Equatable, StoredCommand, WireRecord, BinaryCodable {
    package var user: UserID
    /// As written at registration. Empty once the account is erased.
    package var username: String
    /// Parameters, salt and scrypt hash, in one text.
    package var passwordHash: String
    package var role: AccountRole
    package var disabled: Bool
    /// Others do not see when the user was last online.
    package var hidesLastSeen: Bool
    /// The user neither shares nor sees read receipts. For display only: partitions use `HideReceiptsCommand`.
    package var hidesReceipts: Bool
    /// Who may write to them first, or put them into a group.
    package var reachability: Reachability
    package var profile: UserProfile
    /// Whose messages they do not want to see; sorted.
    package var blocked: [UserID]
    /// Microseconds since 1970.
    package var createdAt: Int64
    package var revocations: TokenRevocations
    /// Set from the deletion of the account until its conversations are cleaned up.
    package var cleanup: AccountCleanup?
    /// A deleted account stays disabled, and changes only when it is erased.
    package var isDeleted: Bool
    /// It may stream answers even where the application judges messages. It cannot judge their pieces.
    package var mayStream = false
    package var signOn = SignOn()
    package var quiet = QuietRule()
    package var agentTokens: [AgentToken] = []
    package var security = AccountSecurity()
    package init(
        user: UserID, username: String, passwordHash: String, role: AccountRole, disabled: Bool = false,
        hidesLastSeen: Bool = false, hidesReceipts: Bool = false, reachability: Reachability = .everyone,
        profile: UserProfile = .init(),
        blocked: [UserID] = [], createdAt: Int64, revocations: TokenRevocations = .init(),
        cleanup: AccountCleanup? = nil, isDeleted: Bool = false
    ) {
        self.user = user
        self.username = username
        self.passwordHash = passwordHash
        self.role = role
        self.disabled = disabled
        self.hidesLastSeen = hidesLastSeen
        self.hidesReceipts = hidesReceipts
        self.reachability = reachability
        self.profile = profile
        self.blocked = blocked
        self.createdAt = createdAt
        self.revocations = revocations
        self.cleanup = cleanup
        self.isDeleted = isDeleted
    }

    package static let tag = CommandTag(2, "createAccount")
    package var neededVersion: UInt16 {
        security.laterFlags != nil || !signOn.tokens.isEmpty ? PeerFrameCodec.roost2 : Self.since
    }
    package var home: HomePartition { .of(user) }

    package static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.user, $0.username, $0.passwordHash, $0.role,
                    WidenedFlag($0.disabled, $0.agentTokens, unless: []),
                    WidenedFlag($0.hidesLastSeen, $0.signOn, unless: SignOn()),
                    WidenedFlag($0.hidesReceipts, $0.quiet, unless: QuietRule()),
                    $0.reachability, $0.profile, $0.blocked, $0.createdAt, $0.revocations,
                    Widened($0.cleanup, $0.mayStream ? true : nil),
                    WidenedFlag($0.isDeleted, $0.security, unless: AccountSecurity())
                )
            },
            {
                var record = Self(
                    user: $0, username: $1, passwordHash: $2, role: $3, disabled: $4.first, hidesLastSeen: $5.first,
                    hidesReceipts: $6.first, reachability: $7, profile: $8, blocked: $9, createdAt: $10,
                    revocations: $11,
                    cleanup: $12.first, isDeleted: $13.first)
                record.security = $13.second ?? AccountSecurity()
                record.mayStream = $12.second == true
                record.signOn = $5.second ?? SignOn()
                record.quiet = $6.second ?? QuietRule()
                record.agentTokens = $4.second ?? []
                return record
            })
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let answer = earlyAnswer(in: state, at: stamp) { return answer }
        state.write(self, into: &output)
        state.accountCount += 1
        if isDeleted { output.hasAccountsToErase = true }
        return .created(at: createdAt)
    }

    /// An identical record is a retry: no other request has the same salted hash and time.
    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard let present = state[user: user].record, !state.limits.planted.contains(.accountOverwritten) else {
            return nil
        }
        let same =
            present.username == username && present.passwordHash == passwordHash
            && present.role == role && present.createdAt == createdAt
        return same ? .created(at: present.createdAt) : .rejected(.conflict)
    }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        guard try tables.account(user)?.createdAt == createdAt else { return .nothing }
        return .remnant(Command(Self(user: user, username: "", passwordHash: "", role: .user, createdAt: createdAt)))
    }
}

extension AccountRecord {
    /// Whether a username is `issuer:subject`: that of a user whom another system knows and signs in.
    package static func isExternal(_ username: String) -> Bool { username.utf8.contains(UInt8(ascii: ":")) }

    /// Call this before revoking. An identity provider knows nothing of generations, so those of its users are times in
    /// microseconds, and its tokens belong to the generation of their `iat`.
    package mutating func dateRevocations(_ time: Int64) {
        if identity != nil { revocations.skip(to: UInt64(clamping: time)) }
    }

    /// For answers. Apps show it where there is no name, and nobody can register it.
    package var shownUsername: String { username.isEmpty ? Self.erasedUsername : username }
    static let erasedUsername: String = "deleted user"

    /// Whether the user appears in `viewer`'s searches by name.
    package func isFound(by viewer: UserID) -> Bool {
        !disabled && (viewer == user || reachability == .everyone && !blocked.contains(viewer))
    }
}

extension CheckedTable {
    package static let accounts = CheckedTable(
        4, "accounts", key: ["partition", "user"], values: ["record", "needs_cleanup"])
    package static let names = CheckedTable(23, "names", key: ["partition", "key", "user"])
}
