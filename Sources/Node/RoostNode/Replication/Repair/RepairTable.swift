internal import RoostChat
internal import RoostCore

/// Tracks damaged log rows and which node was asked for them.
struct RepairTable: Sendable {
    /// For all partitions together. Further rows are ignored until they are found again.
    static let maxHoles = 20_000
    /// Indices in one question.
    static let batch = 256
    /// How long an answer is waited for, in nanoseconds.
    static let patience: UInt64 = 1_000_000_000

    struct Hole: Sendable, Equatable {
        var foundAt: UInt64
        /// The partition's group cannot start without it.
        var isBlocking: Bool
        /// False for an intact row that only needs comparing.
        var isDamaged = true
    }

    private struct Question: Sendable {
        var node: NodeID
        var at: UInt64
        /// The node supplied some rows, so it is asked for the rest.
        var isAnswered = false
    }

    private var holes: [PartitionID: [UInt64: Hole]] = [:]
    private var questions: [PartitionID: Question] = [:]
    private(set) var count = 0

    /// Ascending.
    var partitions: [PartitionID] { holes.keys.sorted() }

    /// Returns true if the damage is newly recorded.
    mutating func note(_ damage: LogDamage, isBlocking: Bool = false, now: UInt64) -> Bool {
        if let known = holes[damage.partition]?[damage.index] {
            if isBlocking && !known.isBlocking { holes[damage.partition]?[damage.index]?.isBlocking = true }
            return false
        }
        guard count < Self.maxHoles else { return false }
        holes[damage.partition, default: [:]][damage.index] = Hole(foundAt: now, isBlocking: isBlocking)
        count += 1
        return true
    }

    /// Records an intact row that may be on an abandoned branch. Returns true if it is new.
    mutating func noteDoubtful(_ partition: PartitionID, _ index: UInt64, now: UInt64) -> Bool {
        guard holes[partition]?[index] == nil, count < Self.maxHoles else { return false }
        holes[partition, default: [:]][index] = Hole(foundAt: now, isBlocking: true, isDamaged: false)
        count += 1
        return true
    }

    func contains(_ partition: PartitionID, _ index: UInt64) -> Bool { holes[partition]?[index] != nil }

    func isDamaged(_ partition: PartitionID, _ index: UInt64) -> Bool { holes[partition]?[index]?.isDamaged ?? false }

    /// Forgets a repaired or truncated row. Returns true if it was tracked.
    @discardableResult
    mutating func remove(_ partition: PartitionID, _ index: UInt64) -> Bool {
        guard holes[partition]?.removeValue(forKey: index) != nil else { return false }
        count -= 1
        if holes[partition]?.isEmpty == true { holes[partition] = nil }
        return true
    }

    func indices(of partition: PartitionID) -> [UInt64] { holes[partition]?.keys.sorted() ?? [] }

    /// The first row without which the partition's group cannot start.
    func firstBlocking(of partition: PartitionID) -> UInt64? { holes[partition]?.filter(\.value.isBlocking).keys.min() }

    /// When the partition's oldest open damage was found, if there is any.
    func oldest(of partition: PartitionID) -> UInt64? { holes[partition]?.values.map(\.foundAt).min() }

    /// The next repair request and the node to send it to, round robin. Nil if nothing is due.
    mutating func nextQuestion(
        _ partition: PartitionID, candidates: [NodeID], now: UInt64
    ) -> (node: NodeID, indices: [UInt64])? {
        guard let own = holes[partition], !candidates.isEmpty else { return nil }
        let former = questions[partition]
        var next = former.flatMap { former in candidates.first { $0 > former.node } } ?? candidates[0]
        if let former, candidates.contains(former.node) {
            if !former.isAnswered && now < former.at + Self.patience { return nil }
            if former.isAnswered { next = former.node }
        }
        questions[partition] = Question(node: next, at: now)
        // Those the group waits for come first.
        let ordered = own.sorted { ($0.value.isBlocking ? 0 : 1, $0.key) < ($1.value.isBlocking ? 0 : 1, $1.key) }
        return (next, ordered.prefix(Self.batch).map(\.key).sorted())
    }

    /// The node supplied some rows, so ask it for the rest at once.
    mutating func answered(_ partition: PartitionID, by node: NodeID) {
        if questions[partition]?.node == node { questions[partition]?.isAnswered = true }
    }
}
