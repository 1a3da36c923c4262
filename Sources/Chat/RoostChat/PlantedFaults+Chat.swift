package import RoostCore

/// Deliberate bugs in the chat's state machine and deliveries, which a simulation can turn on to prove that it notices
/// them.
extension PlantedFaults {
    // The log.
    /// Accounts and conversations are evicted from memory before their rows are written.
    package static let evictsUnwritten = Self(bit: 37)

    // Messages.
    /// The order of a session's sends is not checked.
    package static let orderIgnored = Self(bit: 12)
    /// A conversation leaves out the seq 5.
    package static let seqSkipped = Self(bit: 101)
    /// A message's id is not looked up, so a repeated send is stored twice.
    package static let idForgotten = Self(bit: 13)
    /// A send with a known id but different content is treated as a repetition of the first.
    package static let contentIgnored = Self(bit: 14)
    /// Creating an account overwrites an existing one.
    package static let accountOverwritten = Self(bit: 15)
    /// A command that reaches the log again, because a node has repeated its call to the leader, is applied again.
    package static let callsApplyTwice = Self(bit: 29)
    /// Former members can read messages that were sent while they were not members.
    package static let rangesIgnored = Self(bit: 16)
    /// Retention judges the age of messages by the leader's own clock, even if that is wrong.
    package static let floorByLocalClock = Self(bit: 31)

    // Changes of messages, and read marks.
    /// Edits, deletions and other changes of a message are not recorded in the tables.
    package static let changesForgotten = Self(bit: 33)
    /// Sending does not move the sender's read mark.
    package static let ownUnread = Self(bit: 34)

    // Deliveries.
    /// A device's cursor moves as soon as a message is written to the device, before it is acknowledged.
    package static let cursorBeforeAck = Self(bit: 17)
    /// A node ignores gaps in the numbered stream of deliveries from a leader, even when the leader reports a position
    /// that shows one.
    package static let gapIgnored = Self(bit: 18)
    /// There is no limit on the messages that a device has been sent but has not acknowledged.
    package static let windowIgnored = Self(bit: 20)
    /// A message that was already written to a device is written to it again.
    package static let writesTwice = Self(bit: 21)
}
