internal import RoostCore
internal import RoostModel

/// Events ordered by time, then by insertion.
enum GossipQueue {
    enum Event {
        /// A message arrives; `slot` is its place among the messages under way.
        case arrival(from: Int32, to: Int32, slot: Int32)
        case timer(Int32)
        case link(Int32, Int32, isUp: Bool)
        /// A node stalls or resumes.
        case stall(Int32)
        /// The scenario's own.
        case call(Int32)
    }

    struct Item: HeapItem {
        var at: UInt64
        var order: UInt64
        var event: Event

        func precedes(_ other: Item) -> Bool { (at, order) < (other.at, other.order) }
    }
}

/// Messages under way, each kept once, however many nodes it is on its way to.
struct GossipMessages {
    enum Message {
        case swim(SwimMessage)
        case presence(PresenceMessage)
    }
    private struct Slot {
        var message: Message?
        var receivers: Int
    }
    private var slots: [Slot] = []
    private var free: [Int32] = []

    mutating func put(_ message: Message) -> Int32 {
        if let slot = free.popLast() {
            slots[Int(slot)] = Slot(message: message, receivers: 0)
            return slot
        }
        slots.append(Slot(message: message, receivers: 0))
        return Int32(slots.count - 1)
    }

    mutating func addReceiver(_ slot: Int32) { slots[Int(slot)].receivers += 1 }

    /// Frees the slot of a message that goes to nobody.
    mutating func dropIfUnsent(_ slot: Int32) {
        guard slots[Int(slot)].receivers == 0 else { return }
        slots[Int(slot)].message = nil
        free.append(slot)
    }

    /// For one receiver; the last one frees the slot.
    mutating func take(_ slot: Int32) -> Message? {
        let message = slots[Int(slot)].message
        slots[Int(slot)].receivers -= 1
        dropIfUnsent(slot)
        return message
    }
}
