import RoostModel
import RoostProtocol

/// Counts, in several steps, how many members of a large conversation have received and read the newest message that
/// anybody has read.
///
/// Only members whose cursors reach that message count. So the tally passes over the cursors twice: it first finds the
/// message, and then looks up the delivery and read marks of the users whose cursors reach it.
struct ReceiptTally: Sendable {
    /// The most cursors that a step passes over. That costs only a comparison for each.
    private static let cursorsPerStep = 16_384
    /// The most users whose marks a step looks up.
    private static let usersPerStep = 512

    /// The highest read mark that the first pass has found.
    private var floor: UInt64 = 0
    private var isSecondPass = false
    /// The last user whom the current pass has covered.
    private var last: UserID?
    /// The highest read mark of the second pass. Marks move between steps, so it may differ from `floor`.
    private var newest: UInt64 = 0
    private var readers: UInt64 = 0
    /// How many members have received up to each seq.
    private var received: [UInt64: UInt64] = [:]

    /// Takes the next step. Returns the count once it is complete, and nil until then.
    mutating func step(in conversation: ConversationID, _ state: PartitionState) -> ReceiptCount? {
        guard let position = state.position(of: conversation) else { return count }
        let members = state.conversations[position].members
        let users = nextUsers(in: state.conversations[position].cursors).filter(members.isCurrent)
        for mark in state.marks(of: conversation, users) {
            if isSecondPass { add(mark) } else { floor = max(floor, mark.read) }
        }
        guard last == nil else { return nil }
        // While nobody has read anything, all members have come equally far.
        guard floor > 0 else {
            return ReceiptCount(seq: 0, delivered: UInt64(members.count), read: UInt64(members.count))
        }
        guard isSecondPass else {
            isSecondPass = true
            return nil
        }
        if newest >= floor { return count }
        // The members who had read furthest have left or hidden their receipts meanwhile. The skipped cursors may count
        // after all, so the tally starts again.
        self = ReceiptTally()
        return nil
    }

    /// Continues through the cursors, and returns the users whose marks can matter to this pass.
    private mutating func nextUsers(in cursors: CursorTable) -> [UserID] {
        let slots = cursors.slots
        let start = last.map { last in slots.lowerBound { $0.user <= last } } ?? slots.startIndex
        var users: [UserID] = []
        var passed = 0
        for slot in slots[start...] {
            let isFull = passed >= Self.cursorsPerStep || users.count >= Self.usersPerStep
            if isFull, slot.user != last { return users }
            passed += 1
            last = slot.user
            let matters = isSecondPass ? slot.seq >= floor : slot.seq > floor && slot.device == .reader
            if matters, users.last != slot.user { users.append(slot.user) }
        }
        last = nil
        return users
    }

    private mutating func add(_ mark: MemberMark) {
        if mark.read > newest {
            newest = mark.read
            readers = 0
        }
        if mark.read == newest { readers += 1 }
        received[max(mark.delivered, mark.read), default: 0] += 1
    }

    private var count: ReceiptCount {
        ReceiptCount(
            seq: newest, delivered: received.reduce(0) { $1.key >= newest ? $0 + $1.value : $0 }, read: readers)
    }
}
