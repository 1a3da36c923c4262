import RoostClient
import RoostModel
import RoostProtocol
import Testing

@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client in a bot") struct SwiftBotTests {
        @Test("Gets what was sent between two runs, as one device", .timeLimit(.minutes(3)))
        func restart() async throws {
            try await ProcessCluster.run(nodes: 1) { cluster in
                let client = try RoostClient(servers: ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"])
                let ann = Credentials(username: "ann", password: "battery staple")
                let bot = Credentials(username: "bot", password: "battery staple")
                for each in [ann, bot] { try await client.register(username: each.username, password: each.password) }
                let device = DeviceID(validated: "bot")
                let anns = await client.connect(.credentials(ann), device: DeviceID(validated: "phone"))

                let first = await client.connect(.credentials(bot), device: device, start: .now)
                for await notice in first.notices { if case .caughtUp = notice { break } }
                await first.close()
                _ = try await anns.send("meanwhile", to: .username("bot"))

                let second = await client.connect(.credentials(bot), device: device, start: .now)
                #expect(try await second.messages.makeAsyncIterator().next()?.text == "meanwhile")
                #expect(try await client.devices(token: client.login(bot).token).count == 1)
                for session in [anns, second] { await session.close() }
                await client.shutdown()
            }
        }
    }
}
