import NIOCore
import OrderedCollections
import RoostChat
internal import RoostCore
import RoostModel

/// Finds out what `PushRules` need to know about some conversations that are due: it asks who has subscribed, proves
/// leadership, and reads the newest messages. It covers all partitions led here, so that each question is asked once for
/// many conversations. Whatever it can't find out is left for a later round.
actor PushRound: CoreActor {
    /// Members who may be owed a push.
    typealias Candidates = OrderedDictionary<ConversationID, [UserID]>

    struct Finding: Sendable {
        var conversation: Push.Conversation
        var tail: PushRules.Tail
        /// One for each subscribed device.
        var rules: [PushRules]
    }

    private enum Step { case recipients, proofs, tails }

    private static let recipientsARead = 64

    nonisolated let context: NodeContext
    nonisolated var unownedExecutor: UnownedSerialExecutor { context.executor.asUnownedSerialExecutor() }
    private let node: Node
    /// Its owner, which ends the round by dropping it.
    private let notifier: PushNotifier

    private var step = Step.recipients
    /// Answers that this step still waits for.
    private var missing = 0
    private var candidates: Candidates
    private var recipients: [UserID: PushRecipient] = [:]
    /// Users whose leader did not answer.
    private var unknown: Set<UserID> = []
    private var activeDevices: [UserID: [DeviceID]] = [:]
    /// Partitions that this node has proved to lead.
    private var proven: Set<PartitionID> = []
    private var key = ByteBuffer()
    private var tails: [ConversationID: (tail: PushRules.Tail, floor: UInt64)] = [:]

    init(_ candidates: Candidates, for notifier: PushNotifier, at node: Node) {
        self.candidates = candidates
        self.notifier = notifier
        self.node = node
        context = node.context
    }

    func begin() { take(.recipients) { askForRecipients() } }

    private func take(_ next: Step, _ questions: () -> Void) {
        // Asking counts as one answer, so the step can't end before all is asked.
        (step, missing) = (next, 1)
        questions()
        answered()
    }

    private func answered() {
        missing -= 1
        guard missing == 0 else { return }
        switch step {
        case .recipients: take(.proofs) { askForProofsAndActivity() }
        case .proofs: take(.tails) { for id in candidates.keys { readTail(of: id) } }
        case .tails:
            let findings = candidates.keys.compactMap { finding(in: $0) }
            notifier.onCore { [key] in $0.endRound(with: findings, key: key) }
        }
    }

    private func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, at target: NodeID? = nil, milliseconds: UInt64 = 2_000,
        _ note: @escaping @Sendable (isolated PushRound, Result<Read.Answer, Rejection>) -> Void
    ) {
        missing += 1
        let deadline = context.clock.now() + milliseconds * 1_000_000
        node.onCore {
            _ = $0.leaders.ask(read, of: partition, at: target, deadline: deadline) { [weak self] answer in
                self?.onCore {
                    note($0, answer)
                    $0.answered()
                }
            }
        }
    }

    private func putOff(_ id: ConversationID) { notifier.onCore { $0.look(at: id, after: PushRules.delay) } }

    // MARK: Steps

    private func askForRecipients() {
        let (users, count) = (Set(candidates.values.joined()).sorted(), context.configuration.partitions)
        let groups = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: count) }
        for (partition, users) in groups.sorted(by: { $0.key < $1.key }) {
            // A partition that is down must not slow every round.
            guard
                node.onCore({ node in node.streams.leader(of: partition).map { node.links.isReachable($0) } ?? false })
            else {
                unknown.formUnion(users)
                continue
            }
            for chunk in users.chunks(of: Self.recipientsARead) {
                ask(PushRecipientsRead(among: chunk), of: partition) { round, answer in
                    guard case .success(let found) = answer else { return round.unknown.formUnion(chunk) }
                    for recipient in found { round.recipients[recipient.user] = recipient }
                }
            }
        }
    }

    private func askForProofsAndActivity() {
        for (id, users) in candidates where users.contains(where: unknown.contains) { putOff(id) }
        candidates = candidates.filter { $0.value.contains { recipients[$0] != nil } }
        guard !candidates.isEmpty else { return }
        // A leader that was replaced without knowing it would push what its successor pushes too.
        let count = context.configuration.partitions
        for partition in Set(candidates.keys.map { PartitionID(of: $0.uuid, count: count) }).sorted() {
            ask(PushSetupRead(), of: partition, at: context.id) { round, answer in
                guard case .success(let setup?) = answer else { return }
                round.proven.insert(partition)
                round.key = setup.key
            }
        }
        let read = ActiveDevicesRead(of: recipients.keys.sorted())
        for peer in node.onCore({ node in node.links.nodes.filter { node.links.isReachable($0) } }) {
            ask(read, of: 0, at: peer, milliseconds: 500) { round, answer in
                for (user, devices) in zip(read.users, (try? answer.get()) ?? []) {
                    round.activeDevices[user, default: []] += devices
                }
            }
        }
    }

    private func readTail(of id: ConversationID) {
        guard let partition = node.onCore({ $0.replicas.leading(id) }), proven.contains(partition.id) else { return }
        let open = rules(in: id, of: partition).filter { rules in notifier.onCore { $0.mayPush(rules) } }
        let floor = open.map(\.floor).min() ?? .max
        missing += 1
        partition.onCore {
            $0.perform($0.replicaView.pushTail(of: id, after: floor)) { [weak self] _, tail in
                self?.onCore {
                    if case .success(let tail)? = tail { $0.tails[id] = (tail, floor) }
                    $0.answered()
                }
            }
        }
    }

    private func finding(in id: ConversationID) -> Finding? {
        guard let partition = node.onCore({ $0.replicas.leading(id) }) else { return nil }
        guard let (tail, floor) = tails[id], let about = partition.onCore({ $0.state.conversation(id) }) else {
            putOff(id)
            return nil
        }
        // A device below the floor was held up when the tail was read, and is scheduled already.
        let rules = rules(in: id, of: partition).filter { $0.floor >= floor }
        return Finding(conversation: .init(type: about.type, name: about.name), tail: tail, rules: rules)
    }

    private func rules(in id: ConversationID, of partition: Partition) -> [PushRules] {
        let subscribed = candidates[id]?.compactMap { recipients[$0] } ?? []
        return partition.onCore { [activeDevices] in
            $0.state.pushRules(in: id, for: subscribed, activeDevices: activeDevices, pending: $0.cursors)
        }
    }
}

extension PushRound: @preconcurrency Enterable {
    // Safe: only code on the core executor enters it, which debug builds check.
    func enter<T: Sendable>(_ body: (isolated PushRound) -> T) -> T { body(self) }
}
