import NIOCore
import RoostChat
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// Devices over their lives: where they start, and when they are given up.
@Suite(.simulated) struct DeviceTests {
    /// A time is exact, also where it is only just past and the tables don't know the messages yet.
    @Test(arguments: World.seeds(4)) func aStartOfJustNowIsExact(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone")
        func send(_ label: String) {
            for number in 0..<5 { ada.send(to: group, "\(label)\(number)") }
            #expect(world.run(5_000) { ada.outbox.isEmpty }, "seed \(seed)")
        }
        send("old")
        world.run(1)
        let middle = try #require(world.cluster.running[world.node(1)]).node.wall()
        world.run(1)
        send("new")
        let bob = try world.device("bob", "phone") { $0.start = .at(Double(middle) / 1e6) }
        #expect(bob.received[group]?.map(\.seq) == Array(6...10), "seed \(seed)")
        send("later")
        #expect(world.run(5_000) { bob.received[group]?.count == 10 }, "seed \(seed)")
        world.expectWhole()
    }

    private func devices(of name: String, in world: World) throws -> [String] {
        (try world.read(DevicesRead(of: world.user(name))).get() ?? []).map(\.device.text)
    }

    private func cursors(of name: String, in group: ConversationID, _ world: World) throws -> [String] {
        let cursors = try world.read(CursorsRead(in: group, after: nil)).get()?.cursors ?? []
        let user = try world.user(name)
        return cursors.filter { $0.user == user }.map(\.device.text)
    }

