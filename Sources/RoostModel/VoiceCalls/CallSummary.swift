/// What the message of a call says about it. Only the server can write one.
public struct CallSummary: Sendable, Equatable {
    /// The raw values are stored on disk.
    public enum Outcome: UInt8, Sendable, NamedCase {
        case answered = 1
        /// Nobody answered, or the caller gave up.
        case missed = 2
        case declined = 3
        /// The callee was in another call.
        case busy = 4
    }

    /// The `type` of a call's message.
    public static let type: String = "call"

    public var outcome: Outcome
    public var isVideo: Bool
    /// Whole seconds. It is 0 unless the call was answered.
    public var duration: UInt32
    /// It was answered, but the two devices never reached each other. Its outcome is `missed`.
    public package(set) var hasFailed: Bool = false
    /// Set in what stays of a deleted message, which is not shown to clients.
    package var isErased: Bool = false

    public init(_ outcome: Outcome, isVideo: Bool, duration: UInt32 = 0) {
        self.outcome = outcome
        self.isVideo = isVideo
        self.duration = duration
    }

    /// Whether the callee has not reacted to the call. Only then is its message unread, and notified.
    public var isMissed: Bool { outcome == .missed || outcome == .busy }

    /// The content of its message, for clients that know nothing of calls.
    package var text: String {
        let kind: String = isVideo ? "video call" : "voice call"
        return switch outcome {
        case .answered: "\(isVideo ? "Video" : "Voice") call (\(clockText))"
        case .missed: "\(hasFailed ? "Failed" : "Missed") \(kind)"
        case .declined: "Declined \(kind)"
        case .busy: "Missed \(kind) (busy)"
        }
    }

    private var clockText: String {
        func padded(_ number: UInt32) -> String { number < 10 ? "0\(number)" : "\(number)" }
        let hours: UInt32 = duration / 3_600
        let minutes: UInt32 = duration / 60 % 60
        return (hours > 0 ? "\(hours):\(padded(minutes))" : "\(minutes)") + ":\(padded(duration % 60))"
    }
}

extension CallSummary: ExtensionValue {
    package static var tag: UInt8 { 22 }

    /// The outcome stays, because replaying the entry must tell whether the message was unread.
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

    /// An outcome of a newer server counts as missed, so that it cannot make a whole page of messages unreadable.
    public init(from decoder: any Decoder) throws {
        let fields: KeyedDecodingContainer<CodingKeys> = try decoder.container(keyedBy: CodingKeys.self)
        try self.init(
            Outcome(name: fields.decode(String.self, forKey: .outcome)) ?? .missed,
            isVideo: fields.decode(Bool.self, forKey: .isVideo), duration: fields.decode(UInt32.self, forKey: .duration)
        )
        hasFailed = try fields.decodeIfPresent(Bool.self, forKey: .failed) ?? false
    }

    public func encode(to encoder: any Encoder) throws {
        var fields: KeyedEncodingContainer<CodingKeys> = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(outcome.name, forKey: .outcome)
        try fields.encode(isVideo, forKey: .isVideo)
        try fields.encode(duration, forKey: .duration)
        if hasFailed { try fields.encode(true, forKey: .failed) }
    }
}

extension MessageDetails {
    /// Nil unless the server has written the message for a call.
    public package(set) var call: CallSummary? {
        get { extensions[CallSummary.self] }
        set { extensions[CallSummary.self] = newValue }
    }
}
