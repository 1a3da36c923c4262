internal import Foundation
package import NIOHTTP1

extension HTTPHeaders {
    /// Returns the seconds to wait according to `Retry-After`, which is a number of seconds or a date (RFC 9110,
    /// section 10.2.3).
    /// - Parameter now: the current time in seconds since 1970. The response's own `Date` is preferred to it, because
    ///   clocks differ.
    package func retryAfterSeconds(now: Int) -> Int? {
        guard let text = first(name: "retry-after") else { return nil }
        if let seconds = Int(text) { return Swift.max(0, seconds) }
        let sent = first(name: "date").flatMap(Self.time) ?? now
        return Self.time(text).map { Swift.max(0, $0 - sent) }
    }

    /// The `timeout` of `Keep-Alive`, which is the number of idle seconds after which the server closes the connection.
    var keepAliveSeconds: UInt32? {
        let parameters = self[canonicalForm: "keep-alive"].map {
            $0.lowercased().split { $0 == "=" || $0 == " " || $0 == "\"" }
        }
        return parameters.compactMap { $0.count == 2 && $0[0] == "timeout" ? UInt32($0[1]) : nil }.min()
    }

    /// Parses a date in one of HTTP's three formats (RFC 9110, section 5.6.7), and returns it in seconds since 1970.
    private static func time(_ text: String) -> Int? {
        let months: [Substring] = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        let words = text.split { " ,-:".contains($0) }
        var numbers = words.compactMap { UInt16($0) }.map { Int32($0) }
        guard numbers.count == 5, let month = months.firstIndex(where: { words.contains($0) }) else { return nil }
        // Only the format of C's `asctime` has no time zone, and it has the year last.
        let year = numbers.remove(at: words.last == "GMT" ? 1 : 4)
        var parts = tm()
        parts.tm_year = year < 70 ? year + 100 : year < 100 ? year : year - 1_900
        parts.tm_mon = Int32(month)
        parts.tm_mday = numbers[0]
        parts.tm_hour = numbers[1]
        parts.tm_min = numbers[2]
        parts.tm_sec = numbers[3]
        return timegm(&parts)
    }
}
