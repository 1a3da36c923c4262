/// A few words beside a user's name.
public struct UserStatus: Sendable, Equatable, Codable {
    /// The most Unicode scalars that the text has.
    public static let maxLength: Int = 100

    public var emoji: String?
    public var text: String?
    /// When it ends, in UNIX seconds.
    public var until: Int64?

    public init(emoji: String? = nil, text: String? = nil, until: Int64? = nil) {
        self.emoji = emoji
        self.text = text
        self.until = until
    }

    /// - Parameter time: microseconds since 1970.
    package func hasEnded(at time: Int64) -> Bool { until ?? .max <= time / 1_000_000 }
}
