import DequeModule
import RoostChat
import RoostModel

/// What waits for a proof of leadership.
enum PendingRead: Sendable {
    case call(ReadCall, from: NodeID)
    /// A proposal that the applied state would refuse.
    case refusal(Proposal, ProposalOrigin)
    case changes(ChangeDesk.Target, [ChangeDesk.Job])
    /// Only the proof is wanted, or the word that it has failed.
    case proof(@Sendable (_ isProven: Bool) -> Void)
    case open(OpenRequest, from: NodeID)
}

/// Reads that wait for a proof of leadership, then for the state to be as new.
struct ProofQueue: Sendable {
    private var reads: [UInt64: PendingRead] = [:]
    private var nextID: UInt64 = 1
    private var proven: Deque<(index: UInt64, id: UInt64)> = []

    var isEmpty: Bool { reads.isEmpty }
    /// The entry that the first proven read waits for.
    var awaitedIndex: UInt64? { proven.first?.index }

    /// Returns the id under which to ask for the proof.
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

    /// In the order in which they came.
    mutating func takeAll() -> [PendingRead] { reads.keys.sorted().compactMap { take($0) } }
}
