import NIOConcurrencyHelpers
import NIOCore
import RoostModel
import RoostProtocol

@testable import RoostChat
@testable import RoostCore
@testable import RoostNode

/// A node that answers from a script and a few dictionaries.
final class FakeNode: NodeService {
    struct State: Sendable {
        var accounts: [UserID: AccountRecord] = [:]
        var devices: [UserID: [DeviceRecord]] = [:]
        var pushSetup: PushSetup?
        var conversations: [ConversationID: ConversationSnapshot] = [:]
        /// Of each user those who may see their presence.
        var contacts: [UserID: Set<UserID>] = [:]
        var messages: [Message] = []
        var reports: [MessageReport] = []
        var keys: [SigningKey] = []
        var apiKeys: [APIKey] = []
        /// Known to partition 0 only, until asked for anew.
        var laterKeys: [SigningKey] = []
        var refreshes = 0
        /// Partition 0 does not answer.
        var keysUnknown = false
        var presence: [PresenceView] = []
        /// When the offline devices disconnected, as far as the node knows.
        var lastOnline: [DeviceID: Int64] = [:]
        var located: (partition: Int, location: MessageLocation)?
        var replicas: [NodeID: ReplicaStatus] = [:]
        /// Of other nodes, in JSON.
        var statuses: [NodeID: String] = [:]
        var statusesAsked = 0
        var wall: Int64 = 1_700_000_000_000_000
        var proposals: [Command] = []
        var reads: [ReadRequest] = []
        /// Of every user. Nil: all partitions.
        var footprint: PartitionSet?
        /// Replicas speak for the accounts where `onRead` refuses.
        var hasSurvivors = false
        var revoked: [UserID] = []
        var touches: [UserID] = []
        var drained = false
        var leaving: [NodeID] = []
        var removed: [NodeID] = []
        var ringRefusal: RingRefusal?
        /// Answers before anything else does.
        var onPropose: (@Sendable (Command) -> CommandResult?)?
        var onRead: (@Sendable (ReadRequest) -> ReadAnswer?)?
        var onReadAll: (@Sendable (PartitionID, ReadRequest) -> ReadAnswer?)?
        var onReadAt: (@Sendable (ReadRequest) async -> ReadAnswer)?
        var refusal: SessionRefusal?
        var view = FakeNode.view(.serving)
        var uuids: UInt64 = 0
    }

    let configuration: ClusterConfig
    let nodeID: NodeID = "node-1"
    let state = NIOLockedValueBox(State())
    /// Every admitted session.
    let sessions = EventQueue<FakeSession>()
    /// Waited for before a session is admitted.
    let gate = NIOLockedValueBox<EventLoopFuture<Void>?>(nil)

    init(partitions: Int = 4, configure: (inout ClusterConfig) -> Void = { _ in }) {
        var configuration = ClusterConfig(
            cluster: "test", replication: 1, partitions: partitions,
            nodes: [
                ClusterConfig.Node(
                    id: "node-1", host: "127.0.0.1", clientPort: 1, peerPort: 2, adminPort: 3, dataDirectory: "/none")
            ])
        configuration.security.scryptLogN = 4
        configuration.auth.registrationNeedsTeam = false
        configuration.limits.passwordMin = 1
        configure(&configuration)
        self.configuration = configuration
        state.withLockedValue {
            $0.keys = [Self.key("key-1", createdAt: 1_600_000_000_000_000)]
        }
    }

    static func key(_ id: String, createdAt: Int64, activeAt: Int64? = nil) -> SigningKey {
        SigningKey(
            id: id, secret: ByteBuffer(string: "secret of \(id), long enough for HS256"), createdAt: createdAt,
            activeAt: activeAt ?? createdAt)
    }

