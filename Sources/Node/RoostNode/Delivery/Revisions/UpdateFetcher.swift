internal import DequeModule
internal import OrderedCollections
import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Fetches updates for this node's sessions with `features=state`, whose clients get a new copy of each message or
/// conversation that has changed. The sessions of a conversation share one round of reads, and whatever changes during
/// a round is gathered for the next.
final class UpdateFetcher: NodeFeature {
    /// The pause after a round, in milliseconds. It grows by a millisecond for every two sessions, up to the maximum.
    private static let pause: ClosedRange<Int> = 40...500
    private static let retryMilliseconds: Int = 250
    /// The most first rounds that begin together. One event, such as a block, can outdate all conversations of a user,
    /// and beginning all their rounds at once would hold up the event loop.
    private static let maxBeginning: Int = 64

    let life: NodeLife
    private let leaders: LeaderCalls
    private let users: Users
    /// The sessions that wait for each conversation's next round. A session is identified by its slot, its number on
    /// this node.
    private var rounds = Rounds<ConversationID, OrderedSet<UInt32>>(nobody: [])
    /// The number of first rounds that are about to begin.
    private var beginning: Int = 0
    /// The conversations whose first rounds wait for a later turn. Each is here at most once, and is also in `rounds`.
    private var postponed = Deque<ConversationID>()
    private var isStopped: Bool = false

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
        users = parts.users
    }

    static func of(_ node: isolated Node) -> UpdateFetcher { node.features.updates }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }

    func stop() {
        rounds.removeAll()
        postponed.removeAll()
        isStopped = true
    }

    func add(_ slot: UInt32, to conversation: ConversationID) {
        guard !isStopped, rounds.join(conversation, { $0.append(slot) }) else { return }
        guard beginning < Self.maxBeginning else {
            if postponed.isEmpty { schedule(afterMilliseconds: 1) { $0.beginPostponed() } }
            return postponed.append(conversation)
        }
        beginning += 1
        schedule(after: 0) {
            $0.beginning -= 1
            $0.beginRound(conversation)
        }
    }

    private func beginPostponed() {
        let due = Array(postponed.prefix(Self.maxBeginning))
        postponed.removeFirst(due.count)
        for conversation in due { beginRound(conversation) }
        // The pause begins after the work. If the next step were already due, the loop would not look at its sockets.
        if !postponed.isEmpty { schedule(afterMilliseconds: 1) { $0.beginPostponed() } }
    }

    private func beginRound(_ conversation: ConversationID) {
        guard let slots = rounds.begin(conversation) else { return }
        fetch(conversation, for: Array(slots)[...], of: slots.count)
    }

    /// Fetches the updates for the sessions in `slots`, in one read after another, and then pauses before the next
    /// round.
    /// - Parameter total: the number of sessions in the whole round.
    private func fetch(_ conversation: ConversationID, for slots: ArraySlice<UInt32>, of total: Int) {
        guard !slots.isEmpty, !isStopped else {
            let pause = min(Self.pause.lowerBound + total / 2, Self.pause.upperBound)
            return schedule(afterMilliseconds: pause) { $0.beginRound(conversation) }
        }
        let asked: [(device: Device, request: UpdateRequest)] = slots.prefix(UpdatesRead.maxRequests).compactMap {
            slot in
            users.device(slot).flatMap { device in
                device.onCore { $0.updateRequest(for: conversation) }.map { (device, $0) }
            }
        }
        let rest = slots.dropFirst(UpdatesRead.maxRequests)
        guard !asked.isEmpty else { return fetch(conversation, for: rest, of: total) }
        let devices = asked.map(\.device)
        let done = callback { (fetcher, found: (updates: Updates, blockers: Set<UserID>)?) in
            guard let found else {
                for device in devices { device.onCore { $0.updatesFailed(conversation) } }
                return fetcher.schedule(afterMilliseconds: Self.retryMilliseconds) {
                    $0.fetch(conversation, for: rest, of: total)
                }
            }
            Self.hand(found.updates, of: conversation, to: devices, blockers: found.blockers)
            fetcher.fetch(conversation, for: rest, of: total)
        }
        let received = callback { (fetcher, result: Result<Updates, Rejection>) in
            guard case .success(let updates) = result else { return done(nil) }
            let mentioned: [UserID] = zip(devices, updates.items).compactMap { device, item in
                item.hasMentions ? device.user.id : nil
            }
            fetcher.findBlockers(among: mentioned) { done((updates, $0)) }
        }
        leaders.ask(UpdatesRead(of: conversation, asked.map(\.request)), received)
    }

    /// Finds which of the mentioned users have blocked somebody, because their counts of mentions may need correcting.
    /// Blocks are stored in the user's account, which the conversation's partition cannot see. A user whose partition
    /// does not respond counts as a blocker.
    private func findBlockers(among mentioned: [UserID], _ done: @escaping @Sendable (Set<UserID>) -> Void) {
        let reads: [(PartitionID, BlockersRead)] = Dictionary(grouping: mentioned) { context.partition(of: $0) }
            .sorted { $0.key < $1.key }.map { ($0.key, BlockersRead(among: $0.value)) }
        leaders.callEach(reads.map { ($0, .read($1.request)) }, .skipsLeaderless, deadline: now + 500_000_000) {
            outcomes in
            done(Set(zip(reads, outcomes).flatMap { (try? $0.1.result($1.answer).get()) ?? $0.1.users }))
        }
    }

    private static func hand(
        _ updates: Updates, of conversation: ConversationID, to devices: [Device], blockers: Set<UserID>
    ) {
        // Each copy is encoded once for all its receivers.
        let copies: [Device.EncodedUpdate] = updates.copies.map { ($0.seq, $0.tail) }
        for (device, item) in zip(devices, updates.items) {
            let needsDescription = item.hasLeft || blockers.contains(device.user.id)
            let frame: ConversationFrame? =
                needsDescription ? nil : updates.conversation(of: item).map { ConversationFrame($0, nil) }
            let own: [Device.EncodedUpdate] = item.copies.compactMap { copies.dropFirst(Int($0)).first }
            device.onCore {
                if needsDescription { $0.describe(conversation) }
                $0.write(own, frame, of: conversation)
            }
        }
        for device in devices.dropFirst(updates.items.count) { device.onCore { $0.updatesFailed(conversation) } }
    }
}
