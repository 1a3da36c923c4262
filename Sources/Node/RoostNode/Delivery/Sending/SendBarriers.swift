import RoostModel

/// Conversations in which a send got a retryable refusal. Sends already in flight must be refused too, or they would
/// overtake the retry. The barrier lasts until the pong of a ping sent after the refusal. See also `SendHalt`.
struct SendBarriers: Sendable {
    /// The ping that each conversation waits for. `.max` until it is sent.
    private var pings: [ConversationID: UInt64] = [:]
    private(set) var needsPing = false

    func blocks(_ conversation: ConversationID) -> Bool { pings[conversation] != nil }

    /// Call when a send is refused, but not if the barrier itself refused it: a busy client would never get through.
    mutating func raise(_ conversation: ConversationID) {
        pings[conversation] = .max
        needsPing = true
    }

    /// Call after writing a ping.
    mutating func wrote(ping: UInt64) {
        guard needsPing else { return }
        needsPing = false
        for (conversation, known) in pings where known == .max { pings[conversation] = ping }
    }

    /// A pong also answers all earlier pings (RFC 6455, 5.5.3).
    mutating func pong(_ ping: UInt64) {
        if !pings.isEmpty { pings = pings.filter { $0.value > ping } }
    }
}
