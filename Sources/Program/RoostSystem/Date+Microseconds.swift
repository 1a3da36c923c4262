package import Foundation

extension Date {
    /// The date in microseconds since 1970.
    package var microseconds: Int64 { Int64(timeIntervalSince1970 * 1e6) }
}
