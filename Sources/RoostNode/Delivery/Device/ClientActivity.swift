import RoostChat
import RoostCore
import RoostModel

/// What a client is doing and showing, as far as its frames tell. Times are nanoseconds on the node's clock.
struct ClientActivity: Sendable {
    /// This rate is enough for a person who starts and stops typing.
    private static let signalRate = RateLimit(perSecond: 4, atOnce: 8)
    /// The features hear at most this often that the user is active.
    private static let reportInterval: UInt64 = 10_000_000_000

    /// The conversation that the client has on screen.
    private(set) var focus: ConversationID?
    /// The client has shown that it knows threads, by a feature that came with them or by using one.
    private(set) var knowsThreads: Bool
    /// The client has sent a `traceparent`.
    private(set) var hasTraced = false
    private var signals = TokenBucket()
    /// The client has been told that somebody is typing in these conversations.
    private var typing: Set<ConversationID> = []
    private var nextReport: UInt64 = 0
    private var readMarks = RecentReadMarks()

    init(features: [String]) { knowsThreads = features.contains { ["calls", "polls", "state"].contains($0) } }

    mutating func show(_ conversation: ConversationID?) { focus = conversation }
    mutating func noteThreads() { knowsThreads = true }
    mutating func noteTrace() { hasTraced = true }
    mutating func note(_ mark: CursorAdvance, now: UInt64) { readMarks.note(mark, now: now) }

    func recentReadMarks(now: UInt64) -> [CursorAdvance] { readMarks.marks(at: now) }

    /// Returns false if the client sends signals too fast.
    mutating func takeSignal(now: UInt64) -> Bool { signals.take(Self.signalRate, now: now) == nil }

    /// Returns true if it is time to report again that the user is active.
    mutating func takeReport(now: UInt64) -> Bool {
        guard now >= nextReport else { return false }
        nextReport = now + Self.reportInterval
        return true
    }

    /// Returns whether the client needs a `typing` frame. An empty list is sent only if the last one was not empty.
    mutating func noteTyping(_ isAnybodyTyping: Bool, in conversation: ConversationID) -> Bool {
        guard isAnybodyTyping else { return typing.remove(conversation) != nil }
        typing.insert(conversation)
        return true
    }
}