    @Test(arguments: World.seeds(2)) func oneNotSeenForLongIsGivenUp(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.limits.deviceExpirySeconds = 60 }
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone")
        let first = try world.device("bob", "first")
        let second = try world.device("bob", "second") { $0.reconnects = false }
        ada.send(to: group, "hello")
        #expect(world.run(5_000) { first.received[group]?.count == 1 && second.received[group]?.count == 1 })
        second.disconnect()
        world.run(40_000)
        #expect(try devices(of: "bob", in: world) == ["first", "second"], "seed \(seed): not before its time")
        // The leaders change meanwhile: what was seen stands in the log.
        world.cluster.kill(world.node(1))
        world.run(5_000)
        try world.cluster.start(world.node(1))
        world.run(90_000)
        // The one that stayed connected all the time was never given up.
        #expect(try devices(of: "bob", in: world) == ["first"], "seed \(seed)")
        #expect(try cursors(of: "bob", in: group, world) == ["first"], "seed \(seed)")
        world.expectAgreement()
    }

    @Test(arguments: World.seeds(3)) func oneTooManyTakesThePlaceOfTheOneAwayForLongest(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.limits.maxDevicesPerUser = 3 }
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone")
        // Spread over the nodes: each lets a user open only as many sessions at once as they may have devices.
        let stays = try world.device("bob", "stays", at: world.node(1))
        let newer = try world.device("bob", "newer", at: world.node(2)) { $0.reconnects = false }
        let older = try world.device("bob", "older", at: world.node(3)) { $0.reconnects = false }
        ada.send(to: group, "hello")
        #expect(world.run(5_000) { [stays, newer, older].allSatisfy { $0.received[group]?.count == 1 } })
        world.run(3_000)
        older.disconnect()
        world.run(500)
        newer.disconnect()
        world.run(500)
        let fresh = try world.device("bob", "fresh")
        #expect(fresh.refusals == 0, "seed \(seed)")
        #expect(try devices(of: "bob", in: world) == ["fresh", "newer", "stays"], "seed \(seed)")
        #expect(world.run(5_000) { fresh.received[group]?.count == 1 }, "seed \(seed)")
        // Who comes back is as one never seen.
        older.connect()
        #expect(world.run(5_000) { older.session?.messages.count == 1 }, "seed \(seed): \(older.summary)")
        #expect(try devices(of: "bob", in: world) == ["fresh", "older", "stays"], "seed \(seed)")
        #expect(stays.sessions.count == 1 && fresh.sessions.count == 1, "seed \(seed)")
        world.run(8_000)
        #expect(try cursors(of: "bob", in: group, world) == ["fresh", "older", "stays"], "seed \(seed)")
        world.expectAgreement()
    }

    @Test(arguments: [false, true]) func oneThatGetsPushesIsEvictedLast(othersStay: Bool) throws {
        let world = try World(seed: 1) { $0.limits.maxDevicesPerUser = 2 }
        let phone = try RegisterDeviceCommand(user: world.user("bob"), device: DeviceID(validated: "phone"), startAt: 0)
        #expect(world.propose(Command(SubscribePushCommand(phone, PushSubscription(.webhook, token: "t")))) == .done)
        for number in 1...3 {
            let bot = try world.device("bob", "run\(number)", at: world.node(number)) {
                $0.reconnects = false
                $0.token = TokenStamp(
                    id: UUID128(high: 7, low: UInt64(number)), generation: 0, expires: 100_000_000_000)
            }
            if !othersStay { bot.disconnect() }
            world.run(1_000)
        }
        #expect(try devices(of: "bob", in: world) == ["phone", "run3"])
    }

    @Test(arguments: World.seeds(3)) func whereAllAreConnectedTheOldestIsSignedOut(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.limits.maxDevicesPerUser = 2 }
        // Each at another node: one lets nobody open more sessions at once than they may have devices.
        let devices = try (1...3 as ClosedRange<UInt64>).map { number in
            let device = try world.device("bob", "d\(number)", at: world.node(Int(number))) {
                $0.reconnects = false
                $0.token = TokenStamp(id: UUID128(high: 7, low: number), generation: 0, expires: 100_000_000_000)
            }
            world.run(100)
            return device
        }
        #expect(world.run(1_000) { devices[0].closes == [4401] }, "seed \(seed)")
        #expect(devices[1].isConnected && devices[2].isConnected, "seed \(seed)")
        #expect(devices[2].refusals == 0, "seed \(seed)")
    }

    @Test func aSessionIsToldWhereElseToConnect() throws {
        let world = try World(seed: 1) { $0.nodes[1].clientURL = "https://chat.example" }
        let phone = try world.device("ada", "phone")
        #expect(
            phone.session?.welcome?.nodes == ["http://127.0.0.1:8001", "https://chat.example", "http://127.0.0.1:8003"])
        phone.session?.say(ClientPing())
        #expect(world.run(1_000) { phone.session?.frames.last == .unknown(op: "pong") })
    }

    @Test(arguments: ["0.0.0.0", "::"])
    func noSessionIsSentToAWildcard(_ host: String) throws {
        let world = try World(seed: 1) { $0.nodes[1].host = host }
        let welcome = try world.device("ada", "phone").session?.welcome
        #expect(welcome?.nodes == ["http://127.0.0.1:8001", "http://127.0.0.1:8003"])
    }

    /// Sessions that come one after the other, while the streams are being opened for the first of them.
    @Test(arguments: World.seeds(3)) func sessionsThatComeWhileStreamsOpen(seed: UInt64) throws {
        let world = try World(seed: seed)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        var devices: [SimulationDevice] = []
        for number in 0..<20 {
            devices.append(try world.device("bob", "d\(number)", at: world.node(2), waits: false))
            if number % 3 == 0 { world.run(1) }
        }
        #expect(world.run(1_000) { devices.allSatisfy(\.isCaughtUp) }, "seed \(seed)")
        ada.send(to: group, "to all")
        #expect(world.run(500) { devices.allSatisfy { $0.received[group]?.count == 1 } }, "seed \(seed)")
        world.expectWhole()
    }

    /// More sessions on one node than one frame carries, and a leader that dies.
    @Test func manySessionsOpenInParts() throws {
        let world = try World(seed: 1, partitions: 2) { $0.limits.maxDevicesPerUser = 1_024 }
        let group = try world.conversation(.group, "ada", "bob", "cyd", "dan")
        let ada = try world.device("ada", "phone", at: world.node(1))
        ada.send(to: group, "first")
        var devices: [SimulationDevice] = []
        for name in ["bob", "cyd", "dan"] {
            for number in 0..<200 {
                devices.append(try world.device(name, "d\(number)", at: world.node(2), waits: false))
            }
        }
        #expect(world.run(20_000) { devices.allSatisfy(\.isCaughtUp) })
        let leader = try #require(world.cluster.leader(of: world.cluster.partition(of: group)))
        if leader != world.node(2) {
            world.cluster.kill(leader)
            world.run(5_000)
            try world.cluster.start(leader)
        }
        ada.send(to: group, "second")
        #expect(world.run(10_000) { devices.allSatisfy { $0.received[group]?.count == 2 } })
        #expect(devices.allSatisfy { $0.sessions.count == 1 })
        #expect(world.cluster.checkInvariants().isEmpty)
    }

    /// Acknowledgements alone are worth no sync of their own; a read that comes behind them is.
    @Test(arguments: World.seeds(2)) func aReadDoesNotWaitForTheSyncOfCursors(seed: UInt64) throws {
        let world = try World(seed: seed, partitions: 1)
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        try world.device("bob", "phone", at: world.node(2))
        let user = try world.user("ada")
        for round in 0..<6 {
            ada.send(to: group, "a")
            for _ in 0..<20 {
                world.run(100)
                let asked = world.cluster.executor.now
                _ = world.read(AccountRead(user))
                let took = (world.cluster.executor.now - asked) / 1_000_000
                #expect(took < 500, "seed \(seed), round \(round): \(took) ms")
            }
        }
    }
}
