package import NIOCore
package import RoostCore
internal import RoostModel

/// Lists the commands for guest accounts, second factors and password resets.
enum SecurityFeature: Feature {
    static let commands: [any StoredCommand.Type] = [
        ChangeSecurityCommand.self, UseCodeCommand.self, UseCodeAloneCommand.self,
    ]
}

/// The part of an account that restricts or protects it. Times are microseconds since 1970.
package struct AccountSecurity: Sendable, Equatable, WireRecord {
    package var isGuest: Bool = false
    /// When the user last became a guest or was removed from the team. The invites that they made earlier no longer
    /// work.
    package var invitesEndedAt: Int64?
    package var wasAdmin: Bool = false
    package var factor: SecondFactor?
    /// The secret of a second factor that is being set up, and whose first code has not been entered yet.
    package var pendingSecret: ByteBuffer?
    /// The newest link for resetting the password. It stays here after it has ended, so that the user is told of it.
    package var resetLink: ResetLink?
    /// The reset links that `resetLink` has replaced, oldest first. Those that are too old to be shown are dropped when
    /// the next link is made.
    var earlierResetLinks: [ResetLink] = []
    var triesWithoutPassword = WrongTries()
    package var removal: TeamRemoval?
    /// Whether customers may find the user and write to them first.
    package var isPublic: Bool = false
    /// Whether the user chose the username by registering, so that the name does not prove who they are.
    package var isSelfRegistered: Bool = false
    package var origin: ImportOrigin?

    /// The three properties above as they are stored, or nil if none is set. They need `PeerFrameCodec.roost2`.
    var laterFlags: WidenedFlag<WidenedFlag<ImportOrigin>>? {
        let last = isSelfRegistered || origin != nil ? WidenedFlag(isSelfRegistered, origin) : nil
        return isPublic || last != nil ? WidenedFlag(isPublic, last) : nil
    }

    package static var fields: some WireFields<Self> {
        FieldList({
            (
                WidenedFlag($0.isGuest, $0.laterFlags), Widened($0.invitesEndedAt, $0.removal),
                WidenedFlag($0.wasAdmin, $0.triesWithoutPassword, unless: WrongTries()), $0.factor, $0.pendingSecret,
                Widened($0.resetLink, $0.earlierResetLinks.isEmpty ? nil : $0.earlierResetLinks)
            )
        }) {
            Self(
                isGuest: $0.first, invitesEndedAt: $1.first, wasAdmin: $2.first, factor: $3, pendingSecret: $4,
                resetLink: $5.first, earlierResetLinks: $5.second ?? [],
                triesWithoutPassword: $2.second ?? WrongTries(),
                removal: $1.second, isPublic: $0.second?.first == true,
                isSelfRegistered: $0.second?.second?.first == true,
                origin: $0.second?.second?.second)
        }
    }

    /// Returns the reset links that the user is told of, oldest first.
    package func resetLinks(at time: Int64) -> [ResetLink] {
        (earlierResetLinks + (resetLink.map { [$0] } ?? [])).filter { $0.createdAt > time &- ResetLink.shownFor }
    }

    /// Makes `link` the current reset link. The previous link ends, and moves to the list of earlier links. A link that
    /// an admin made is never dropped from that list to make room.
    mutating func add(_ link: ResetLink, at time: Int64) -> Rejection? {
        resetLink?.id = nil
        earlierResetLinks = resetLinks(at: time)
        guard link.maker == nil || earlierResetLinks.count < ResetLink.maxShown else { return .limitExceeded }
        if earlierResetLinks.count >= 2 * ResetLink.maxShown,
            let oldest = earlierResetLinks.firstIndex(where: { $0.maker == nil })
        {
            earlierResetLinks.remove(at: oldest)
        }
        resetLink = link
        return nil
    }
}

extension AccountRecord {
    package var isGuest: Bool { security.isGuest }
    package var isActiveAdmin: Bool { role == .admin && !disabled }
    package var isPersonWithPassword: Bool { !passwordHash.isEmpty && !profile.isBot }
    /// Whether a team's admin may make a reset link for this account. An operator always may.
    package var allowsResetByAdmin: Bool {
        (isPersonWithPassword || isPlaceholder) && role == .user && !security.wasAdmin
    }

    /// Whether an invite that this user has made still works.
    package func backs(_ invite: Invite) -> Bool {
        !disabled && !isGuest && invite.createdAt > security.invitesEndedAt ?? .min
    }

    /// Returns when a reset link of this account expires: after a day, or after two weeks if it hands over a
    /// placeholder.
    package func expiry(of link: ResetLink) -> Int64 {
        link.createdAt &+ (security.origin?.isUnclaimed == true ? 14 : 1) * 86_400_000_000
    }

    /// Returns the reset link, unless it has expired or a change of this account has ended it.
    package func resetLink(validAt time: Int64) -> ResetLink? {
        guard let link = security.resetLink, link.id != nil, time < expiry(of: link), link.floor == revocations.floor,
            !disabled, link.maker == nil || allowsResetByAdmin
        else { return nil }
        return link
    }
}

/// A link that lets somebody set a new password once.
///
/// An account's *floor* is the generation below which all its tokens are revoked. A new password, a demotion and
/// disabling all raise it. So a link remembers the floors of its user and of the admin who made it, and ends when
/// either rises.
package struct ResetLink: Sendable, Equatable, WireRecord {
    /// Admins can make no further link for an account that lists this many. An operator can, up to twice as many.
    /// Beyond that, the new link replaces the oldest one that an operator made.
    package static let maxShown: Int = 20
    /// How long a link is shown to its user: 30 days, in microseconds.
    fileprivate static let shownFor: Int64 = 30 * 86_400_000_000

    /// The hash of the link's secret code, or nil once the link has been ended.
    package var id: InviteID?
    package var createdAt: Int64
    var floor: UInt64
    /// The admin who made the link, or nil if an operator did.
    package var maker: UserID?
    var makersFloor: UInt64
    package var isUsed: Bool = false

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.id, $0.createdAt, $0.floor, $0.maker, $0.makersFloor, $0.isUsed) },
            Self.init(id:createdAt:floor:maker:makersFloor:isUsed:))
    }

    package func isBacked(by maker: AccountRecord) -> Bool {
        maker.isActiveAdmin && maker.revocations.floor == makersFloor
    }
}

extension ResetLink {
    package init(_ id: InviteID, for account: AccountRecord, by maker: AccountRecord?, at time: Int64) {
        self.init(
            id: id, createdAt: time, floor: account.revocations.floor, maker: maker?.user,
            makersFloor: maker?.revocations.floor ?? 0)
    }
}
