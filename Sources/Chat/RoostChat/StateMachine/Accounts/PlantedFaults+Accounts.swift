package import RoostCore

/// Deliberate bugs in accounts, which a simulation can turn on to prove that it notices them.
extension PlantedFaults {
    /// The events of a deleted account keep the names of the devices that sent them.
    package static let signaturesKept = Self(bit: 82)
    /// The cursors of a deleted account's devices are not deleted.
    package static let cursorsOutliveAccount = Self(bit: 83)
    /// While a partition has no leader, a replica's copy of an account is trusted although it may lack the revocation
    /// of a token.
    package static let survivorAlwaysBelieved = Self(bit: 75)
    /// The tokens and sessions of a demoted admin stay valid.
    package static let demotedKeepsTokens = Self(bit: 120)
}