    static func view(_ phase: NodeView.Phase) -> NodeView {
        NodeView(
            cluster: "test", clusterID: UUID128(high: 1, low: 2), node: "node-1", phase: phase,
            waitingFor: phase == .serving ? nil : "the others",
            members: [
                NodeView.Member(
                    id: "node-1", status: .alive, epoch: 7, incarnation: 2, host: "127.0.0.1", clientPort: 1,
                    adminPort: 3)
            ],
            ringVersion: 1, replication: 1,
            partitions: [
                NodeView.PartitionView(
                    id: 0, leader: "node-1", term: 3,
                    replicas: [
                        NodeView.Replica(node: "node-1", isVoter: true, matchIndex: 9),
                        NodeView.Replica(node: "node-2", isVoter: false, matchIndex: 4),
                    ],
                    lastIndex: 9, commitIndex: 9, appliedIndex: 8, conversations: 2, accounts: 1, hibernating: false)
            ],
            links: [LinkInfo(node: "node-2", connected: true, bytesIn: 10, roundTripMicroseconds: 150)],
            presenceVersions: [PresenceDigest(node: "node-1", epoch: 7, version: 5)], onlineDevices: 1, localSessions: 1
        )
    }

    // MARK: NodeService

    func admit(_ send: SendCommand) async -> Result<SendCommand, Rejection> { .success(send) }

    func propose(_ command: Command) async -> CommandResult {
        state.withLockedValue { state in
            state.proposals.append(command)
            if let answer = state.onPropose?(command) { return answer }
            switch command {
            case .other(let command as CreateConversationCommand):
                let members =
                    [MemberSnapshot(user: command.creator, role: .owner, current: true)]
                    + command.members.map { MemberSnapshot(user: $0, role: .member, current: true) }
                let snapshot = ConversationSnapshot(
                    id: command.id, type: command.type, name: command.name, createdAt: state.wall, lastSeq: 0,
                    memberCount: UInt32(members.count),
                    members: members.sorted { $0.user < $1.user },
                    reading: ReadingState(readSeq: 0, unread: 0, mentions: 0, lastMessage: nil))
                state.conversations[command.id] = snapshot
                return .conversation(snapshot)
            case .other(is ChangeMembersCommand): return .done
            case .other(let setup as PushSetup):
                state.pushSetup = setup
                return .done
            default: return Self.decide(command, &state)
            }
        }
    }

    /// Accounts, devices and keys are decided as partitions do.
    private static func decide(_ command: Command, _ state: inout State) -> CommandResult {
        var snapshot = StateSnapshot()
        (snapshot.accounts, snapshot.devices) = (Array(state.accounts.values), state.devices.values.flatMap(\.self))
        snapshot.resident.restore([APIKeyList(keys: state.apiKeys)])
        snapshot.resident.restore(state.keys)
        var machine = PartitionState(partition: 0, limits: StateLimits(), restoring: snapshot)
        var output = ApplyOutput()
        machine.apply(
            index: 1, term: 1, StampedCommand(stamp: state.wall, command: command), known: NoMessages(), into: &output)
        state.accounts = Dictionary(uniqueKeysWithValues: machine.snapshot().accounts.map { ($0.user, $0) })
        state.devices = state.accounts.mapValues { machine.devices(of: $0.user) }
        state.keys = machine.signingKeys
        state.apiKeys = machine.apiKeys
        return output.results.first?.result ?? .done
    }

    private struct NoMessages: KnownMessages {
        func knownMessage(
            partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
        ) -> MessageRow? { nil }
    }

    func read(_ request: ReadRequest, of partition: PartitionID?) async -> ReadAnswer {
        state.withLockedValue { state in
            if let partition, let answer = state.onReadAll?(partition, request) { return answer }
            state.reads.append(request)
            if let answer = state.onRead?(request) { return answer }
            return answer(request, of: partition, state)
        }
    }

    func readHome<Read: HomeRead>(
        _ question: Read, _ patience: Patience
    ) async -> Result<HomeAnswer<Read.Answer>, Rejection> {
        let footprint = state.withLockedValue(\.footprint) ?? PartitionSet(count: configuration.partitions)
        return await read(question).map { HomeAnswer($0, footprint: footprint) }
    }

