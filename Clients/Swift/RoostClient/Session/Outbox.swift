internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Sends not answered yet, in order. What a lost connection or a retryable refusal left open is written again with its
/// id, per target in order. What a node cannot read fails once, even if the node does not say which send it was.
struct Outbox: Sendable {
    private struct Entry {
        var send: OutgoingSend
        var inFlight = false
        /// No node could have it before it was last written to this connection.
        var wasUnsent: Bool = false
        var refusals = 0
        var deadline: UInt64
        var writtenAt: UInt64 = 0
    }

    static let withdrawn: RoostError = RoostError(.closed, "it was taken back before a node had it")

    private let timeout: UInt64
    private let maxSends: Int
    private let maxInFlight: Int
    private var entries: [Entry] = []
    private var inFlight = 0
    /// Targets that wait after a refusal: until the time, and until nothing of theirs is under way.
    private var holds: [String: UInt64] = [:]
    /// Until when slow mode takes no messages for a target. Changes go on.
    private(set) var slowed: [String: UInt64] = [:]
    /// Unknown before the first welcome.
    private var maxFrame = Int.max
    var clock = ClusterClock()
    private var suspects = Suspects()
    /// One of these has made a node close the connection, so only one send is in flight at a time.
    private var doubtful: Set<MessageID> = []

    init(_ options: SessionOptions) {
        timeout = options.sendTimeout
        maxSends = options.maxSends
        maxInFlight = options.maxInFlight
    }

    var count: Int { entries.count }
    /// Entries are in deadline order, because all have the same timeout.
    var nextTimeout: UInt64? { entries.first?.deadline }
    /// When the next waiting target may send again. Targets with a send in flight are woken by its answer.
    var nextRelease: UInt64? {
        holds.filter { !hasInFlight($0.key) }.merging(slowed, uniquingKeysWith: min).values.min()
    }

    /// When the sends in flight have reached the node, even at 64 kbit/s. Nil if there are none.
    var waitingSince: UInt64? {
        entries.first(where: \.inFlight).map { $0.writtenAt + UInt64(bytesInFlight / 8_192) * 1_000 }
    }

    private var bytesInFlight: Int {
        entries.lazy.filter(\.inFlight).prefix(inFlight).reduce(0) { $0 + $1.send.frame.readableBytes }
    }

    /// When a send fails for an error without an id.
    var nextBlame: UInt64? { suspects.due }

    /// Returns why it is not taken.
    mutating func add(_ send: OutgoingSend, now: UInt64) -> RoostError? {
        guard entries.count < maxSends else {
            return RoostError(.overloaded, "\(maxSends) sends are waiting already", retryable: true)
        }
        guard !entries.contains(where: { $0.send.id == send.id }) else {
            return RoostError(.idReused, "a send with this id is already waiting for its answer")
        }
        guard send.frame.readableBytes <= maxFrame else { return tooLarge }
        entries.append(Entry(send: send, deadline: now + timeout))
        return nil
    }

    private var tooLarge: RoostError {
        RoostError(.tooLarge, "a frame may have \(maxFrame) bytes: send less at once, or send a file")
    }

    mutating func connected(maxFrame: Int, into actions: inout [ConnectionMachine.Action]) {
        self.maxFrame = maxFrame
        for entry in entries where entry.send.frame.readableBytes > maxFrame {
            fail(entry.send.id, tooLarge, into: &actions)
        }
    }

    /// The connection was closed because of a frame. Returns whether it may have been a send.
    mutating func suspectOfClosing(_ error: RoostError, into actions: inout [ConnectionMachine.Action]) -> Bool {
        let ids = idsInFlight
        guard let first = ids.first else { return false }
        if ids.count == 1 { fail(first, error, into: &actions) } else { doubtful = Set(ids) }
        return true
    }

    private var idsInFlight: [MessageID] { entries.filter(\.inFlight).map(\.send.id) }

    private mutating func fail(_ id: MessageID, _ error: RoostError, into actions: inout [ConnectionMachine.Action]) {
        _ = remove(id)
        actions.append(.answer(id, .failure(error)))
    }

    mutating func disconnected() {
        suspects = Suspects()
        for index in entries.indices { (entries[index].inFlight, entries[index].wasUnsent) = (false, false) }
        for index in entries.indices where entries[index].send.context == .read(nil) {
            entries[index].send.context = .read(0)
        }
        inFlight = 0
        slowed = [:]
    }

    private func hasInFlight(_ target: String) -> Bool {
        entries.contains { $0.inFlight && $0.send.target == target }
    }

    /// Fails what is known to be refused, and writes what may be written.
    mutating func pump(now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        for (id, error) in suspects.blamed(now: now) { fail(id, error, into: &actions) }
        if !holds.isEmpty {
            holds = holds.filter { target, until in now < until || hasInFlight(target) }
        }
        if !slowed.isEmpty { slowed = slowed.filter { now < $0.value } }
        guard inFlight < entries.count else { return }
        let limit = doubtful.isEmpty ? maxInFlight : 1
        for index in entries.indices where !entries[index].inFlight && inFlight < limit {
            guard holds[entries[index].send.target] == nil, slowedUntil(entries[index].send) == nil else { continue }
            entries[index].inFlight = true
            entries[index].wasUnsent = entries[index].send.isUnsent
            entries[index].send.isUnsent = false
            inFlight += 1
            entries[index].writtenAt = now
            let waited: UInt64 = now + timeout - min(now + timeout, entries[index].deadline)
            actions.append(
                .write(entries[index].send.frame(after: waited, at: clock.time(now: now), maxBytes: maxFrame)))
        }
    }

