import RoostChat
import RoostCore
import RoostModel

/// What a client is doing and showing, as far as its frames tell. Times are nanoseconds on the node's clock.
struct ClientActivity: Sendable {
    /// The rate limit for signals, which are frames such as "typing" that are not stored. It is enough for a person who
    /// starts and stops typing.
    private static let signalRate = RateLimit(perSecond: 4, atOnce: 8)
    /// The shortest interval between two reports to the node's features that the user is active.
    private static let reportInterval: UInt64 = 10_000_000_000

    /// The conversation that the client has on screen.
    private(set) var focus: ConversationID?
    /// Whether the client supports threads. It shows that by using a thread, or by asking for a protocol feature that
    /// only clients with threads know.
    private(set) var knowsThreads: Bool
    /// Whether the client has sent a W3C `traceparent` for tracing.
    private(set) var hasTraced = false
    private var signals = TokenBucket()
    /// The conversations in which the client was last told that somebody is typing.
    private var typing: Set<ConversationID> = []
    private var nextReport: UInt64 = 0
    private var readMarks = RecentReadMarks()

    init(features: SessionFeatures) { knowsThreads = !features.isDisjoint(with: [.calls, .polls, .state]) }

    mutating func show(_ conversation: ConversationID?) { focus = conversation }
    mutating func noteThreads() { knowsThreads = true }
    mutating func noteTrace() { hasTraced = true }
    mutating func note(_ mark: CursorAdvance, now: UInt64) { readMarks.note(mark, now: now) }

    mutating func forgetReadMark(in conversation: ConversationID) { readMarks.forget(conversation) }

    func recentReadMarks(now: UInt64) -> [CursorAdvance] { readMarks.marks(at: now) }

    /// Charges one signal to the rate limit. Returns false if the client sends signals too fast.
    mutating func takeSignal(now: UInt64) -> Bool { signals.take(Self.signalRate, now: now) == nil }

    /// Returns true if it is time to report again that the user is active.
    mutating func takeReport(now: UInt64) -> Bool {
        guard now >= nextReport else { return false }
        nextReport = now + Self.reportInterval
        return true
    }

    /// Records whether anybody is typing, and returns whether the client needs a `typing` frame. A frame that lists
    /// nobody is sent only if the previous frame listed somebody.
    mutating func noteTyping(_ isAnybodyTyping: Bool, in conversation: ConversationID) -> Bool {
        guard isAnybodyTyping else { return typing.remove(conversation) != nil }
        typing.insert(conversation)
        return true
    }
}
