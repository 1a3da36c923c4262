/// The outcome of a voice or video call ("call" in this file), as the message that records the call in its conversation
/// shows it. Only the server can write such a message.
public struct CallSummary: Sendable, Equatable {
    /// How a call has ended. The raw values are stored on disk.
    public enum Outcome: UInt8, Sendable, NamedCase {
        case answered = 1
        /// Nobody picked up, or the caller gave up.
        case missed = 2
        case declined = 3
        /// The callee was in another call.
        case busy = 4
    }

    /// The `type` of a call's message.
    public static let type: String = "call"

    public var outcome: Outcome
    public var isVideo: Bool
    /// The length of the call in whole seconds. It is 0 unless the call was accepted.
    public var duration: UInt32
    /// Whether the call was accepted, but the two devices never connected to each other. Its outcome is then `missed`.
    public package(set) var hasFailed: Bool = false
    /// Whether this summary is only what remains of a deleted message. Such a summary is not shown to clients.
    package var isErased: Bool = false

    public init(_ outcome: Outcome, isVideo: Bool, duration: UInt32 = 0) {
        self.outcome = outcome
        self.isVideo = isVideo
        self.duration = duration
    }

    /// Whether the callee has neither accepted nor declined the call. Only then does the call's message count as unread
    /// and cause a notification.
    public var isMissed: Bool { outcome == .missed || outcome == .busy }

    /// The text of the call's message, for clients that do not support calls.
    package var text: String {
        let kind = isVideo ? "video call" : "voice call"
        return switch outcome {
        case .answered: "\(isVideo ? "Video" : "Voice") call (\(clockText))"
        case .missed: "\(hasFailed ? "Failed" : "Missed") \(kind)"
        case .declined: "Declined \(kind)"
        case .busy: "Missed \(kind) (busy)"
        }
    }

    private var clockText: String {
        func padded(_ number: UInt32) -> String { number < 10 ? "0\(number)" : "\(number)" }
        let hours = duration / 3_600
        let minutes = duration / 60 % 60
        return (hours > 0 ? "\(hours):\(padded(minutes))" : "\(minutes)") + ":\(padded(duration % 60))"
    }
}

extension CallSummary: ExtensionValue {
    package static var tag: UInt8 { 22 }

    /// The outcome is kept when the message is deleted, because replaying its log entry must still tell whether the
    /// message was unread.
    package var remnant: Self? {
        var rest = Self(outcome, isVideo: false)
        rest.isErased = true
        return rest
    }

    package var movesReadMark: Bool { false }
}

extension CallSummary: Codable {
    private enum CodingKeys: String, CodingKey {
        case outcome, duration, failed
        case isVideo = "video"
    }

    /// An unknown outcome from a newer server is read as `missed`, so that it cannot make a whole page of messages
    /// unreadable.
    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        try self.init(
            Outcome(name: fields.decode(String.self, forKey: .outcome)) ?? .missed,
            isVideo: fields.decode(Bool.self, forKey: .isVideo), duration: fields.decode(UInt32.self, forKey: .duration)
        )
        hasFailed = try fields.decodeIfPresent(Bool.self, forKey: .failed) ?? false
    }

    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(outcome.name, forKey: .outcome)
        try fields.encode(isVideo, forKey: .isVideo)
        try fields.encode(duration, forKey: .duration)
        if hasFailed { try fields.encode(true, forKey: .failed) }
    }
}

extension MessageDetails {
    /// The summary of a call. It is nil unless the server has written this message to record a call.
    public package(set) var call: CallSummary? {
        get { extensions[CallSummary.self] }
        set { extensions[CallSummary.self] = newValue }
    }
}