    private func slowedUntil(_ send: OutgoingSend) -> UInt64? {
        slowed.isEmpty || send.isChange ? nil : slowed[send.target]
    }

    /// After a change of slow mode or of roles, a message that waits is worth another try.
    mutating func follow(_ event: Message, now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        guard !slowed.isEmpty, let change = event.change else { return }
        let hasRoles = if case .members(let members) = change.kind { !members.roles.isEmpty } else { false }
        guard hasRoles || change.update?.changed.contains(.slowSeconds) == true else { return }
        slowed[event.conversation.description] = nil
        pump(now: now, into: &actions)
    }

    private mutating func remove(_ id: MessageID) -> Entry? {
        guard let index = entries.firstIndex(where: { $0.send.id == id }) else { return nil }
        let entry = entries.remove(at: index)
        if entry.inFlight { inFlight -= 1 }
        suspects.answered(id)
        doubtful.remove(id)
        return entry
    }

    /// Returns the send, if it was pending.
    mutating func accepted(_ frame: AcceptedFrame, into actions: inout [ConnectionMachine.Action]) -> OutgoingSend? {
        guard let entry = remove(frame.id) else { return nil }
        actions.append(.answer(frame.id, .success(frame)))
        return entry.send
    }

    /// Returns the error if it names no pending send, or is that of slow mode.
    mutating func refused(
        _ error: ServerError, now: UInt64, random: inout any RandomNumberGenerator & Sendable,
        into actions: inout [ConnectionMachine.Action]
    ) -> RoostError? {
        let failure = RoostError(
            .init(rawValue: error.codeText), error.detail, retryable: error.retryable,
            retryAfterMilliseconds: error.retryAfterMilliseconds.map { Int($0) })
        if error.id == nil, !error.retryable, inFlight > 0 {
            suspects.add(failure, inFlight: idsInFlight, now: now)
            // It may have been for a signal, and then nobody else would hear of it.
            return failure
        }
        guard let id = error.id, let index = entries.firstIndex(where: { $0.send.id == id }) else { return failure }
        guard error.retryable else {
            fail(id, failure, into: &actions)
            return nil
        }
        if entries[index].inFlight { inFlight -= 1 }
        entries[index].inFlight = false
        entries[index].refusals += 1
        suspects.answered(id)
        let ceiling = UInt64(100) << UInt64(min(entries[index].refusals, 5))
        let delay = error.retryAfterMilliseconds.map { UInt64($0) } ?? UInt64.random(in: 50...ceiling, using: &random)
        let target = entries[index].send.target
        let isSlowMode = failure.code == .rateLimited && failure.detail.hasPrefix("slow mode")
        if isSlowMode {
            slowed[target] = now + delay
            // Only a message that the cluster does not know is slowed, and it takes none that was written behind that one.
            entries[index].send.isUnsent = true
            for later in entries.indices[index...]
            where entries[later].send.target == target && entries[later].wasUnsent {
                entries[later].send.isUnsent = true
            }
        }
        holds[target] = max(holds[target] ?? 0, isSlowMode ? now : now + delay)
        return isSlowMode ? failure : nil
    }

    mutating func expire(now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        while let first = entries.first, first.deadline <= now {
            fail(first.send.id, lateness(of: first.send, now: now), into: &actions)
        }
    }

    private func lateness(of send: OutgoingSend, now: UInt64) -> RoostError {
        guard let until = slowedUntil(send), until > now else {
            return RoostError(
                .timeout, "not answered in \(timeout) ms; sending again with the same id is safe", retryable: true)
        }
        return RoostError(
            .rateLimited, "slow mode outlasts sendTimeout: send it again later, with the same id", retryable: true,
            retryAfterMilliseconds: Int(clamping: until - now))
    }

    mutating func withdraw(_ id: MessageID, into actions: inout [ConnectionMachine.Action]) {
        guard let index = entries.firstIndex(where: { $0.send.id == id && $0.send.isUnsent }) else { return }
        let target: String = entries[index].send.target
        // The later ones go too, so that a message that is edited and submitted again keeps its place.
        for send in entries[index...].map(\.send) where send.target == target && send.isUnsent {
            fail(send.id, Self.withdrawn, into: &actions)
        }
    }

    mutating func restored(into actions: inout [ConnectionMachine.Action]) {
        var failures: [(id: MessageID, error: RoostError)] = []
        for index in entries.indices {
            do { entries[index].send = try entries[index].send.withoutSeqs() } catch {
                failures.append((entries[index].send.id, error))
            }
        }
        for (id, error) in failures { fail(id, error, into: &actions) }
    }

    mutating func failAll(_ error: RoostError, into actions: inout [ConnectionMachine.Action]) {
        for entry in entries { actions.append(.answer(entry.send.id, .failure(error))) }
        entries = []
        inFlight = 0
        holds = [:]
    }
}
