package import RoostCore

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
    /// Newcomers' devices are sent the history from before they joined.
    package static let historyReplayed = Self(bit: 109)
}
