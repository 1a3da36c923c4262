import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks threads. During the faults, the workload (the run's ordinary simulated users) replies in threads, changes its
/// messages there, follows and unfollows threads, marks them as read, and reads all of that back.
///
/// A thread's *root* is the message that starts it. The *main line* is the conversation outside of its threads, and a
/// *mark* is the seq up to which a user has read.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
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
    /// One user's list of conversations. It is updated with only the changes since its last read, so those must include
    /// every change of the unread count of threads.
    private var list: HeldList?
    /// The users and conversations that have had their final check after the faults. The root of each key is
    /// `ThreadFollow.allThreads`.
    private var finished: Set<Key> = []

    private var now: UInt64 { cluster.executor.now }

    init(_ workload: Workload, seed: UInt64) {
        // The seed is altered so that this checker generates other ids than the other checkers do.
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x7472))
    }

    func begin() {
        list = pick(workload.regulars).map { HeldList(of: $0) }
        for device in workload.devices {
            device.onAnswered.append { [weak self] in self?.noteOutcome($1, $2, at: $0) }
            // The server assumes that a session knows threads if it names a feature that is as new as they are, such as
            // `calls`. Otherwise, a mark in the main line would mark all threads as read too.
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

    /// Either sends a new root with a mention, or replies to a message that the device has received.
    private func startThread(by device: SimulationDevice) {
        guard let group = pick(workload.groups), let other = pick(workload.regulars) else { return }
        if random(0...2) == 0 { return send(nil, in: Place(conversation: group, seq: 0), by: device) }
        let id = random(0...3) > 0 ? group : ConversationID(direct: device.user, other)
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

    /// Sends a message, and records in the model what should follow from it.
    /// - Parameter target: the seq of the root or reply that the message replies to, or nil for a message of the main
    ///   line.
    private func send(_ target: UInt64?, in root: Place, by device: SimulationDevice) {
        var details = MessageDetails()
        if target == nil || random(0...3) == 0, let user = pick(workload.regulars + [.everybody]) {
            details.mentions = [user]
        }
        let isAlsoInMain = random(0...4) == 0
        details.thread = target.map { ThreadReply(root: $0, isAlsoInMain: isAlsoInMain) }
        let id = device.send(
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
        let roll = random(0...3)
        if roll == 0, workload.mayChange(other) {
            let emoji: [String] = random(0...2) > 0 ? ["👀"] : []
            workload.changes.made(other.change(place.conversation, place.seq, .react(emoji)))
        }
        guard roll > 0, workload.mayChange(post.device) else { return }
        workload.changes.begins(at: place, first: post.sent.send.content)
        let kind: ClientChange.Kind = roll == 1 ? .edit(type: "text", content: text()) : .delete
        let isNewMention =
            roll == 1 && place != post.root && model.sent[post.sent.id]?.mentions.contains(other.user) == false
        let id = post.device.change(
            place.conversation, place.seq, kind, mentions: isNewMention ? [other.user] : nil)
        guard isNewMention else { return }
        model.sent[post.sent.id]?.mentions.append(other.user)
        model.following.begin(id, writing: true, to: key(other.user, post.root), at: now)
    }

    private func noteOutcome(_ id: MessageID, _ outcome: SimulationDevice.Outcome, at device: SimulationDevice) {
        switch outcome {
        case .accepted(let result):
            model.following.accept(id, at: now)
            guard let details = model.sent[id], let sent = device.sent.last(where: { $0.id == id }) else { return }
            let root = Place(conversation: result.conversation, seq: details.reply?.root ?? result.seq)
            posts.append(Post(device: device, sent: sent, seq: result.seq, root: root))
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

    /// Marks a thread, or all threads, as read up to a recent message. Sometimes the mark is lower than before, which
    /// must change nothing.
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

    /// Follows or unfollows a thread. Often the root's sender unfollows, and somebody else replies at once, which must
    /// not make the sender follow again.
    private func follow() {
        guard let anybody = pick(workload.regulars), let root = recentRoot(of: anybody) else { return }
        let shown: Message? = workload.devices.lazy.compactMap { $0.message(root.seq, in: root.conversation) }.first
        let author: UserID? = random(0...1) == 0 ? shown?.sender : nil
        let user = author ?? anybody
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
        let others = workload.devices.filter {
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
        let user = view.user
        let id = view.conversation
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

    /// Checks all threads a last time, for every member who never leaves. The server does not confirm marks, so marks
    /// that have not taken effect are sent again.
    func missing(of devices: [SimulationDevice]) -> [Breach] {
        var found: [Breach] = []
        for (id, places) in Dictionary(grouping: roots, by: \.conversation).sorted(by: { $0.key < $1.key }) {
            for user in workload.regulars where isMember(user, of: id) {
                let whole = Key(user: user, conversation: id, root: ThreadFollow.allThreads)
                guard !finished.contains(whole) else { continue }
                let reads: ThreadViewReads = reads(of: id, for: user, opening: places.suffix(4).map(\.seq), limit: .max)
                let beganAt = now
                guard let view = self.await(reads.read) else {
                    found.append(Breach(.available, "\(id), \(user): the threads cannot be read"))
                    continue
                }
                judge(view, since: beganAt)
                let owed = resendMarks(missingFrom: view, by: devices.first { $0.user == user })
                if owed.isEmpty { finished.insert(whole) }
                found += owed
            }
        }
        return found
    }

    private func resendMarks(missingFrom view: ThreadView, by device: SimulationDevice?) -> [Breach] {
        view.listed.compactMap { thread in
            let key = Key(user: view.user, conversation: view.conversation, root: thread.seq)
            let asked = model.askedMark(key)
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
    /// The summaries, pages, counts and lists of threads agree with the conversation's history. Users have read and
    /// follow exactly the threads that their actions imply.
    static let threads: Self = Self(rawValue: "threads")
}