    func lastKnownAccount(of user: UserID) async -> AccountRecord? {
        state.withLockedValue { $0.hasSurvivors ? $0.accounts[user] : nil }
    }

    func read(
        among partitions: [PartitionID], _ patience: Patience, _ make: @Sendable (PartitionID) -> ReadRequest
    ) async -> [ReadAnswer] {
        partitions.map { partition in
            let request = make(partition)
            return state.withLockedValue { state in
                state.onReadAll?(partition, request) ?? answer(request, of: partition, state)
            }
        }
    }

    /// What stands in no partition by its id is in partition 0.
    private func answer(_ request: ReadRequest, of partition: PartitionID?, _ state: State) -> ReadAnswer {
        let isFirst = partition ?? 0 == 0
        switch request.read {
        case let read as AccountRead: return read.answer(state.accounts[read.user])
        case let read as IdentityLinkRead: return read.answer(nil)
        case let read as UnfitHeirsRead: return read.answer(UnfitHeirs())
        case let read as TeamRead: return read.answer(nil)
        case let read as APIKeysRead: return read.answer(state.apiKeys)
        case let read as AccountsRead:
            let mine = state.accounts.values.filter {
                PartitionID(of: $0.user.uuid, count: configuration.partitions) == partition
                    && (read.after == nil || $0.user > read.after ?? $0.user)
            }
            return read.answer(Array(mine.sorted { $0.user < $1.user }.prefix(Int(read.limit))))
        case let read as DeviceOriginsRead: return read.answer([])
        case let read as DeviceTokensRead: return read.answer([])
        case let read as DevicesRead: return read.answer(state.devices[read.user] ?? [])
        case let read as WelcomesRead:
            return read.answer(read.users.compactMap { state.accounts[$0].map { Welcome($0, of: read.guest) } })
        case let read as PeopleRead: return read.answer(read.users.compactMap { state.accounts[$0].map(Person.init) })
        case let read as FindPeopleRead:
            let found = state.accounts.values.filter {
                isFirst && $0.username.hasPrefix(read.beginning) && $0.isFound(by: read.viewer)
            }
            return read.answer(found.map(Person.init))
        case let read as FindAccountsRead:
            let found = state.accounts.values.filter { isFirst && $0.username.contains(read.beginning) }
            return read.answer(Array(found.sorted { $0.username < $1.username }.prefix(Int(read.limit))))
        case let read as LastSeenRead:
            return read.answer(
                read.users.compactMap { user in
                    state.accounts[user].map {
                        UserLastSeen(user: user, isHidden: $0.hidesLastSeen, devices: state.devices[user] ?? [])
                    }
                })
        case let read as ContactsRead:
            return read.answer(isFirst ? read.among.filter { state.contacts[$0]?.contains(read.user) == true } : [])
        case let read as ConversationRead:
            guard let found = state.conversations[read.conversation] else { return read.answer(nil) }
            let isMember = found.members.contains { $0.user == read.viewer && $0.current }
            return isMember ? read.answer(found) : .failure(.notMember)
        case let read as ConversationsRead:
            return read.answer(read.conversations.compactMap { state.conversations[$0] })
        case let read as ConversationListRead:
            let own = state.conversations.values.filter { isFirst && $0.members.contains { $0.user == read.user } }
            let places = own.map { ConversationPlace(activeAt: $0.createdAt, conversation: $0.id) }
                .filter { read.after == nil || read.after ?? $0 < $0 }
            return read.answer(Array(places.sorted().prefix(Int(read.limit))))
        case let read as ConversationPageRead:
            let places = read.list.result(answer(read.list.request, of: partition, state))
            return places.flatMap { read.answer(ListedConversations(places: $0)) }
        case let read as ListChangesRead:
            let listed = read.page.result(answer(read.page.request, of: partition, state))
            return listed.flatMap { read.answer(ListChanges(mark: ListMark(index: 1, term: 1), listed: $0)) }
        case let read as ConversationCountRead:
            let own = state.conversations.values.filter { $0.members.contains { $0.user == read.user } }
            return read.answer(isFirst ? UInt64(own.count) : 0)
        case let read as MembersRead:
            guard let found = state.conversations[read.conversation] else { return read.answer(nil) }
            let rest = found.members.filter { read.after == nil || $0.user > read.after ?? $0.user }
            return read.answer(Array(rest.prefix(Int(read.limit))))
        case let read as CursorsRead:
            return read.answer(
                state.conversations[read.conversation].map { ConversationCursors(conversation: $0, cursors: []) })
        case let read as HistoryRead: return read.answer(state.messages)
        case let read as LeftoversRead: return read.answer(nil)
        case let read as SignaturesRead: return read.answer(nil)
        case let read as FormerMemberRead: return read.answer(nil)
        case let read as SearchRead: return read.answer(SearchPage())
        case let read as SyncRequest: return read.answer(SyncReply(messages: [], through: read.after, next: nil))
        case let read as MessageRead:
            guard var located = state.located, located.partition == Int(partition?.value ?? 0) else {
                return read.answer(nil)
            }
            if !read.among.isEmpty { located.location.readers.removeAll { !read.among.contains($0) } }
            return read.answer(located.location)
        case is EventsRead, is FeedsRead, is SendPreviewRead: return .failure(.unavailable)
        case let read as ReactionsRead: return read.answer([])
        case let read as UnacknowledgedRead: return read.answer([])
        case let read as BacklogSizesRead: return read.answer([])
        case is FileRead, is FilesRead, is FileUsesRead, is FileCopyRead, is FileBlockRead:
            return .failure(.unknownFile)
        case is ReadableConversationsRead, is ArchivedConversationRead, is ArchivedMessagesRead:
            return .failure(.invalid)
        case let read as OutlinesRead:
            return read.answer(state.messages.filter { $0.seq < read.before }.map(MessageOutline.init))
        case let read as ReportsRead: return read.answer(isFirst ? state.reports : [])
        case let read as PushSetupRead: return read.answer(state.pushSetup)
        case let read as BadgesRead: return read.answer(read.users.map { _ in 1 })
        case is ActiveDevicesRead, is PushRecipientsRead: return .failure(.invalid)
        default: return .failure(.invalid)
        }
    }

