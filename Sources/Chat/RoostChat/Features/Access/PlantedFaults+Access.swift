package import RoostCore

/// Deliberate bugs in invites, bans and slow mode, which the simulator must detect.
extension PlantedFaults {
    /// An invite admits more people than its `maxUses`.
    package static let usesUncounted = Self(bit: 104)
    /// Revoking an invite leaves it in place.
    package static let revokedInviteKept = Self(bit: 105)
    /// Banned users can join again.
    package static let banIgnored = Self(bit: 106)
    /// Silenced members can write.
    package static let silenceIgnored = Self(bit: 107)
    /// Slow mode does not note when a member has written.
    package static let slowModeIgnored = Self(bit: 108)
    /// New members' devices are sent the history from before they joined.
    package static let historyReplayed = Self(bit: 109)
    /// Signing up does not count as a use of the invite.
    package static let signUpsUncounted = Self(bit: 110)
    /// A revoked sign-up invite leaves no row, so it can be imported again.
    package static let revokedSignUpForgotten = Self(bit: 111)
    /// Anybody can join a private group.
    package static let privateJoined = Self(bit: 112)
    /// Banned users can join an open group.
    package static let openToBanned = Self(bit: 113)
    /// A group that is made private stays in the directory.
    package static let closedStaysListed = Self(bit: 114)
}
