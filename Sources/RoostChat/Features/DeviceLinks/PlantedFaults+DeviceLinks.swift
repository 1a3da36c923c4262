package import RoostCore

extension PlantedFaults {
    /// A second device can claim a link's code.
    package static let linkCodeClaimedTwice = Self(bit: 95)
    /// A link's ticket yields a token more than once.
    package static let linkTicketKept = Self(bit: 96)
}
