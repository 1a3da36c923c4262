import DequeModule
import RoostChat
import RoostModel

/// Work that a leader may do only after a *proof of leadership*, which is the confirmation by a majority that it still
/// leads. Without that, a replaced leader could return outdated results.
enum PendingRead: Sendable {
    case call(ReadCall, from: NodeID)
    /// A proposal that the applied state would refuse. The refusal is sent only after the proof.
    case refusal(Proposal, ProposalOrigin)
    case changes(ChangeDesk.Target, [ChangeDesk.Job])
    /// A callback that only wants to know whether the proof has succeeded.
    case proof(@Sendable (_ isProven: Bool) -> Void)
    case open(OpenRequest, from: NodeID)
}

/// Holds reads until their proof of leadership arrives, and then until the state has applied every entry that was
/// committed at the time of the proof.
struct ProofQueue: Sendable {
    private var reads: [UInt64: PendingRead] = [:]
    private var nextID: UInt64 = 1
    private var proven: Deque<(index: UInt64, id: UInt64)> = []

    var isEmpty: Bool { reads.isEmpty }
    /// The index of the log entry that the first proven read waits for.
    var awaitedIndex: UInt64? { proven.first?.index }

    /// Adds a read. Returns the id under which the caller must ask Raft for the proof.
    mutating func add(_ read: PendingRead) -> UInt64 {
        defer { nextID += 1 }
        reads[nextID] = read
        return nextID
    }

    mutating func noteProof(_ id: UInt64, asOf index: UInt64) { proven.append((index, id)) }

    mutating func takeProven(applied index: UInt64) -> PendingRead? {
        while let first = proven.first, first.index <= index {
            proven.removeFirst()
            if let read = take(first.id) { return read }
        }
        return nil
    }

    mutating func take(_ id: UInt64) -> PendingRead? { reads.removeValue(forKey: id) }

    /// Removes and returns all reads, in the order in which they were added.
    mutating func takeAll() -> [PendingRead] { reads.keys.sorted().compactMap { take($0) } }
}
