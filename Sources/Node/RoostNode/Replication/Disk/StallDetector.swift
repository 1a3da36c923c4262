/// Decides whether a disk is *stalled*, that is, hangs or is too slow for a leader, and when it has recovered. Time is
/// counted in the node's ticks of 100 ms, so a node whose process was paused does not blame its disk.
struct StallDetector: Sendable {
    /// How many writes and reads the storage has finished so far, and whether others are waiting for it.
    struct Progress: Sendable {
        var finishedWrites: UInt64 = 0
        var awaitsWrite: Bool = false
        var finishedReads: UInt64 = 0
        var awaitsRead: Bool = false
    }

    /// The stage of a probe, which tests the disk with a write and then a read.
    enum Probe: Sendable { case idle, writing, reading }

    /// A stall ends after this many ticks in which the disk was quick.
    private static let recovery: Int = 30
    /// The fewest ticks between two probes.
    private static let probeInterval: Int = 5

    /// How many ticks one transaction may take. A read may take a third longer, because it may have to wait for a
    /// thread.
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

    /// Creates a detector whose timeout is Raft's election timeout, but at least 600 ms.
    init(electionMilliseconds: Int) { timeout = max(6, electionMilliseconds / 100) }

    /// Records a tick, and returns true if the caller must start a probe. Probes run during a stall, to notice its end.
    /// They also run when reads do not finish, because a long read looks the same as one that hangs.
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
