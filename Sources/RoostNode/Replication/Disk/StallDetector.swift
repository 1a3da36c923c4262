/// Decides whether a disk hangs or is too slow to lead with, and when it has recovered. Time is counted in the node's
/// ticks of 100 ms, so a node that stood still does not blame its disk.
struct StallDetector: Sendable {
    /// What the storage has done so far, and what is waiting for it.
    struct Progress: Sendable {
        var finishedWrites: UInt64 = 0
        var awaitsWrite: Bool = false
        var finishedReads: UInt64 = 0
        var awaitsRead: Bool = false
    }

    /// A probe writes a row, and then reads it back.
    enum Probe: Sendable { case idle, writing, reading }

    /// A stall ends after this many ticks in which the disk was quick.
    private static let recovery: Int = 30
    /// The fewest ticks between two probes.
    private static let probeInterval: Int = 5

    /// The ticks that one transaction may take. A read has a third longer, because it may wait for a thread.
    private let timeout: Int
    private(set) var isStalled: Bool = false
    var probe: Probe = .idle {
        didSet { probeTicks = 0 }
    }
    private var last = Progress()
    /// The ticks for which writes have waited without any of them ending.
    private var writeTicks: Int = 0
    /// The ticks since the probe took its last step.
    private var probeTicks: Int = 0
    private var quickTicks: Int = 0

    /// Whether a write or a probe is late right now.
    var isWaiting: Bool { quickTicks == 0 }

    /// A disk has as long to answer as a leader has to be heard.
    init(electionMilliseconds: Int) { timeout = max(6, electionMilliseconds / 100) }

    /// Returns true if the caller must start a probe. That is so during a stall, to see it end, and when reads do not
    /// finish, because a long read looks the same as one that hangs.
    mutating func tick(_ progress: Progress) -> Bool {
        defer { last = progress }
        writeTicks = progress.awaitsWrite && progress.finishedWrites == last.finishedWrites ? writeTicks + 1 : 0
        probeTicks += 1
        let delay: Int = max(writeTicks, probe == .writing ? probeTicks : probe == .reading ? probeTicks * 3 / 4 : 0)
        quickTicks = 2 * delay < timeout ? quickTicks + 1 : 0
        isStalled = delay >= timeout || isStalled && quickTicks < Self.recovery

        let areReadsStuck = last.awaitsRead && progress.finishedReads == last.finishedReads
        guard probe == .idle, probeTicks >= Self.probeInterval, isStalled || areReadsStuck else { return false }
        probe = .writing
        return true
    }
}
