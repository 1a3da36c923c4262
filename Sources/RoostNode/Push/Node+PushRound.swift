import NIOCore
import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel

/// What a node has found out so far about some conversations that are due.
struct PushRound: Sendable {
    enum Step { case recipients, proofs, tails }

    var step = Step.recipients
    /// Answers that this step still waits for.
    var missing = 0
    var candidates: OrderedDictionary<ConversationID, [UserID]> = [:]
    var recipients: [UserID: PushRecipient] = [:]
    /// Users whose leader did not answer.
    var unknown: Set<UserID> = []
    var activeDevices: [UserID: [DeviceID]] = [:]
    /// Partitions that this node has proved to lead.
    var proven: Set<PartitionID> = []
    var key = ByteBuffer()
    var tails: [ConversationID: (tail: PushRules.Tail, floor: UInt64)] = [:]
}

/// A round asks who has subscribed, proves leadership, reads the newest messages, and lets `PushRules` decide. It covers
/// all partitions led here, so that each question is asked once for many conversations. Whatever it can't find out is
/// left for a later round.
extension Node {
    private static let conversationsARound = 128
    private static let candidatesARound = 2_048
    private static let recipientsARead = 64

    func beginPushRound() {
        guard push.round == nil, push.sender != nil, phase == .serving else { return }
        var round = PushRound()
        var room = Self.candidatesARound
        if let (id, last) = push.unfinished.elements.first {
            push.unfinished[id] = nil
            room -= addCandidates(in: id, after: last, to: &round)
        }
        while round.candidates.count < Self.conversationsARound, room > 0, let id = push.schedule.next() {
            if push.unfinished[id] == nil, round.candidates[id] == nil {
                room -= addCandidates(in: id, after: nil, to: &round)
            } else {
                schedulePush(id, after: PushRules.delay)
            }
        }
        guard !round.candidates.isEmpty else { return }
        push.round = round
        take(.recipients) { askForRecipients(round) }
    }

    /// Returns the room that they take.
    private func addCandidates(in id: ConversationID, after user: UserID?, to round: inout PushRound) -> Int {
        guard let partition = ledPartition(of: id) else { return 1 }
        let (users, last) = partition.onCore {
            $0.state.pushCandidates(in: id, after: user, limit: StateLimits.largeConversation)
        }
        push.unfinished[id] = last
        if !users.isEmpty { round.candidates[id] = users }
        return 1 + users.count
    }

    private func ledPartition(of conversation: ConversationID) -> Partition? {
        let partition = partitions[PartitionID(of: conversation.uuid, count: partitionCount)]
        return partition?.onCore { $0.isLeader } == true ? partition : nil
    }

    // MARK: Steps

    private func take(_ step: PushRound.Step, _ questions: () -> Void) {
        push.round?.step = step
        // Asking counts as one answer, so the step can't end before all is asked.
        push.round?.missing = 1
        questions()
        roundAnswered { _ in }
    }

    private func roundAnswered(_ note: (inout PushRound) -> Void) {
        guard !isStopped, var round = push.round.take() else { return }
        note(&round)
        round.missing -= 1
        push.round = round
        guard round.missing == 0 else { return }
        switch round.step {
        case .recipients: take(.proofs) { askForProofsAndActivity() }
        case .proofs: take(.tails) { readTails(round) }
        case .tails: finish(round)
        }
    }

