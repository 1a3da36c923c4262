import DequeModule
import NIOCore
internal import RoostChat
internal import RoostCore

/// A request that is routed to the leader of its partition.
enum CallKind: Sendable {
    case propose(Command)
    indirect case read(ReadRequest)
}

enum CallOutcome: Sendable {
    case applied(CommandResult)
    case read(ReadAnswer)
    /// No answer within the timeout. The outcome is unknown.
    case unavailable

    var result: CommandResult { if case .applied(let result) = self { result } else { .rejected(.unavailable) } }
    var answer: ReadAnswer { if case .read(let answer) = self { answer } else { .failure(.unavailable) } }
}

/// Proposals and reads of this node that are not answered yet. Sent again, in their order, when a leader is lost or
/// does not answer; each ends within the time-out.
struct CallTable {
    struct Call {
        enum Body: Sendable {
            case propose(ByteBuffer)
            indirect case read(ReadRequest)
        }
        var partition: PartitionID
        var body: Body
        /// Whether it carries a `CallIdentity`.
        var isIdentified = false
        /// The node to ask, if not the leader.
        var target: NodeID?
        /// The witness that a read named when it was first sent, until a claim is checked with it.
        var witness: Witnesses.Witness?
        var patience = Patience.waits
        /// On the node's clock.
        var deadline: UInt64
        /// When it was last sent; nil while it waits for a leader to be known.
        var sentAt: UInt64?
        /// The node and epoch that it was last sent to.
        var server: Server?
        /// It was sent to more than one leader, so a refusal by one is not final.
        var isScattered = false
        /// How often it was refused as out of order.
        var disorders = 0
        /// Updates the command before it is resent after such a refusal.
        var remade: (@Sendable (Command) -> Command?)?
        var completion: @Sendable (CallOutcome) -> Void
    }

    struct Server: Sendable, Equatable {
        var node: NodeID
        var epoch: Epoch
    }

    private(set) var calls: [UInt64: Call] = [:]
    /// Those with an identity, by partition; ascending.
    private var identified: [PartitionID: Deque<UInt64>] = [:]
    private(set) var next: UInt64

    /// Ids include the epoch, because a leader may still answer a call from before a restart.
    init(epoch: Epoch) { next = CallTable.firstID(epoch: epoch) }

    static func firstID(epoch: Epoch) -> UInt64 { epoch << 32 | 1 }

    var count: Int { calls.count }

    mutating func add(_ call: Call) -> UInt64 {
        defer { next += 1 }
        calls[next] = call
        if call.isIdentified { identified[call.partition, default: []].append(next) }
        return next
    }

    /// The partition's oldest unanswered call with an identity, or the next id if there is none.
    func oldest(of partition: PartitionID) -> UInt64 { identified[partition]?.first ?? next }

    subscript(id: UInt64) -> Call? { calls[id] }

    mutating func remove(_ id: UInt64) -> Call? {
        guard let call = calls.removeValue(forKey: id) else { return nil }
        if call.isIdentified, let place = identified[call.partition]?.firstIndex(of: id) {
            identified[call.partition]?.remove(at: place)
        }
        return call
    }

    mutating func sent(_ id: UInt64, at now: UInt64, to server: Server) {
        guard let place = calls.index(forKey: id) else { return }
        calls.values[place].sentAt = now
        let former = exchange(&calls.values[place].server, with: server)
        if let former, former != server { calls.values[place].isScattered = true }
    }
    mutating func unsent(_ id: UInt64) { calls[id]?.sentAt = nil }
    mutating func named(_ witness: Witnesses.Witness, for id: UInt64) { calls[id]?.witness = witness }
    mutating func takeWitness(of id: UInt64) -> Witnesses.Witness? { calls[id]?.witness.take() }

    /// Prepares a call that was refused as out of order for resending. Nil after too many attempts.
    mutating func outOfOrder(_ id: UInt64) -> Call? {
        guard var call = calls[id], call.disorders < Self.maxDisorders else { return nil }
        call.disorders += 1
        call.sentAt = nil
        if case .propose(var former) = call.body, let remade = call.remade,
            var proposed = try? ProposedCommand(decoding: &former), let command = remade(proposed.command)
        {
            proposed.command = command
            call.body = .propose(proposed.encoded)
        }
        calls[id] = call
        return call
    }

    /// The whole pipeline is resent each time, so a few rounds restore the order if that is still possible.
    private static let maxDisorders = 10

    /// The partition's calls, oldest first.
    func ids(of partition: PartitionID) -> [UInt64] {
        calls.compactMap { $0.value.partition == partition ? $0.key : nil }.sorted()
    }

    /// Calls past their deadline or their patience, oldest first.
    func expired(at now: UInt64, isLeaderless: (PartitionID) -> Bool = { _ in false }) -> [UInt64] {
        calls.compactMap { id, call in
            call.deadline <= now || call.patience == .skipsLeaderless && isLeaderless(call.partition) ? id : nil
        }.sorted()
    }

    /// Partitions with a call that was sent before `before`, or never was.
    func waiting(since before: UInt64) -> [PartitionID] {
        var found: Set<PartitionID> = []
        for call in calls.values where call.sentAt ?? 0 <= before { found.insert(call.partition) }
        return found.sorted()
    }
}
