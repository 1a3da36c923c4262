/// A status that a user shows beside their name: an emoji and a few words.
public struct UserStatus: Sendable, Equatable, Codable {
    /// The greatest length of the text, in Unicode scalars.
    public static let maxLength: Int = 100

    public var emoji: String?
    public var text: String?
    /// The time at which the status ends, in UNIX seconds, or nil if it does not end by itself.
    public var until: Int64?

    public init(emoji: String? = nil, text: String? = nil, until: Int64? = nil) {
        self.emoji = emoji
        self.text = text
        self.until = until
    }

    /// - Parameter time: microseconds since 1970.
    package func hasEnded(at time: Int64) -> Bool { until ?? .max <= time / 1_000_000 }
}
