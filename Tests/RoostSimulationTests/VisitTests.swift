import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostChat

/// What a returning device gets from its session, and how many packets between the nodes that takes.
@Suite(.simulated) struct VisitTests {
    private final class Phone: @unchecked Sendable {
        // The class is `@unchecked Sendable` because only the simulation's one thread touches it.
        var texts: [String] = []
        var overview: Overview?
        private(set) var device: SimulationDevice?
        var session: SimulationSession? { device?.session }

        init(_ name: String, _ id: String = "phone", in world: World, features: [String]) throws {
            let cluster = world.cluster
            device = try world.device(name, id, at: world.node(1), waits: false) { device in
                device.features = ["state", "lean", "notices"] + features
                device.onText = { [weak self] in self?.texts.append(String(buffer: $0)) }
                device.overview = { [weak self] in self?.writer(at: $0, of: cluster) }
            }
            #expect(world.run(5_000) { self.count("welcome") == 1 })
        }

        private func writer(at node: NodeID, of cluster: SimulationCluster) -> Overview.Writer {
            Overview.Writer { [self] in
                $0 == "stored" ? overview?.list.value.list.state : nil
            } finish: { [self] reads, write in
                cluster.ask(node, { await $0.overview(from: reads) }) { [self] in
                    overview = $0
                    write(ByteBuffer(staticString: #"{"op":"overview"}"#))
                }
            }
        }

        func count(_ op: String) -> Int { texts.count { $0.hasPrefix(#"{"op":"\#(op)""#) } }
    }

    private static let friends = ["bob", "cem", "dan", "eve", "fay", "gus"]

    private let world: World
    private let groups: [ConversationID]

    /// Ada shares a group with each friend, who has written there.
    init() throws {
        let world = try World(seed: 1, partitions: 8)
        self.world = world
        groups = try Self.friends.map { friend in
            let group = try world.conversation(.group, "ada", friend)
            try world.write(in: group, by: friend)
            return group
        }
        world.run(15_000)
    }

    /// Returns the reads in each packet with reads or subscriptions that node 1 sends during `work`.
    private func packets(during work: () throws -> Void) rethrows -> [[any PartitionRead]] {
        var packets: [[any PartitionRead]] = []
        world.cluster.network.onSend = { [asker = world.node(1)] from, _, frames in
            let reads: [[any PartitionRead]] = frames.compactMap { frame in
                switch frame {
                case .read(let calls): calls.map(\.request.read)
                case .witnessedRead(let calls): calls.map(\.call.request.read)
                case .open, .witnessedOpen: []
                default: nil
                }
            }
            if from == asker, !reads.isEmpty { packets.append(reads.flatMap { $0 }) }
        }
        defer { world.cluster.network.onSend = nil }
        try work()
        return packets
    }

    private func watch(_ names: some Sequence<String>, on phone: Phone) throws {
        try phone.device?.watch(names.map(world.user))
    }

    @Test func subscriptionsPresenceAndTheListShareOneRound() throws {
        let phone = try Phone("ada", in: world, features: ["overview"])
        // The list is stored only after the backlog's acknowledgements have changed its rows.
        world.run(8_000)
        phone.session?.say(ClientOverview())
        world.run(3_000)
        phone.texts = []
        phone.device?.disconnect()
        #expect(world.run(5_000) { phone.count("welcome") == 1 })
        let sent = try packets {
            try watch(Self.friends, on: phone)
            world.run(100)
            #expect(phone.texts.count == 1, "nothing but the welcome comes before the overview is asked for")
            phone.session?.say(try ClientOverview(since: "stored", people: [world.user("bob")]))
            world.run(500)
        }
        #expect(sent.count == 2)
        #expect([phone.count("caught_up"), phone.count("overview"), phone.count("presence")] == [1, 1, 6])
        let overview = try #require(phone.overview)
        #expect(overview.account?.username == "ada" && overview.people?.map(\.username) == ["bob"])
        #expect(overview.list.failure == nil && !overview.list.value.list.isWhole)
    }

    @Test func aSessionWhoseOverviewNeverComesOpensAfterASecond() throws {
        let phone = try Phone("ada", in: world, features: ["overview"])
        world.run(900)
        #expect(phone.count("message") == 0)
        world.run(300)
        #expect(phone.count("message") == 6 && phone.count("caught_up") == 1)
    }

    @Test func aRefusedOverviewOpensTheSessionAndLeavesItOneMore() throws {
        let phone = try Phone("ada", in: world, features: ["overview"])
        for (since, counts) in [("garbage", [1, 1, 0]), (nil, [1, 1, 1]), (nil, [2, 1, 1])] {
            phone.session?.say(ClientOverview(since: since))
            world.run(200)
            #expect([phone.count("error"), phone.count("caught_up"), phone.count("overview")] == counts)
        }
    }

    @Test func aConversationThatBeginsWhileTheSessionIsHeldIsListedAndDelivered() throws {
        let phone = try Phone("bob", in: world, features: ["overview"])
        let more = try (1...8).map { _ in try world.conversation(.group, "cem", "bob") }
        for group in more { try world.write(in: group, by: "cem") }
        phone.session?.say(ClientOverview())
        world.run(500)
        #expect(phone.overview?.list.value.list.conversations.count == 9 && phone.count("message") == 9)
    }

    @Test func aLongerListOfWatchedUsersChecksOnlyTheNewOnes() throws {
        let phone = try Phone("ada", in: world, features: [])
        try watch(Self.friends.dropLast(), on: phone)
        world.run(2_000)
        let sent = try packets {
            try watch(Self.friends, on: phone)
            world.run(500)
        }
        let asked = Set(sent.joined().compactMap { $0 as? ContactsRead }.flatMap(\.among))
        #expect(try asked == [world.user("gus")] && sent.count <= 2 && phone.count("presence") == 6)
    }

    @Test func aLeanSessionGetsTheMembersThatItAsksForIfItsUserIsOne() throws {
        #expect(
            try world.propose(Command(ChangeConversationCommand(groups[0], by: world.user("ada"), name: "Чай"))) != nil)
        let member = try Phone("ada", in: world, features: [])
        let stranger = try Phone("cem", in: world, features: [])
        world.run(3_000)
        for phone in [member, stranger] {
            phone.texts = []
            phone.session?.say(ClientDescribe(groups[0]))
        }
        world.run(500)
        #expect(member.texts.count == 1 && member.texts.allSatisfy { $0.contains(#""username":"bob""#) })
        #expect(stranger.texts == [#"{"op":"conversation","conversation":{"id":"\#(groups[0])"},"left":true}"#])
        stranger.session?.say(ClientDescribe(groups[0]))
        world.run(500)
        #expect(stranger.count("conversation") == 2)
    }

    /// A session with an overview decides from its copy of the account and the leader's terms. One without asks.
    @Test func bothWaysToDecideANoticeAgreeUnderEverySetting() throws {
        let ada = try world.user("ada")
        let bob = try world.user("bob")
        let group = groups[0]
        let asking = try Phone("ada", "desk", in: world, features: [])
        let deciding = try Phone("ada", in: world, features: ["overview"])
        deciding.session?.say(ClientOverview())
        let writer = try #require(try world.device("bob", "phone").session)
        let later = try #require(world.cluster.onNode(world.node(1)) { $0.wall() }) + 3_600_000_000
        let settings: [[Command]] = [
            [NotifyLevel.all, .mentions].map { Command(ChangeAccountCommand(ada, .notify($0))) },
            [nil, NotifyLevel.all, .mentions].map { Command(SetNotifyCommand(group, of: ada, to: $0)) },
            [0, 1, later].map { Command(SetMemberSettingsCommand(group, of: ada, mutedUntil: $0)) },
            [AccountChange.unblock(bob), .block(bob)].map { Command(ChangeAccountCommand(ada, $0)) },
            [nil, later / 1_000_000].map { Command(ChangeAccountCommand(ada, .quietUntil($0))) },
        ]
        let combinations: [[Command]] = settings.reduce([[]]) { all, choices in
            all.flatMap { before in choices.map { before + [$0] } }
        }
        var counts: Set<Int> = []
        for commands in combinations {
            for command in commands { #expect(world.propose(command) == .done) }
            world.run(300)
            for phone in [asking, deciding] { phone.texts = [] }
            writer.send(
                [nil, MessageDetails(mentions: [ada]), MessageDetails(isSilent: true)].map {
                    let id = MessageID(.version4(using: &world.generator))
                    return ClientSend(id: id, conversation: group, content: ByteBuffer(string: "1"), details: $0)
                })
            world.run(500)
            let notices = [asking, deciding].map { $0.texts.filter { $0.contains(#""op":"notice""#) }.sorted() }
            #expect(notices[0] == notices[1] && deciding.count("message") == 3, "\(commands)")
            counts.insert(notices[1].count)
        }
        #expect(counts == [0, 1, 2])
    }

    @Test func aPlainMessageGetsItsNoticeWithoutARead() throws {
        let phone = try Phone("ada", in: world, features: ["overview"])
        phone.session?.say(ClientOverview())
        world.run(8_000)
        phone.texts = []
        let sent = try packets {
            for (group, friend) in zip(groups, Self.friends) { try world.write(in: group, by: friend) }
            world.run(100)
        }
        #expect(sent.isEmpty && phone.count("notice") == 6)
    }

    @Test func theReadMarksOfAllPartitionsShareTheirAppends() throws {
        let phone = try Phone("ada", in: world, features: [])
        world.run(8_000)
        var times: [NodeID: Set<UInt64>] = [:]
        world.cluster.network.onSend = { [executor = world.cluster.executor] from, _, frames in
            for case .raft(let envelopes) in frames {
                for case .append(_, _, _, _, let entries) in envelopes.map(\.message) where !entries.isEmpty {
                    times[from, default: []].insert(executor.now / 250_000_000)
                }
            }
        }
        for group in groups {
            phone.session?.markRead(group, 1)
            world.run(120)
        }
        world.run(3_000)
        world.cluster.network.onSend = nil
        #expect(!times.isEmpty && times.values.allSatisfy { $0.count <= 2 } && times.values.joined().count < 6)
    }
}
