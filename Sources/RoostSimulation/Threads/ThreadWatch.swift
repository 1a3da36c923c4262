import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// The workload's users reply in threads, change their messages there, follow, unfollow and mark threads, and look at all
/// of that during the faults.
///
/// Unchecked: touched by the simulation's one thread only.
final class ThreadWatch: WorkloadWatch, @unchecked Sendable {
    private typealias Place = ChangeWatch.Place
    private typealias Key = ThreadModel.Key

    /// A message that this checker has sent.
    private struct Post {
        var device: SimulationDevice
        var sent: SimulationDevice.Sent
        var seq: UInt64
        var root: Place
    }

    static let rules: [PlantedRule] = [
        PlantedRule(
            "reply-marks-main-line", .replyMarksMainLine, .mixed, "a reply does not move the main line's mark",
            seconds: 3),
        PlantedRule("deleted-reply-counts", .deletedReplyCounts, .mixed, "a deleted reply does not count", seconds: 3),
        PlantedRule(
            "unfollow-forgotten", .unfollowForgotten, .mixed, "a root's sender who has unfollowed stays out", seconds: 3
        ),
    ]

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var model: ThreadModel = ThreadModel()
    private var roots: [Place] = []
    private var posts: [Post] = []
    /// A list that is kept up to date with `since`, and so must notice every change of `thread_unread`.
    private var list: HeldList?
    /// The views that have been judged after the faults, each under `ThreadFollow.allThreads`.
    private var finished: Set<Key> = []

    private var now: UInt64 { cluster.executor.now }

