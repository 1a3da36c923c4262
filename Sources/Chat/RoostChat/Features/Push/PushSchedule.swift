internal import RoostCore
package import RoostModel

/// When to look at which conversation. Each is in it once, with the earliest time asked for, so a busy conversation
/// takes no more room and gets no more turns than a quiet one. Times are in nanoseconds.
package struct PushSchedule: Sendable {
    private static let slotLength: UInt64 = 50_000_000

    private var slots: [UInt64: Set<ConversationID>] = [:]
    private var slotOf: [ConversationID: UInt64] = [:]
    private var due = UniqueQueue<ConversationID>()

    package init() {}

    package var count: Int { slotOf.count + due.count }
    package var hasDue: Bool { due.count > 0 }

    package mutating func add(_ conversation: ConversationID, at time: UInt64) {
        let slot = (time + Self.slotLength - 1) / Self.slotLength
        guard slot < slotOf[conversation] ?? .max, !due.contains(conversation) else { return }
        if let later = slotOf.updateValue(slot, forKey: conversation) { slots[later]?.remove(conversation) }
        slots[slot, default: []].insert(conversation)
    }

    package mutating func advance(to now: UInt64) {
        for slot in slots.keys.filter({ $0 <= now / Self.slotLength }).sorted() {
            for conversation in slots.removeValue(forKey: slot)?.sorted() ?? [] {
                slotOf[conversation] = nil
                due.append(conversation)
            }
        }
    }

    /// The one that has been due for longest.
    package mutating func next() -> ConversationID? { due.popFirst() }
}
