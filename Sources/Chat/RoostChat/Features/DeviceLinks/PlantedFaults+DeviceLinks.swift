package import RoostCore

/// Deliberate bugs that the simulator must detect. They concern device links, in which a new device claims a code from
/// a signed-in device, and gets a ticket that it exchanges for a token.
extension PlantedFaults {
    /// A second device can claim a link's code.
    package static let linkCodeClaimedTwice = Self(bit: 95)
    /// A link's ticket yields a token more than once.
    package static let linkTicketKept = Self(bit: 96)
}
