import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Nodes that are killed")
    struct NodeDeathTests {
        @Test("One of three, the leader of a conversation too, under load", .timeLimit(.minutes(6)))
        func oneNode() async throws {
            try await ProcessCluster.run { cluster in
                let alice = try await cluster.account("alice", at: 0)
                let bob = try await cluster.account("bob", at: 1)
                let carol = try await cluster.account("carol", at: 2)
                var talks: [String] = []
                for number in 0..<6 {
                    talks.append(
                        try await cluster.conversation("group", alice, with: [bob, carol], name: "talk \(number)"))
                }
                let place = try await cluster.admin(0, "/admin/conversations/\(talks[0])").json
                let leader = try await Self.leader(cluster, of: place["partition"].int)
                let victim = try cluster.index(of: leader).orThrow("no leader: \(place)")
                let others = (0..<3).filter { $0 != victim }
                let epoch = try await cluster.member(victim, seenBy: others[0])["epoch"].int

                // Bob listens on the other node, and on the one that dies; carol's only device is there as well.
                let phone = try await cluster.live(bob, "phone", at: others[1])
                let tablet = try await cluster.live(bob, "tablet", at: victim)
                let first = try await cluster.live(carol, "lonely", at: victim)
                let load = Load(cluster, alice, "desk", to: talks)
                try await load.run(at: others[0]) {
                    try await eventually("some are accepted") { load.accepted.count >= 50 }
                    try await cluster.kill(victim)
                    let died = ContinuousClock.now
                    try await eventually("each conversation goes on", within: .seconds(2)) {
                        Set(load.sends.filter { $0.at > died && $0.seq != nil }.map(\.conversation)).count == 6
                    }
                    for node in others {
                        try await eventually("\(node) knows of the death", within: .seconds(10)) {
                            try await cluster.member(victim, seenBy: node)["status"].string == "dead"
                        }
                        try await eventually("carol is offline", within: .seconds(10)) {
                            try await Self.online(cluster, carol, seenBy: node) == []
                        }
                    }
                }
                #expect(load.longestWait < Patience.times(.seconds(2)))
                #expect(load.errors == [])
                #expect(load.orderFaults == [])
                #expect(load.open.isEmpty)
                #expect(tablet.isEnded)
                let again = try await cluster.live(bob, "tablet", at: others[0])
                try await eventually("bob has everything") {
                    Deliveries(sessions: [phone]).has(load.accepted)
                        && Deliveries(sessions: [tablet, again]).has(load.accepted)
                }
                #expect(Deliveries(sessions: [phone]).faults(accepted: load.accepted) == [])
                #expect(Deliveries(sessions: [tablet, again]).faults(accepted: load.accepted) == [])

                try cluster.start(victim)
                try await cluster.ready([victim])
                for node in 0..<3 {
                    try await eventually("\(node) sees it alive, with a higher epoch", within: .seconds(10)) {
                        let member = try await cluster.member(victim, seenBy: node)
                        return member["status"].string == "alive" && member["epoch"].int ?? 0 > epoch ?? .max
                    }
                }
                try await eventually("its 32 partitions have caught up") {
                    try await Self.behind(cluster, victim, others) == []
                }
                let lonely = try await cluster.live(carol, "lonely", at: victim)
                #expect(Deliveries(sessions: [first, lonely]).faults(accepted: load.accepted) == [])
                let desk = try await cluster.live(alice, "desk", at: victim)
                for talk in talks { #expect(try await desk.say("after", to: talk)["op"].string == "accepted") }
                try await eventually("all have it") {
                    phone.contents.count { $0 == "after" } == 6 && lonely.contents.count { $0 == "after" } == 6
                }
            }
        }

        /// As the nodes see it themselves.
        private static func leader(_ cluster: ProcessCluster, of partition: Int?) async throws -> String? {
            let partitions = try await cluster.admin(0, "/admin/partitions").json.array
            return partitions.first { $0["id"].int == partition }?["leader"].string
        }

        private static func online(
            _ cluster: ProcessCluster, _ account: Account, seenBy node: Int
        ) async throws -> [String?] {
            let users = try await cluster.admin(node, "/admin/presence?user_id=\(account.id)").json["users"]
            return users[0]["devices"].array.filter { $0["online"].bool == true }.map { $0["device_id"].string }
        }

        /// The partitions in which a node has applied less than others have committed, or is no voter.
        private static func behind(_ cluster: ProcessCluster, _ node: Int, _ others: [Int]) async throws -> [Int] {
            var committed: [Int: Int] = [:]
            for other in others {
                for partition in try await cluster.admin(other, "/admin/partitions").json.array {
                    let id = partition["id"].int ?? -1
                    committed[id] = max(committed[id] ?? 0, partition["commit_index"].int ?? 0)
                }
            }
            let own = try await cluster.admin(node, "/admin/partitions").json.array
            guard own.count == 32 else { return Array(0..<32) }
            return own.filter { partition in
                let replica = partition["replicas"].array.first { $0["node_id"].string == cluster.nodes[node].id }
                return partition["applied_index"].int ?? 0 < committed[partition["id"].int ?? -1] ?? 0
                    || replica?["role"].string != "voter" || partition["leader"].isNull
            }.map { $0["id"].int ?? -1 }
        }

        @Test("All at once, under load: what was accepted is delivered", .timeLimit(.minutes(6)))
        func allNodes() async throws {
            try await ProcessCluster.run { cluster in
                let alice = try await cluster.account("alice", at: 0)
                let bob = try await cluster.account("bob", at: 1)
                var talks: [String] = []
                for number in 0..<4 {
                    talks.append(try await cluster.conversation("group", alice, with: [bob], name: "talk \(number)"))
                }
                let before = try await cluster.live(bob, "phone", at: 1)
                let load = Load(cluster, alice, "desk", to: talks)
                try await load.run(at: 0, every: .milliseconds(2)) {
                    try await eventually("many are accepted") { load.accepted.count >= 300 }
                    try await cluster.kill([0, 1, 2])
                    load.stop()
                }
                try await eventually("the end of the session is seen") { before.isEnded }
                let accepted = load.accepted
                #expect(accepted.count >= 300)

                for node in 0..<3 { try cluster.start(node) }
                try await cluster.ready()
                let after = try await cluster.live(bob, "phone", at: 2)
                let fresh = try await cluster.live(bob, "new", at: 0)
                #expect(Deliveries(sessions: [before, after]).faults(accepted: accepted) == [])
                #expect(Deliveries(sessions: [fresh]).faults(accepted: accepted) == [])
                // What was sent and not answered may be there or not, but in its order.
                for talk in talks {
                    let sent = load.sends.filter { $0.conversation == talk }.map(\.id)
                    let got = fresh.messages.filter { $0["conversation_id"].string == talk }.map { $0["id"].string }
                    #expect(got == Array(sent.prefix(got.count)))
                }
                // Sending again what has no answer: each is there once.
                let desk = try await cluster.live(alice, "desk", at: 1)
                for send in load.open { try desk.send(send.id, to: send.conversation, id: send.id) }
                for send in load.open { #expect(try await desk.answer(to: send.id)["op"].string == "accepted") }
                try await eventually("bob has all") { Deliveries(sessions: [fresh]).has(load.sends) }
                #expect(fresh.messages.count == load.sends.count)
            }
        }

        @Test("Two of three: refusals in bounded time; with one back it goes on", .timeLimit(.minutes(6)))
        func majority() async throws {
            let settings = #","security":{"scrypt_log_n":10},"timing":{"proposal_timeout_ms":1500}"#
            try await ProcessCluster.run(settings: settings) { cluster in
                let alice = try await cluster.account("alice", at: 0)
                let bob = try await cluster.account("bob", at: 1)
                let talk = try await cluster.conversation("direct", alice, with: [bob])
                let desk = try await cluster.live(alice, "desk", at: 0)
                let phone = try await cluster.live(bob, "phone", at: 0)
                #expect(try await desk.say("before", to: talk)["op"].string == "accepted")
                try await cluster.kill([1, 2])

                let ids = [newID(), newID()]
                for (index, id) in ids.enumerated() { try desk.send("\(index)", to: talk, id: id) }
                for id in ids {
                    let answer = try await desk.answer(to: id, within: .seconds(3))
                    #expect(answer["code"].string == "unavailable")
                    #expect(answer["retryable"].bool == true)
                }
                #expect(desk.frames("error").map { $0["id"].string } == ids)
                let login = try await cluster.api(0, "POST", "login", body: ProcessCluster.credentials("alice"))
                #expect(login.status == 503)
                #expect(login.headers["retry-after"] != nil)
                try await eventually("both are sent away") { desk.isEnded && phone.isEnded }

                try cluster.start(1)
                try await cluster.ready([1])
                let again = try await cluster.live(alice, "desk", at: 1)
                let tablet = try await cluster.live(bob, "tablet", at: 1)
                for (index, id) in ids.enumerated() { try again.send("\(index)", to: talk, id: id) }
                try await eventually("bob has each once, in order") { tablet.contents == ["before", "0", "1"] }
                try await eventually("alice is told of both") {
                    again.frames("accepted").map { $0["id"].string } == ids
                }
            }
        }

        @Test("Two of five: all of 30 users get their list, whole or marked as incomplete", .timeLimit(.minutes(6)))
        func lists() async throws {
            let settings = #","security":{"scrypt_log_n":10,"reads_without_leader":"on"}"#
            try await ProcessCluster.run(nodes: 5, settings: settings) { cluster in
                // The first two nodes will be killed.
                func isDown(_ partition: JSON) -> Bool {
                    partition["replicas"].array.count { cluster.index(of: $0["node_id"].string) ?? 2 < 2 } == 2
                }
                var users: [(account: Account, talk: String)] = []
                for number in 0..<30 {
                    let account = try await cluster.account("user-\(number)", at: 2)
                    users.append((account, try await cluster.conversation("group", account, with: [], at: 2)))
                }
                var down: Set<Int> = []
                for node in 0..<5 {
                    let partitions = try await cluster.admin(node, "/admin/partitions").json.array
                    down.formUnion(partitions.filter(isDown).compactMap { $0["id"].int })
                }
                var expected: [(isHomeless: Bool, isReadable: Bool)] = []
                for (account, talk) in users {
                    let home = try await cluster.admin(2, "/admin/users/\(account.id)").json["partition"].int
                    let place = try await cluster.admin(2, "/admin/conversations/\(talk)").json["partition"].int
                    expected.append((down.contains(home ?? -1), !down.contains(place ?? -1)))
                }
                let leaver = try expected.firstIndex { $0.isHomeless }.orThrow(
                    "no account is in a partition that fails")
                let login = ProcessCluster.credentials(users[leaver].account.name)
                let ended = try await cluster.api(2, "POST", "login", body: login).json["access_token"].string
                #expect(try await cluster.api(2, "POST", "logout", token: ended).status == 200)
                // By then footprints are complete, replicas have applied everything, and nodes remember no account.
                for node in 0..<5 {
                    try await eventually("the partitions are at rest", within: .seconds(30)) {
                        let partitions = try await cluster.admin(node, "/admin/partitions").json.array
                        return partitions.allSatisfy { $0["hibernating"].bool == true || $0["last_index"].int == 0 }
                    }
                }
                try await cluster.kill([0, 1])

                for (number, (account, talk)) in users.enumerated() {
                    let (node, (isHomeless, isReadable)) = (2 + number % 3, expected[number])
                    let list = try await cluster.api(node, "GET", "conversations", token: account.token)
                    #expect(list.status == 200, "\(account.name)")
                    #expect(list.json["conversations"].array.map { $0["id"].string } == (isReadable ? [talk] : []))
                    #expect((list.json["incomplete"].bool == true) == (isHomeless || !isReadable), "\(account.name)")
                    guard isReadable else { continue }
                    let history = try await cluster.api(
                        node, "GET", "conversations/\(talk)/messages", token: account.token)
                    #expect(history.status == 200, "\(account.name)")
                }
                #expect(try await cluster.api(3, "GET", "conversations", token: ended).status == 401)
            }
        }

        @Test("A leader that stands still for 5 s accepts nothing when it wakes up", .timeLimit(.minutes(6)))
        func staleLeader() async throws {
            try await ProcessCluster.run { cluster in
                let alice = try await cluster.account("alice", at: 0)
                let bob = try await cluster.account("bob", at: 1)
                let talk = try await cluster.conversation("group", alice, with: [bob], name: "talk")
                let place = try await cluster.admin(0, "/admin/conversations/\(talk)").json
                let victim = try cluster.index(of: place["leader"].string).orThrow("no leader")
                let other = (victim + 1) % 3
                // One client at the leader itself, one elsewhere, and bob at both.
                let near = try await cluster.live(alice, "near", at: victim)
                let far = try await cluster.live(alice, "far", at: other)
                let phone = try await cluster.live(bob, "phone", at: victim)
                let tablet = try await cluster.live(bob, "tablet", at: other)
                #expect(try await near.say("1", to: talk)["seq"].int == 1)

                let child = try cluster.child(victim)
                child.kill(SIGSTOP)
                try await eventually("all its threads stand still") { child.standsStill }
                // It will read this first when it wakes up, and still hold itself for the leader.
                let stale = newID()
                try near.send("stale", to: talk, id: stale)
                #expect(try await far.say("2", to: talk)["seq"].int == 2)
                #expect(try await far.say("3", to: talk)["seq"].int == 3)
                try await RoostProcessTests.pause(for: .seconds(5))
                child.kill(SIGCONT)
                // By the leader of now, behind what was accepted meanwhile; or refused, and not there.
                let answer = try await near.answer(to: stale, within: .seconds(15))
                if answer["op"].string == "accepted" {
                    #expect(answer["seq"].int == 4, "\(answer)")
                } else {
                    #expect(answer["code"].string == "unavailable", "\(answer)")
                }
                let last = try await near.say("last", to: talk)
                let tail = answer["op"].string == "accepted" ? ["stale", "last"] : ["last"]
                #expect(last["seq"].int == 3 + tail.count, "\(last)")
                for session in [phone, tablet] {
                    try await eventually("all is delivered") { session.contents.last == "last" }
                    #expect(session.contents == ["1", "2", "3"] + tail)
                    #expect(session.messages.compactMap { $0["seq"].int } == Array(1...3 + tail.count))
                }
            }
        }

        @Test("One that stands still, and wakes up again", .timeLimit(.minutes(6)))
        func standstill() async throws {
            try await ProcessCluster.run { cluster in
                let alice = try await cluster.account("alice", at: 0)
                let bob = try await cluster.account("bob", at: 1)
                var talks: [String] = []
                for number in 0..<6 {
                    talks.append(try await cluster.conversation("group", alice, with: [bob], name: "\(number)"))
                }
                let place = try await cluster.admin(0, "/admin/conversations/\(talks[0])").json
                let victim = try cluster.index(of: place["leader"].string).orThrow("no leader")
                let phone = try await cluster.live(bob, "phone", at: victim)
                let tablet = try await cluster.live(bob, "tablet", at: (victim + 1) % 3)
                let load = Load(cluster, alice, "desk", to: talks)
                try await load.run(at: (victim + 2) % 3) {
                    try await eventually("some are accepted") { load.accepted.count >= 30 }
                    try cluster.child(victim).kill(SIGSTOP)
                    try await eventually("it is missed", within: .seconds(10)) {
                        try await cluster.member(victim, seenBy: (victim + 1) % 3)["status"].string == "dead"
                    }
                    try cluster.child(victim).kill(SIGCONT)
                    try await eventually("it is back", within: .seconds(10)) {
                        try await cluster.member(victim, seenBy: (victim + 1) % 3)["status"].string == "alive"
                    }
                }
                #expect(load.longestWait < Patience.times(.seconds(2)))
                #expect(load.errors == [])
                #expect(load.orderFaults == [])
                // Its session has lived through it.
                for session in [phone, tablet] {
                    try await eventually("delivery") { Deliveries(sessions: [session]).has(load.accepted) }
                    #expect(Deliveries(sessions: [session]).faults(accepted: load.accepted) == [])
                    #expect(!session.isEnded)
                }
            }
        }
    }
}
