import DequeModule
package import RoostCore
package import RoostModel

/// Decides what a session gets next: nothing twice, nothing out of order, and at most a window unacknowledged. It is
/// pure; `Device` feeds events in and performs its actions.
///
/// Messages come from the stream, which is a hint, and from the log, which is the truth. For each conversation the
/// window tracks the last seq written or skipped (`written`) and the highest known seq (`head`). The backlog between
/// them is read from the log whenever there is room.
package struct DeliveryWindow: Sendable {
    package enum Decision: Sendable, Equatable {
        /// Write it now, as delivery number `n`.
        case write(n: UInt64)
        case drop
    }

    package enum Action: Sendable, Equatable {
        /// Read what follows `after` from the log, at most `limit` messages, then report it.
        case read(conversation: ConversationID, after: UInt64, limit: Int)
        /// The device needs nothing up to `seq` any more.
        case advance(conversation: ConversationID, seq: UInt64)
        /// All that was unread when the session opened is written.
        case caughtUp
    }

    private struct Progress {
        var written: UInt64
        var head: UInt64
        /// What `head` was when the session opened, until it is reached; 0 afterwards.
        var openingHead: UInt64 = 0
        var outstanding: Int = 0
        var reading = false
        /// A message of the current read did not fit, so later ones must be refused too.
        var refused = false
        var queued = false
    }

    /// Most messages a session may have unacknowledged.
    package let size: Int
    /// Reads under way at once, each of at most `readLimit` messages.
    package static let maxReads = 4
    package static let readLimit = 64
    /// It stands for the seq of an outstanding frame that is no event.
    private static let noEvent: UInt64 = 0

    private var conversations: [ConversationID: Progress] = [:]
    private var outstanding: Deque<(conversation: ConversationID, seq: UInt64)> = []
    /// Where the device was told of a loss, and may not have heard. Each holds its cursor as a message does.
    private var skips: [ConversationID] = []
    private var backlog: Deque<ConversationID> = []
    private var reads = 0
    private var opening = 0
    private var openingComplete = false
    private var caughtUp = false
    private var isHeld = false
    /// The last delivery number given.
    package private(set) var lastNumber: UInt64 = 0

    private let planted: PlantedFaults

    package init(size: Int, planted: PlantedFaults = []) {
        self.size = max(1, size)
        self.planted = planted
    }

    package var unacknowledged: Int { outstanding.count }
    package var unconfirmedSkips: Int { skips.count }
    package var hasRoom: Bool { !isHeld && (outstanding.count < size || planted.contains(.windowIgnored)) }
    package var isCaughtUp: Bool { caughtUp }
    package var hasBacklog: Bool { !backlog.isEmpty || reads > 0 }

    // MARK: The socket

    /// The socket is blocked. Behave as if the window were full.
    package mutating func hold() { isHeld = true }

    package mutating func release(into actions: inout [Action]) {
        guard isHeld else { return }
        isHeld = false
        pump(into: &actions)
    }

    // MARK: Stream

    /// Offers a message from the stream. `cursor` is the device's cursor according to the leader. It is used only for a
    /// conversation that is new to this session.
    package mutating func offer(
        conversation: ConversationID, seq: UInt64, cursor: UInt64, own: Bool, into actions: inout [Action]
    ) -> Decision {
        var progress = conversations[conversation] ?? Progress(written: cursor, head: cursor)
        progress.head = max(progress.head, seq)
        defer { conversations[conversation] = progress }
        if seq == progress.written, planted.contains(.writesTwice), !own, hasRoom {
            return accept(conversation, seq, own: own, &progress, into: &actions)
        }
        guard seq > progress.written else { return .drop }
        if !progress.reading && !progress.queued && seq == progress.written + 1 && (own || hasRoom) {
            return accept(conversation, seq, own: own, &progress, into: &actions)
        }
        enqueue(conversation, &progress, into: &actions)
        return .drop
    }

    // MARK: Opening

    /// From the leader's answer to an open: the conversation ends at `head`, and the device's cursor is `cursor`.
    package mutating func unread(
        conversation: ConversationID, cursor: UInt64, head: UInt64, into actions: inout [Action]
    ) {
        var progress = conversations[conversation] ?? Progress(written: min(cursor, head), head: head)
        progress.head = max(progress.head, head)
        // The leader lost an acknowledgement: it is told again.
        if cursor < progress.written && progress.outstanding == 0 {
            actions.append(.advance(conversation: conversation, seq: progress.written))
        }
        if progress.head > progress.written {
            if !openingComplete {
                if progress.openingHead == 0 { opening += 1 }
                progress.openingHead = max(progress.openingHead, head)
            }
            enqueue(conversation, &progress, into: &actions)
        }
        conversations[conversation] = progress
    }

    /// From the leader's answer to an open, before `unread`: these messages expired before the device acknowledged
    /// them. Returns what to tell the device, which `confirmSkips` must follow.
    package mutating func skip(
        conversation: ConversationID, cursor: UInt64, lost: ClosedRange<UInt64>, into actions: inout [Action]
    ) -> ClosedRange<UInt64>? {
        var progress = conversations[conversation] ?? Progress(written: cursor, head: cursor)
        guard lost.upperBound > progress.written else { return nil }
        let told = max(lost.lowerBound, progress.written + 1)...lost.upperBound
        progress.written = lost.upperBound
        progress.head = max(progress.head, lost.upperBound)
        progress.outstanding += 1
        skips.append(conversation)
        reachedOpening(&progress)
        conversations[conversation] = progress
        checkCaughtUp(into: &actions)
        return told
    }

    /// Every partition has answered the open.
    package mutating func opened(into actions: inout [Action]) {
        openingComplete = true
        checkCaughtUp(into: &actions)
    }

    // MARK: Reads

    /// One message of a read that was asked for, in the order of seq.
    package mutating func readMessage(
        conversation: ConversationID, seq: UInt64, own: Bool, into actions: inout [Action]
    ) -> Decision {
        guard var progress = conversations[conversation], progress.reading, !progress.refused, seq > progress.written
        else { return .drop }
        guard own || hasRoom else {
            conversations[conversation]?.refused = true
            return .drop
        }
        let decision = accept(conversation, seq, own: own, &progress, into: &actions)
        conversations[conversation] = progress
        return decision
    }

    /// Ends a read that covered everything readable up to `through`.
    package mutating func readEnded(
        conversation: ConversationID, through: UInt64?, last: UInt64, into actions: inout [Action]
    ) {
        guard var progress = conversations[conversation], progress.reading else { return }
        progress.reading = false
        reads -= 1
        // Only where all of the read was written: a message refused for want of room must be read again.
        let wasRefused = progress.refused
        progress.refused = false
        if let through, !wasRefused, progress.written >= last, through > progress.written {
            progress.written = through
            progress.head = max(progress.head, through)
            if progress.outstanding == 0 {
                actions.append(.advance(conversation: conversation, seq: through))
            }
        }
        reachedOpening(&progress)
        if progress.head > progress.written { enqueue(conversation, &progress, into: &actions) }
        conversations[conversation] = progress
        pump(into: &actions)
        checkCaughtUp(into: &actions)
    }

    /// Numbers a frame that is no event. It takes room until it is acknowledged, and moves no cursor. Nil if there is
    /// no room.
    package mutating func takeNumber(for conversation: ConversationID) -> UInt64? {
        guard hasRoom else { return nil }
        outstanding.append((conversation, Self.noEvent))
        lastNumber += 1
        return lastNumber
    }

    // MARK: Acknowledgements

    /// Everything up to delivery `n`. False if `n` was never given.
    package mutating func acknowledge(_ n: UInt64, into actions: inout [Action]) -> Bool {
        guard n <= lastNumber else { return false }
        var first = lastNumber - UInt64(outstanding.count) + 1
        while first <= n, let item = outstanding.popFirst() {
            first += 1
            guard item.seq != Self.noEvent, var progress = conversations[item.conversation] else { continue }
            progress.outstanding -= 1
            conversations[item.conversation] = progress
            // Of a run in one conversation, only the last counts.
            if first <= n, let next = outstanding.first, next.conversation == item.conversation,
                next.seq != Self.noEvent
            {
                continue
            }
            let seq = progress.outstanding == 0 ? progress.written : item.seq
            actions.append(.advance(conversation: item.conversation, seq: seq))
        }
        pump(into: &actions)
        return true
    }

    /// The oldest `count` of the unconfirmed skips have reached the device.
    package mutating func confirmSkips(_ count: Int, into actions: inout [Action]) {
        for conversation in skips.prefix(count) {
            conversations[conversation]?.outstanding -= 1
            guard let progress = conversations[conversation], progress.outstanding == 0 else { continue }
            actions.append(.advance(conversation: conversation, seq: progress.written))
        }
        skips = Array(skips.dropFirst(count))
    }

    // MARK: Inside

    private mutating func accept(
        _ conversation: ConversationID, _ seq: UInt64, own: Bool, _ progress: inout Progress,
        into actions: inout [Action]
    ) -> Decision {
        progress.written = seq
        progress.head = max(progress.head, seq)
        defer {
            reachedOpening(&progress)
            checkCaughtUp(into: &actions)
        }
        if own {
            if progress.outstanding == 0 { actions.append(.advance(conversation: conversation, seq: seq)) }
            return .drop
        }
        if planted.contains(.cursorBeforeAck) { actions.append(.advance(conversation: conversation, seq: seq)) }
        progress.outstanding += 1
        outstanding.append((conversation, seq))
        lastNumber += 1
        return .write(n: lastNumber)
    }

    private mutating func enqueue(
        _ conversation: ConversationID, _ progress: inout Progress, into actions: inout [Action]
    ) {
        guard !progress.queued && !progress.reading else { return }
        if hasRoom && reads < Self.maxReads && backlog.isEmpty {
            startRead(conversation, &progress, into: &actions)
        } else {
            progress.queued = true
            backlog.append(conversation)
        }
    }

    private mutating func startRead(
        _ conversation: ConversationID, _ progress: inout Progress, into actions: inout [Action]
    ) {
        progress.reading = true
        reads += 1
        actions.append(
            .read(
                conversation: conversation, after: progress.written,
                limit: min(Self.readLimit, max(1, size - outstanding.count))))
    }

    private mutating func pump(into actions: inout [Action]) {
        while hasRoom, reads < Self.maxReads, let conversation = backlog.popFirst() {
            guard var progress = conversations[conversation] else { continue }
            progress.queued = false
            if progress.head > progress.written { startRead(conversation, &progress, into: &actions) }
            conversations[conversation] = progress
        }
    }

    private mutating func reachedOpening(_ progress: inout Progress) {
        guard progress.openingHead > 0, progress.written >= progress.openingHead else { return }
        progress.openingHead = 0
        opening -= 1
    }

    private mutating func checkCaughtUp(into actions: inout [Action]) {
        guard openingComplete, opening == 0, !caughtUp else { return }
        caughtUp = true
        actions.append(.caughtUp)
    }

    /// The highest known seq, or 0 if the device is up to date.
    package func head(of conversation: ConversationID) -> UInt64 { conversations[conversation]?.head ?? 0 }

    /// The last event that waited when the session opened, or 0 once that is written.
    package func openingHead(of conversation: ConversationID) -> UInt64 {
        conversations[conversation]?.openingHead ?? 0
    }

    /// The last event that was written or passed over. Nil for a conversation that is new to the session.
    package func written(of conversation: ConversationID) -> UInt64? { conversations[conversation]?.written }

    /// Whether the device has been sent this event, in this session or before.
    package func hasWritten(_ seq: UInt64, of conversation: ConversationID) -> Bool {
        conversations[conversation].map { $0.written >= seq } ?? openingComplete
    }

    /// For reports of failed tests.
    package var summary: String {
        let late = conversations.filter { $0.value.head > $0.value.written || $0.value.openingHead > 0 }
        let list = late.sorted { $0.key < $1.key }.map { "\($0.key): \($0.value)" }
        return "\(outstanding.count) outstanding, \(reads) reads, \(backlog.count) queued, \(opening) opening \(list)"
    }

    package func checkInvariants() -> [String] {
        var broken: [String] = []
        if outstanding.count > size { broken.append("window holds \(outstanding.count) of \(size)") }
        var count = outstanding.count { $0.seq == Self.noEvent } - skips.count
        for progress in conversations.values {
            count += progress.outstanding
            if progress.reading && progress.queued { broken.append("a conversation is both read and queued") }
        }
        if count != outstanding.count { broken.append("outstanding \(count) != \(outstanding.count)") }
        return broken
    }
}