    init(_ workload: Workload, seed: UInt64) {
        // Its ids must differ from those of the other watches.
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x7472))
    }

    func begin() {
        list = pick(workload.regulars).map { HeldList(of: $0) }
        for device in workload.devices {
            device.onAnswered.append { [weak self] in self?.answered($1, $2, at: $0) }
            // The plain marks of a session without a feature that came with threads would read them too.
            device.features.append("calls")
            device.disconnect()
        }
    }

    func act() {
        for _ in 0..<3 {
            guard let device = pick(workload.devices), device.outbox.count < 60 else { continue }
            switch roots.isEmpty ? 0 : random(0...19) {
            case 0, 1: startThread(by: device)
            case 2...8: reply(by: device)
            case 9...12: changePost()
            case 13, 14: mark(by: device)
            case 15, 16: follow()
            case 17: compareList()
            default: if let root = recentRoot(of: device.user) { look(at: root, as: device.user) }
            }
        }
    }

    func heal() {}

    // MARK: Writing

    /// Either sends a root with mentions, or replies to a message that the device has.
    private func startThread(by device: SimulationDevice) {
        guard let group = pick(workload.groups), let other = pick(workload.regulars) else { return }
        if random(0...2) == 0 { return send(nil, in: Place(conversation: group, seq: 0), by: device) }
        let id: ConversationID = random(0...3) > 0 ? group : ConversationID(direct: device.user, other)
        guard let message = pick((device.received[id] ?? []).suffix(5)) else { return }
        let root = Place(conversation: id, seq: message.details?.thread?.root ?? message.seq)
        if !roots.contains(root) { roots.append(root) }
        send(message.seq, in: root, by: device)
    }

    private func reply(by device: SimulationDevice) {
        guard let root = recentRoot(of: device.user) else { return }
        let post: Post? = random(0...2) == 0 ? pick(posts.suffix(20).filter { $0.root == root }) : nil
        send(post?.seq ?? root.seq, in: root, by: device)
    }

    /// - Parameter target: the root or a reply, or nil for a message of the main line.
    private func send(_ target: UInt64?, in root: Place, by device: SimulationDevice) {
        var details = MessageDetails()
        if target == nil || random(0...3) == 0, let user = pick(workload.regulars + [.everybody]) {
            details.mentions = [user]
        }
        let isAlsoInMain = random(0...4) == 0
        details.thread = target.map { ThreadReply(root: $0, isAlsoInMain: isAlsoInMain) }
        let id: MessageID = device.send(
            ClientSend(id: nil, conversation: root.conversation, content: text(), details: details))
        let reply: ThreadReply? = target.map { _ in ThreadReply(root: root.seq, isAlsoInMain: isAlsoInMain) }
        model.sent[id] = ThreadModel.Sent(reply: reply, mentions: details.mentions)
        guard reply != nil else { return }
        let isForAll = details.mentions.contains(.everybody) || !workload.groups.contains(root.conversation)
        let others: [UserID] = isForAll ? workload.regulars : details.mentions
        for user in [device.user] + others.filter({ $0 != device.user }) {
            model.following.begin(id, writing: true, to: key(user, root), at: now)
        }
    }

    /// Edits, deletes or reacts to a root or a reply.
    private func changePost() {
        guard let post = pick(posts.suffix(10)), let other = pick(workload.devices) else { return }
        let place = Place(conversation: post.root.conversation, seq: post.seq)
        let roll: Int = random(0...3)
        if roll == 0, workload.mayChange(other) {
            let emoji: [String] = random(0...2) > 0 ? ["👀"] : []
            workload.changes.made(other.change(place.conversation, place.seq, .react(emoji)))
        }
        guard roll > 0, workload.mayChange(post.device) else { return }
        workload.changes.begins(at: place, first: post.sent.send.content)
        let kind: ClientChange.Kind = roll == 1 ? .edit(type: "text", content: text()) : .delete
        let isNewMention =
            roll == 1 && place != post.root && model.sent[post.sent.id]?.mentions.contains(other.user) == false
        let id: MessageID = post.device.change(
            place.conversation, place.seq, kind, mentions: isNewMention ? [other.user] : nil)
        guard isNewMention else { return }
        model.sent[post.sent.id]?.mentions.append(other.user)
        model.following.begin(id, writing: true, to: key(other.user, post.root), at: now)
    }

    private func answered(_ id: MessageID, _ outcome: SimulationDevice.Outcome, at device: SimulationDevice) {
        switch outcome {
        case .accepted(let answer):
            model.following.accept(id, at: now)
            guard let details = model.sent[id], let sent = device.sent.last(where: { $0.id == id }) else { return }
            let root = Place(conversation: answer.conversation, seq: details.reply?.root ?? answer.seq)
            posts.append(Post(device: device, sent: sent, seq: answer.seq, root: root))
            if !roots.contains(root) { roots.append(root) }
        case .refused(let code, let isCertain):
            if isCertain { model.following.discard(id) }
            guard code == .unknownMessage, let root = model.sent[id]?.reply?.root,
                let conversation = device.sent.last(where: { $0.id == id })?.send.conversation
            else { return }
            model.refused.insert(Key(user: device.user, conversation: conversation, root: root))
        }
    }

    // MARK: Marking and following

    /// Sometimes it marks less than before, which changes nothing.
    private func mark(by device: SimulationDevice) {
        guard let root = recentRoot(of: device.user), let post = pick(posts.filter { $0.root == root }.suffix(3)) else {
            return
        }
        var key: Key = key(device.user, root)
        if random(0...4) == 0 {
            key.root = ThreadFollow.allThreads
            workload.changes.asks(device.user, toHaveRead: post.seq, in: root.conversation)
        }
        model.ask(for: key, toHaveRead: post.seq)
        device.session?.say(ClientRead(key, seq: post.seq))
    }

    /// Often it is the root's sender who unfollows, and somebody else replies at once.
    private func follow() {
        guard let anybody = pick(workload.regulars), let root = recentRoot(of: anybody) else { return }
        let shown: Message? = workload.devices.lazy.compactMap { $0.message(root.seq, in: root.conversation) }.first
        let author: UserID? = random(0...1) == 0 ? shown?.sender : nil
        let user: UserID = author ?? anybody
        let key: Key = key(user, root)
        let id = MessageID(.version4(using: &generator))
        let command = FollowThreadCommand(
            conversation: root.conversation, root: root.seq, user: user, isFollowing: author == nil && random(0...2) > 0
        )
        model.following.begin(id, writing: command.isFollowing, to: key, at: now)
        if command.isFollowing { model.askedToFollow.insert(key) } else { model.askedToUnfollow.insert(key) }
        ask {
            await $0.propose(Command(command))
        } then: { watch, result, _ in
            guard result == .done else { return }
            watch.model.following.accept(id, at: watch.now)
            if !command.isFollowing { watch.replyWithout(user, in: root) }
        }
    }

    private func replyWithout(_ user: UserID, in root: Place) {
        let others: [SimulationDevice] = workload.devices.filter {
            $0.user != user && isMember($0.user, of: root.conversation)
        }
        if let device = pick(others) { send(root.seq, in: root, by: device) }
        look(at: root, as: user)
    }

    // MARK: Looking

    private func look(at root: Place, as user: UserID) {
        ask(reads(of: root.conversation, for: user, opening: [root.seq], limit: 60).read) { $0.judge($1, since: $2) }
    }

    private func reads(of id: ConversationID, for user: UserID, opening roots: [UInt64], limit: UInt32)
        -> ThreadViewReads
    {
        ThreadViewReads(user: user, conversation: id, partition: cluster.partition(of: id), roots: roots, limit: limit)
    }

    private func judge(_ view: ThreadView, since time: UInt64) {
        let user: UserID = view.user
        let id: ConversationID = view.conversation
        cluster.note("\(user) looks at \(view.threads.count) threads of \(id)")
        var flaws: [String] = view.contradictions { model.askedMark(Key(user: user, conversation: id, root: $0)) }
        if workload.regulars.contains(user) {
            flaws += model.flaws(
                in: view, since: time, isDirect: !workload.groups.contains(id),
                askedMainMark: workload.changes.askedMark(of: user, in: id))
        }
        for flaw in flaws.prefix(3) { workload.history.broke(.threads, "\(id), \(user): \(flaw)") }
        for thread in view.threads {
            model.learn(that: Key(user: user, conversation: id, root: thread.seq), hasRead: thread.readSeq, at: now)
        }
    }

    private func compareList() {
        guard let list else { return }
        ask {
            await list.compared(at: $0)
        } then: { watch, result, _ in
            watch.list = result.updated
            for text in result.missed ?? [] { watch.workload.history.broke(.lists, "a list has \(text)") }
        }
    }

    /// Every member who never leaves looks at all threads. Marks have no answer, so those that are missing are sent again.
    func missing(of devices: [SimulationDevice]) -> [Breach] {
        var found: [Breach] = []
        for (id, places) in Dictionary(grouping: roots, by: \.conversation).sorted(by: { $0.key < $1.key }) {
            for user in workload.regulars where isMember(user, of: id) {
                let whole = Key(user: user, conversation: id, root: ThreadFollow.allThreads)
                guard !finished.contains(whole) else { continue }
                let reads: ThreadViewReads = reads(of: id, for: user, opening: places.suffix(4).map(\.seq), limit: .max)
                let beganAt: UInt64 = now
                guard let view = self.await(reads.read) else {
                    found.append(Breach(.available, "\(id), \(user): the threads cannot be read"))
                    continue
                }
                judge(view, since: beganAt)
                let owed: [Breach] = resendMarks(missingFrom: view, by: devices.first { $0.user == user })
                if owed.isEmpty { finished.insert(whole) }
                found += owed
            }
        }
        return found
    }

    private func resendMarks(missingFrom view: ThreadView, by device: SimulationDevice?) -> [Breach] {
        view.listed.compactMap { thread in
            let key = Key(user: view.user, conversation: view.conversation, root: thread.seq)
            let asked: UInt64 = model.askedMark(key)
            guard thread.readSeq < asked else { return nil }
            let isForAll = model.askedMarks[key] != asked
            let marked: Key =
                isForAll ? Key(user: key.user, conversation: key.conversation, root: ThreadFollow.allThreads) : key
            device?.session?.say(ClientRead(marked, seq: asked))
            return Breach(.threads, "\(key): the mark stays at \(thread.readSeq), below \(asked)")
        }
    }

    private func isMember(_ user: UserID, of id: ConversationID) -> Bool {
        workload.groups.contains(id) || workload.devices.contains { ConversationID(direct: user, $0.user) == id }
    }

    private func recentRoot(of user: UserID) -> Place? {
        pick(roots.suffix(20).filter { isMember(user, of: $0.conversation) }.suffix(4))
    }

    private func key(_ user: UserID, _ root: Place) -> Key {
        Key(user: user, conversation: root.conversation, root: root.seq)
    }
}

extension ClientRead {
    fileprivate init(_ key: ThreadModel.Key, seq: UInt64) {
        self.init(key.conversation, seq: seq)
        if key.root == ThreadFollow.allThreads { includesThreads = true } else { thread = key.root }
    }
}

extension Promise {
    /// Summaries, pages, counts and lists of threads agree with the history, and marks and following are as users asked.
    static let threads: Self = Self(rawValue: "threads")
}
