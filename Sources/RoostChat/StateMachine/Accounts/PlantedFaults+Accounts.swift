package import RoostCore

extension PlantedFaults {
    /// What a deleted account has sent keeps the name of its device.
    package static let signaturesKept = Self(bit: 82)
    /// The cursors of a deleted account's devices stay.
    package static let cursorsOutliveAccount = Self(bit: 83)
    /// A replica without a leader speaks for an account although it may lack a revocation.
    package static let survivorAlwaysBelieved = Self(bit: 75)
    /// A demoted admin's tokens and sessions go on.
    package static let demotedKeepsTokens = Self(bit: 120)
}