    func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer {
        let answer = state.withLockedValue { $0.onReadAt }
        return await answer?(request) ?? .failure(.unavailable)
    }

    func read(_ request: ReadRequest, of partition: PartitionID, at node: NodeID) async -> ReadAnswer {
        await read(request, at: node)
    }

    func partitionPlacement() async -> PartitionPlacement {
        PartitionPlacement(ringVersion: 0, holders: [], peers: [], led: [])
    }

    func replicaStatus(of partition: PartitionID, index: UInt64, at node: NodeID) async -> ReplicaStatus? {
        state.withLockedValue { $0.replicas[node] }
    }

    func status(of node: NodeID) async -> ByteBuffer? {
        state.withLockedValue {
            $0.statusesAsked += 1
            return $0.statuses[node].map { ByteBuffer(string: $0) }
        }
    }

    func knock(_ sender: Viewer, at host: UserID) async -> Reception {
        state.withLockedValue { state in
            guard let account = state.accounts[host] else { return .unknownUser }
            let isContact = state.contacts[host]?.contains(sender.user) == true
            let isWelcome = account.reachability == .everyone || account.reachability == .contacts && isContact
            return isWelcome ? .welcome : .refused
        }
    }

    /// This node has no conversations, so nobody shares one with the viewer.
    func strangers(among people: [Person], to viewer: Viewer) async -> Set<UserID>? {
        Set(people.filter { !viewer.alwaysFinds($0) }.map(\.user))
    }

    func signingKeys() async -> [SigningKey] { state.withLockedValue { $0.keys } }

    func refreshSigningKeys() async -> [SigningKey]? {
        state.withLockedValue {
            guard !$0.keysUnknown else { return nil }
            $0.refreshes += 1
            $0.keys += $0.laterKeys
            $0.laterKeys = []
            return $0.keys
        }
    }

