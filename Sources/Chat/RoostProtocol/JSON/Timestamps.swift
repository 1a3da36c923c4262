/// Times as the API writes them.
package enum Timestamps {
    /// Seconds as microseconds, to the nearest; nil outside the years that fit.
    package static func microseconds(_ seconds: Double) -> Int64? {
        let scaled = (seconds * 1_000_000).rounded()
        guard scaled.isFinite, abs(scaled) < 9e15 else { return nil }
        return Int64(scaled)
    }

    /// The most bytes that `rfc3339` gives, which is for a year with a sign and six digits.
    static let maxLength: Int = 30

    /// RFC 3339 in UTC, with microseconds.
    package static func rfc3339(_ microseconds: Int64) -> String {
        String(unsafeUninitializedCapacity: maxLength) { write(microseconds, into: UnsafeMutableRawBufferPointer($0)) }
    }

    /// Writes the text of `rfc3339` into at least `maxLength` bytes, and returns its length.
    static func write(_ microseconds: Int64, into bytes: UnsafeMutableRawBufferPointer) -> Int {
        let day: Int64 = 86_400_000_000
        var days = microseconds / day
        var rest = microseconds % day
        if rest < 0 {
            rest += day
            days -= 1
        }
        let (year, month, dayOfMonth) = civil(days: days)
        let second = rest / 1_000_000
        var length: Int = 0
        func put(_ number: Int64, width: Int, then mark: Unicode.Scalar) {
            length = write(number, width: width, into: bytes, at: length) + 1
            bytes[length - 1] = UInt8(ascii: mark)
        }
        put(year, width: 4, then: "-")
        put(month, width: 2, then: "-")
        put(dayOfMonth, width: 2, then: "T")
        put(second / 3600, width: 2, then: ":")
        put(second / 60 % 60, width: 2, then: ":")
        put(second % 60, width: 2, then: ".")
        put(rest % 1_000_000, width: 6, then: "Z")
        return length
    }

    /// The proleptic Gregorian date, `days` after 1970-01-01 (eras of 400 years, years from March).
    private static func civil(days: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let shifted = days + 719_468
        let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
        let dayOfEra = shifted - era * 146_097
        let yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let fromMarch = (5 * dayOfYear + 2) / 153
        let day = dayOfYear - (153 * fromMarch + 2) / 5 + 1
        let month = fromMarch < 10 ? fromMarch + 3 : fromMarch - 9
        return (yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day)
    }

    /// Writes a number behind as many zeros as fill `width`, and returns where it ends.
    private static func write(_ number: Int64, width: Int, into bytes: UnsafeMutableRawBufferPointer, at start: Int)
        -> Int
    {
        var length: Int = number < 0 ? 2 : 1
        var rest: UInt64 = number.magnitude
        while rest >= 10 { (length, rest) = (length + 1, rest / 10) }
        let end: Int = start + max(length, width)
        rest = number.magnitude
        for position in (start..<end).reversed() {
            bytes[position] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
            rest /= 10
        }
        if number < 0 { bytes[end - length] = UInt8(ascii: "-") }
        return end
    }
}
