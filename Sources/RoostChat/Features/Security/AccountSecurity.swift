package import NIOCore
package import RoostCore
internal import RoostModel

enum SecurityFeature: Feature {
    static let commands: [any StoredCommand.Type] = [ChangeSecurityCommand.self, UseCodeCommand.self]
}

/// The part of an account that restricts or protects it. Times are microseconds since 1970.
package struct AccountSecurity: Sendable, Equatable, WireRecord {
    package var isGuest: Bool = false
    /// When the user last became a guest, which has ended their earlier invites.
    package var invitesEndedAt: Int64?
    package var wasAdmin: Bool = false
    package var factor: SecondFactor?
    /// The secret of a factor whose first code has not been entered yet.
    package var pendingSecret: ByteBuffer?
    /// It stays after it has ended, so that the user is told of it.
    package var resetLink: ResetLink?

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.isGuest, $0.invitesEndedAt, $0.wasAdmin, $0.factor, $0.pendingSecret, $0.resetLink) }, Self.init)
    }
}

extension AccountRecord {
    package var isGuest: Bool { security.isGuest }
    package var isPersonWithPassword: Bool { !passwordHash.isEmpty && !profile.isBot }
    /// Whether a team's admin may make a reset link for it. An operator always may.
    package var allowsResetByAdmin: Bool { isPersonWithPassword && role == .user && !security.wasAdmin }

    /// Whether an invite that this user has made still works.
    package func backs(_ invite: Invite) -> Bool {
        !disabled && !isGuest && invite.createdAt > security.invitesEndedAt ?? .min
    }

    /// Returns the reset link, unless something about this account has ended it.
    package func resetLink(validAt time: Int64) -> ResetLink? {
        guard let link = security.resetLink, link.id != nil, time < link.expiresAt, link.floor == revocations.floor,
            !disabled, link.maker == nil || allowsResetByAdmin
        else { return nil }
        return link
    }
}

/// Lets somebody set a new password once. A new password, a demotion and disabling all raise the floor of an account's
/// tokens. So a link remembers the floors of both people, and ends when either rises.
package struct ResetLink: Sendable, Equatable, WireRecord {
    /// The hash of its code. It is nil once the link has been ended.
    package var id: InviteID?
    package var createdAt: Int64
    var floor: UInt64
    /// It is nil for an operator.
    package var maker: UserID?
    var makersFloor: UInt64
    package var isUsed: Bool = false

    package var expiresAt: Int64 { createdAt &+ 86_400_000_000 }

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.createdAt, $0.floor, $0.maker, $0.makersFloor, $0.isUsed) },
            Self.init(id:createdAt:floor:maker:makersFloor:isUsed:))
    }

    package func isBacked(by maker: AccountRecord) -> Bool {
        maker.role == .admin && !maker.disabled && maker.revocations.floor == makersFloor
    }
}

extension ResetLink {
    package init(_ id: InviteID, for account: AccountRecord, by maker: AccountRecord?, at time: Int64) {
        self.init(
            id: id, createdAt: time, floor: account.revocations.floor, maker: maker?.user,
            makersFloor: maker?.revocations.floor ?? 0)
    }
}
