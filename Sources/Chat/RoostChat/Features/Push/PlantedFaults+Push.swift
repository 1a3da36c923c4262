package import RoostCore

/// Deliberate bugs in push notifications, which a simulation can turn on to prove that it notices them.
extension PlantedFaults {
    /// A new leader does not look for pushes that its predecessor had yet to send.
    package static let pushesNotResumed = Self(bit: 60)
    /// A leader ignores the record of what has been pushed already.
    package static let pushMarksIgnored = Self(bit: 61)
    /// A leader does not take back the notifications of a deleted message.
    package static let deletionsNotPushed = Self(bit: 123)
}