    private func askInRound<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID, at node: NodeID? = nil, milliseconds: UInt64 = 2_000,
        _ note: @escaping @Sendable (inout PushRound, Result<Read.Answer, Rejection>) -> Void
    ) {
        push.round?.missing += 1
        ask(read, of: partition, at: node, deadline: context.clock.now() + milliseconds * 1_000_000) {
            [weak self] answer in
            self?.onCore { $0.roundAnswered { note(&$0, answer) } }
        }
    }

    private func askForRecipients(_ round: PushRound) {
        let users = Set(round.candidates.values.joined()).sorted()
        let groups = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: partitionCount) }
        for (partition, users) in groups.sorted(by: { $0.key < $1.key }) {
            // A partition that is down must not slow every round.
            guard let leader = leader(of: partition), isReachable(leader) else {
                push.round?.unknown.formUnion(users)
                continue
            }
            for chunk in users.chunks(of: Self.recipientsARead) {
                let read = PushRecipientsRead(among: chunk)
                askInRound(read, of: partition) { round, answer in
                    guard case .success(let found) = answer else { return round.unknown.formUnion(read.users) }
                    for recipient in found { round.recipients[recipient.user] = recipient }
                }
            }
        }
    }

    private func askForProofsAndActivity() {
        guard let round = push.round else { return }
        for (id, users) in round.candidates where users.contains(where: round.unknown.contains) {
            schedulePush(id, after: PushRules.delay)
        }
        let subscribed = round.candidates.filter { $0.value.contains { round.recipients[$0] != nil } }
        push.round?.candidates = subscribed
        guard !subscribed.isEmpty else { return }
        // A leader that was replaced without knowing it would push what its successor pushes too.
        for partition in Set(subscribed.keys.map { PartitionID(of: $0.uuid, count: partitionCount) }).sorted() {
            askInRound(PushSetupRead(), of: partition, at: me) { round, answer in
                guard case .success(let setup?) = answer else { return }
                round.proven.insert(partition)
                round.key = setup.key
            }
        }
        let read = ActiveDevicesRead(of: round.recipients.keys.sorted())
        for node in peers.keys.sorted() where isReachable(node) {
            askInRound(read, of: 0, at: node, milliseconds: 500) { round, answer in
                for (user, devices) in zip(read.users, (try? answer.get()) ?? []) {
                    round.activeDevices[user, default: []] += devices
                }
            }
        }
    }

    private func readTails(_ round: PushRound) {
        for id in round.candidates.keys {
            guard let partition = ledPartition(of: id), round.proven.contains(partition.id) else { continue }
            let floor =
                partition.onCore { $0.pushRules(in: id, round) }.filter { mayPush($0) }.map(\.floor).min() ?? .max
            push.round?.missing += 1
            partition.onCore {
                $0.readTail(of: id, after: floor) { [weak self] tail in
                    self?.onCore { $0.roundAnswered { round in round.tails[id] = tail.map { ($0, floor) } } }
                }
            }
        }
    }

    /// If not, the conversation is scheduled for when it may.
    private func mayPush(_ rules: PushRules) -> Bool {
        let target = rules.mark.target
        guard let time = push.window.blockedUntil(target, token: rules.subscription.token, now: context.clock.now())
        else { return true }
        push.schedule.add(target.conversation, at: time)
        return false
    }

    // MARK: Deciding

    private func finish(_ round: PushRound) {
        push.round = nil
        let pushes = round.candidates.keys.flatMap { decide($0, round) }
        if !pushes.isEmpty { send(pushes, key: round.key) }
        schedule(after: 0) { $0.beginPushRound() }
    }

    private func decide(_ id: ConversationID, _ round: PushRound) -> [Push] {
        guard let partition = ledPartition(of: id) else { return [] }
        guard let (tail, floor) = round.tails[id], let about = partition.onCore({ $0.state.conversation(id) }) else {
            schedulePush(id, after: PushRules.delay)
            return []
        }
        let now = clusterTime
        var pushes: [Push] = []
        // A device below the floor was held up when the tail was read, and is scheduled already.
        for rules in partition.onCore({ $0.pushRules(in: id, round) }) where rules.floor >= floor && mayPush(rules) {
            switch rules.decide(tail, now: now) {
            case .nothing: break
            case .wait(let delay): schedulePush(id, after: delay)
            case .skip(let mark):
                begin(mark, of: tail)
                commit(mark)
            case .push(let notice, let mark):
                begin(mark, of: tail)
                pushes.append(
                    Push(notice, in: .init(type: about.type, name: about.name), to: rules.subscription, mark: mark))
            }
        }
        return pushes
    }

    private func begin(_ mark: PushMark, of tail: PushRules.Tail) {
        push.window.begin(mark.target)
        // An old notification is cleared while a newer message still waits.
        if mark.settled < tail.head { schedulePush(mark.target.conversation, after: PushRules.delay) }
    }
}
