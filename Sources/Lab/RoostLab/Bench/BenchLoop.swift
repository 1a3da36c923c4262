internal import Dispatch
internal import Histogram
internal import NIOCore

/// WebSocket messages between clients and nodes.
struct BenchFrames: Equatable, Sendable {
    var toClients: UInt64 = 0
    var fromClients: UInt64 = 0
    /// Changes of messages that were accepted.
    var changes: UInt64 = 0

    static func + (a: BenchFrames, b: BenchFrames) -> BenchFrames {
        BenchFrames(
            toClients: a.toClients + b.toClients, fromClients: a.fromClients + b.fromClients,
            changes: a.changes + b.changes)
    }
}

/// The connections of one event loop, and what they measured. Entered only on that loop.
final class BenchLoop: @unchecked Sendable {
    static let maxDialsAtOnce = 64
    static let tickMilliseconds: Int64 = 2
    static let ackMilliseconds: UInt64 = 10

    let eventLoop: any EventLoop
    let settings: BenchSettings
    var connections: [BenchConnection] = []
    /// The connections that change messages, which need ticks.
    private var chatting: [BenchConnection] = []
    var progress = BenchProgress()
    private(set) var deliveryLatency = Histogram<UInt64>(numberOfSignificantValueDigits: .three)
    private(set) var acceptLatency = Histogram<UInt64>(numberOfSignificantValueDigits: .three)
    /// The phases of a storm, in order.
    private(set) var phases: [BenchPhase] = []
    /// Counted between the two times of the measurement.
    private(set) var measuredDelivered: UInt64 = 0
    private(set) var measuredAccepted: UInt64 = 0
    private(set) var measuredFrames = BenchFrames()
    private(set) var isSending = false
    private(set) var isOver = false
    private(set) var sendingSince: UInt64 = 0
    private var measureFrom = UInt64.max
    private var measureUntil = UInt64.max
    private var waitingDials: [BenchConnection] = []
    private var dialling = 0
    private var ticker: RepeatedTask?

    init(eventLoop: any EventLoop, settings: BenchSettings) {
        self.eventLoop = eventLoop
        self.settings = settings
    }

    static var now: UInt64 { DispatchTime.now().uptimeNanoseconds }

    static func seconds(since start: UInt64) -> Double { Double(now - start) / 1e9 }

    /// Opens additional connections.
    func open(_ endpoints: [BenchPlan.Endpoint]) {
        let more = endpoints.map { BenchConnection(endpoint: $0, loop: self) }
        connections += more
        if settings.habits != .reading { chatting += more.filter { $0.member != nil } }
        progress.endpoints = connections.count
        for connection in more { requestDial(connection) }
        guard ticker == nil, !chatting.isEmpty else { return }
        ticker = eventLoop.scheduleRepeatedTask(
            initialDelay: .milliseconds(Self.tickMilliseconds), delay: .milliseconds(Self.tickMilliseconds)
        ) { [weak self] _ in self?.tick() }
    }

    /// Dials now, or when others are done.
    func requestDial(_ connection: BenchConnection) {
        guard !isOver else { return }
        if dialling < Self.maxDialsAtOnce {
            dialling += 1
            connection.dial()
        } else {
            waitingDials.append(connection)
        }
    }

    /// Breaks a connection, as a network would.
    func drop(_ index: Int) { if connections.indices.contains(index) { connections[index].drop() } }

    func dialEnded() {
        dialling -= 1
        if let next = waitingDials.popLast() { requestDial(next) }
    }

    private func tick() {
        let now = Self.now
        for connection in chatting { connection.writeHabits(now: now) }
    }

    func startSending(now: UInt64) {
        isSending = true
        sendingSince = now
        for connection in connections { connection.startSending(now: now) }
    }

    func stopSending() { isSending = false }

    func readAgain() { for connection in connections { connection.readAgain() } }

    func measure(from: UInt64, until: UInt64) {
        measureFrom = from
        measureUntil = until
    }

    func begin(phase name: String, at time: UInt64) { phases.append(BenchPhase(name: name, from: time)) }

    /// Where a message belongs, by when it was due.
    private func phase(of dueAt: UInt64) -> Int? { phases.lastIndex { $0.from <= dueAt } }

    func close() {
        isOver = true
        isSending = false
        ticker?.cancel()
        for connection in connections { connection.close() }
    }

    // MARK: Measuring

    private func isMeasured(_ time: UInt64) -> Bool { time >= measureFrom && time < measureUntil }

    func heard(frames: Int, now: UInt64) { if isMeasured(now) { measuredFrames.toClients += UInt64(frames) } }
    func wrote(frames: Int, now: UInt64) { if isMeasured(now) { measuredFrames.fromClients += UInt64(frames) } }
    func changed(now: UInt64) { if isMeasured(now) { measuredFrames.changes += 1 } }

    func delivered(dueAt: UInt64?, now: UInt64) {
        progress.delivered += 1
        if isMeasured(now) { measuredDelivered += 1 }
        guard let dueAt else { return }
        if isMeasured(dueAt) { _ = deliveryLatency.record((now &- dueAt) / 1_000) }
        if let phase = phase(of: dueAt) { _ = phases[phase].delivery.record((now &- dueAt) / 1_000) }
    }

    func broke(_ fault: String) {
        progress.unordered += 1
        if progress.faults.count < BenchProgress.maxFaults { progress.faults.append(fault) }
    }

    func accepted(dueAt: UInt64, now: UInt64, receivers: Int) {
        progress.accepted += 1
        progress.expected += UInt64(receivers)
        if isMeasured(now) { measuredAccepted += 1 }
        if isMeasured(dueAt) { _ = acceptLatency.record((now &- dueAt) / 1_000) }
        if let phase = phase(of: dueAt) { _ = phases[phase].accept.record((now &- dueAt) / 1_000) }
    }

    func snapshot() -> BenchProgress {
        var progress = progress
        progress.ready = connections.count { $0.caughtUp }
        progress.openSends = connections.reduce(0) { $0 + $1.openSends }
        return progress
    }
}