    func rotateSigningKey() async -> Result<SigningKey, Rejection> {
        state.withLockedValue {
            let key = Self.key("key-\($0.keys.count + 1)", createdAt: $0.wall, activeAt: 0)
            $0.keys.append(key)
            return .success(key)
        }
    }

    func touchConversations(of user: UserID) async {
        state.withLockedValue { $0.touches.append(user) }
    }

    func clusterID() async -> UUID128 {
        state.withLockedValue { $0.view.clusterID }
    }

    func isRehearsal() async -> Bool { state.withLockedValue { $0.view.isRehearsal } }

    func localPeople(_ users: [UserID], for list: ConversationList) async -> [UserID: Person] { [:] }
    func remember(_ people: [UserID: Person], for list: ConversationList) async {}

    func revokeSessions(of user: UserID) async { state.withLockedValue { $0.revoked.append(user) } }

    func openSession(_ request: SessionRequest) async -> Result<any PendingSession, SessionRefusal> {
        if let refusal = state.withLockedValue({ $0.refusal }) { return .failure(refusal) }
        let session = FakeSession(request: request)
        sessions.push(session)
        if let gate = gate.withLockedValue({ $0 }) { try? await gate.get() }
        return .success(session)
    }

    func view() async -> NodeView { state.withLockedValue { $0.view } }
    func presence(of users: [UserID]) async -> [PresenceView] {
        state.withLockedValue { $0.presence.filter { users.contains($0.user) } }
    }
    func onlineUsers(after user: UserID?, limit: Int) async -> [UserID] {
        state.withLockedValue { state in
            let users = Set(state.presence.map(\.user)).filter { user == nil || $0 > user ?? $0 }
            return Array(users.sorted().prefix(limit))
        }
    }
    func lastOnline(user: UserID, device: DeviceID) async -> Int64? {
        state.withLockedValue { $0.lastOnline[device] }
    }
    func metrics() async -> MetricsView {
        MetricsView(families: [
            MetricsView.Family(
                name: "roost_test", help: "a \\ help", kind: .gauge,
                samples: [MetricsView.Sample(labels: [("peer", "a\"b\n")], value: 1.5)]),
            MetricsView.Family(
                name: "roost_test_seconds", help: "more", kind: .histogram,
                samples: [
                    MetricsView.Sample(suffix: "_bucket", labels: [("le", "0.001")], value: 2),
                    MetricsView.Sample(suffix: "_bucket", labels: [("le", "+Inf")], value: 3),
                    MetricsView.Sample(suffix: "_sum", value: 0.5), MetricsView.Sample(suffix: "_count", value: 3),
                ]),
            .gauge("roost_sessions", "charted", 4),
        ])
    }
    func drain() async { state.withLockedValue { $0.drained = true } }
    func join(_ member: RingMember) async -> Result<JoinGrant, RingRefusal> {
        .failure(RingRefusal("nobody joins here", retry: false))
    }
    func leave(_ node: NodeID) async -> Result<Void, RingRefusal> {
        state.withLockedValue { state in
            if let refusal = state.ringRefusal { return .failure(refusal) }
            state.leaving.append(node)
            return .success(())
        }
    }
    func setReplication(_ copies: Int, force: Bool) async -> Result<Void, RingRefusal> {
        copies == 1 || force ? .success(()) : .failure(RingRefusal("too few zones", retry: false))
    }
    func remove(_ node: NodeID, force: Bool) async -> Result<Void, RingRefusal> {
        state.withLockedValue { state in
            if let refusal = state.ringRefusal, !force { return .failure(refusal) }
            state.removed.append(node)
            return .success(())
        }
    }
    func now() -> UInt64 { state.withLockedValue { UInt64($0.wall) * 1_000 } }
    func wall() -> Int64 { state.withLockedValue { $0.wall } }
    func makeUUID() async -> UUID128 {
        state.withLockedValue {
            $0.uuids += 1
            return UUID128(high: 0xabc, low: $0.uuids)
        }
    }
}
