package import RoostCore

extension PlantedFaults {
    /// A new leader does not look for pushes that its predecessor still owed.
    package static let pushesNotResumed = Self(bit: 60)
    /// A leader does not look at what has been pushed already.
    package static let pushMarksIgnored = Self(bit: 61)
    /// A leader does not look for notifications of a message that is deleted.
    package static let deletionsNotPushed = Self(bit: 123)
}
