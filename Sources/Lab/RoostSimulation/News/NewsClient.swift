import NIOCore
import RoostChat
import RoostCore
package import RoostModel
import RoostNode
import RoostProtocol

/// A minimal client that keeps a simulated device's `ShownFacts` (its conversations, profiles, account and team) up to
/// date. It loads everything after each `welcome` frame, its account after a `user` frame about its own user, and the
/// team after a `team` frame. A client that uses the overview loads only its account and the changes of its list, as far
/// as the overview has them.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
package final class NewsClient: @unchecked Sendable {
    private enum Subject: CaseIterable, Sendable { case conversations, account, team }

    /// The result of a load: frames that describe conversations, or a text that describes the account or the team.
    private typealias Loaded = (frames: [ByteBuffer], text: String?)

    package let device: SimulationDevice
    package private(set) var facts = ShownFacts()
    /// The conversations and seqs for which `notice` frames have come.
    package private(set) var notices: [ConversationID: Set<UInt64>] = [:]
    private let cluster: SimulationCluster
    /// For each subject that is being loaded, the number of the first attempt since the subject last changed. The entry
    /// is removed when that attempt or one of its retries succeeds.
    private var loading: [Subject: UInt64] = [:]
    private var loads: UInt64 = 0
    private let usesOverview: Bool
    private var awaitedOverview: (id: MessageID, number: UInt64)?
    /// The state of the list that `facts` has.
    private var listState: ListState?
    /// How many overviews have brought only the changes of the list.
    package private(set) var changeLists = 0

    /// Attaches the client to a device. The features that it asks for take effect with the device's next session.
    package init(_ device: SimulationDevice, in cluster: SimulationCluster, usesOverview: Bool = false) {
        self.device = device
        self.cluster = cluster
        self.usesOverview = usesOverview
        device.features += ["state", "notices"] + (usesOverview ? ["overview"] : [])
        device.onText = { [weak self] in self?.take($0) }
        device.overview = { [weak self] in self?.overviewWriter(at: $0) }
    }

    /// Returns what completes an overview at the device's node as the API does, and hands it to this client.
    private func overviewWriter(at node: NodeID) -> Overview.Writer {
        Overview.Writer { [weak self] _ in
            self?.listState
        } finish: { [weak self] reads, write in
            guard let self else { return }
            cluster.ask(node, { await $0.overview(from: reads) }) { [weak self] overview in
                if let self, let awaited = awaitedOverview, awaited.id == reads.id {
                    keep(overview, number: awaited.number)
                }
                write(ByteBuffer(staticString: #"{"op":"overview"}"#))
            }
        }
    }

    /// Asks the session for its overview after a round trip, or now and then too late for the node to wait for it.
    private func askForOverview() {
        loads += 1
        let id = MessageID(.version4(using: &cluster.executor.generator))
        awaitedOverview = (id, loads)
        let delay = cluster.executor.random(0...7) == 0 ? 1_500_000_000 : cluster.executor.random(0...50_000_000)
        cluster.executor.schedule(after: delay) { [weak self, weak session = device.session] in
            session?.say(ClientOverview(id: id, since: self?.listState.map { _ in "stored" }))
        }
    }

    private func keep(_ overview: Overview, number: UInt64) {
        if let account = overview.account {
            Self.keep(([], Self.text(of: account)), of: .account, number: number, in: &facts)
        } else {
            load(.account)
        }
        let shown = overview.list.value
        for row in shown.list.conversations { facts.take(ConversationFrame(row, shown.people).text) }
        let isComplete = overview.list.failure == nil && shown.list.places.count < Overview.pageSize
        // The state stays the same if a name may be out of date.
        let hasAll = isComplete && !shown.list.isWhole && shown.list.removed.isEmpty && shown.list.state != listState
        if hasAll { changeLists += 1 } else { load(.conversations) }
        listState = isComplete ? shown.list.state : nil
    }

    private func take(_ text: ByteBuffer) {
        facts.take(text)
        guard let frame = try? JSONBody(text) else { return }
        switch frame["op"] as String? {
        case "welcome" where usesOverview:
            askForOverview()
            load(.team)
        case "welcome": for subject in Subject.allCases { load(subject) }
        case "user": if (frame["user"] as JSONBody?)?["user_id"] == device.user { load(.account) }
        case "team": load(.team)
        case "notice":
            if let id: ConversationID = frame["conversation_id"] { notices[id, default: []].insert(frame["seq"] ?? 0) }
        default: break
        }
    }

    private func load(_ subject: Subject) {
        loading[subject] = loads + 1
        ask(for: subject, since: loads + 1)
    }

    /// Loads the subject from the session's node, and retries every two seconds until a load succeeds or the subject
    /// changes again. A result that arrives after a retry has begun is used too.
    private func ask(for subject: Subject, since first: UInt64) {
        loads += 1
        let number = loads
        cluster.executor.schedule(after: 2_000_000_000) { [weak self] in
            if self?.loading[subject] == first { self?.ask(for: subject, since: first) }
        }
        guard let node = device.home, cluster.running[node] != nil else { return }
        cluster.ask(node, reader(of: subject)) { [weak self] loaded in
            guard let self, let loaded else { return }
            if loading[subject] == first { loading[subject] = nil }
            Self.keep(loaded, of: subject, number: number, in: &facts)
        }
    }

    private static func keep(_ loaded: Loaded, of subject: Subject, number: UInt64, in facts: inout ShownFacts) {
        for frame in loaded.frames { facts.take(frame) }
        if let text = loaded.text { facts.keep(text, as: "the \(subject)", revision: number) }
    }

    private func reader(of subject: Subject) -> @Sendable (Node) async -> Loaded? {
        { [user = device.user, known = facts.conversations] node in
            switch subject {
            case .conversations: return await Self.describe(known, for: user, at: node).map { ($0, nil) }
            case .team: return try? await ([], "\(node.read(TeamRead()).get() as Any)")
            case .account:
                guard let account = try? await node.read(AccountRead(user)).get() else { return nil }
                return ([], Self.text(of: account))
            }
        }
    }

    private static func text(of account: AccountRecord) -> String {
        let shown: [Any] = [
            account.role, account.blocked, account.quiet, account.profile, account.hidesReceipts,
            account.hidesLastSeen, account.reachability, account.security.resetLink as Any,
        ]
        return "\(shown)"
    }

    /// Returns a frame for each conversation in the user's list or in `known`, or nil if a current description is not
    /// available for all of them.
    private static func describe(_ known: Set<ConversationID>, for user: UserID, at node: Node) async -> [ByteBuffer]? {
        let read = ConversationListRead(of: user, after: nil, limit: UInt32(ReadLimits.conversations))
        let listed = await node.gather(from: node.footprint(of: user)) { _ in read }
        guard listed.failure == nil else { return nil }
        var frames: [ByteBuffer] = []
        for id in known.union(listed.value.flatMap(\.answer).map(\.conversation)).sorted() {
            guard let frame = await node.describe(id, for: user), !frame.hasOldProfiles else { return nil }
            frames.append(frame.text)
        }
        return frames
    }

    /// Returns what a newly signed-in device would show, or nil if the device's node cannot load it.
    package func fresh() -> ShownFacts? {
        guard let node = device.home.flatMap({ cluster.running[$0]?.node }) else { return nil }
        var fresh = ShownFacts()
        for subject in Subject.allCases {
            let read = reader(of: subject)
            guard let loaded = cluster.await({ await read(node) }) ?? nil else { return nil }
            Self.keep(loaded, of: subject, number: 0, in: &fresh)
        }
        return fresh
    }
}
