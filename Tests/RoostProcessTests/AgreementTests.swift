import Foundation
import RoostClient
import RoostModel
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    /// `Tests/Agreement/compare.mjs` plays the histories and compares. This test gives it the Swift SDK.
    @Suite("The three SDKs and a node") @MainActor struct AgreementTests {
        private static let script: String = URL(filePath: #filePath).appending(path: "../../Agreement/compare.mjs")
            .standardized.path
        private static let settings: String =
            ProcessCluster.defaults + #","partitions":4,"limits":{"calls_per_second_user":0}"#

        @Test(.needs(.node)) func showTheSameAfterRandomHistories() async throws {
            let directory: String = NSTemporaryDirectory() + "roost-agreement-\(newID())"
            defer { try? FileManager.default.removeItem(atPath: directory) }
            let (events, sink) = AsyncStream.makeStream(of: ChildProcess.Event.self)
            let arguments: [String] = ["ROOST=\(try RoostProgram.path())", "node", Self.script, "--swift"]
            let script = try ChildProcess("env", arguments, on: DispatchQueue(label: "compare")) { sink.yield($0) }
            let input: FileHandle = try #require(FileHandle(forWritingAtPath: "/proc/\(script.pid)/fd/0"))
            let driver = AgreementDriver(directory: directory)
            var requests = Data()
            for await event in events {
                switch event {
                case .output(let data):
                    requests += data
                    while let end = requests.firstIndex(of: UInt8(ascii: "\n")) {
                        let request: JSONValue = try JSONDecoder().decode(JSONValue.self, from: requests[..<end])
                        requests = Data(requests[(end + 1)...])
                        Task { try? input.write(contentsOf: await driver.reply(to: request)) }
                    }
                case .errors(let data): try FileHandle.standardError.write(contentsOf: data)
                case .exit(let exit):
                    sink.finish()
                    #expect(exit == .code(0), "the output has each seed that failed, with its history")
                }
            }
        }

        @Test func aPinnedChatIsFirstOnANewSwiftDevice() async throws {
            try await ProcessCluster.run(nodes: 1, settings: Self.settings) { cluster in
                let ann: Messenger = try await Messenger(
                    servers: ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"], store: nil)
                _ = try await ann.client.register(username: "ann", password: "battery staple")
                let token: String = try await ann.client.login(Credentials(username: "ann", password: "battery staple"))
                    .token
                let pinned: Conversation = try await ann.client.createConversation(
                    type: .group, users: [], token: token)
                try await ann.client.changeSettings(of: pinned.id, isPinned: true, token: token)
                for _ in 0..<55 { _ = try await ann.client.createConversation(type: .group, users: [], token: token) }
                try await ann.logIn(username: "ann", password: "battery staple")
                // The session also tells of the newest conversations, perhaps before the list has come.
                try await eventually("the pinned chat is first") { ann.conversations.first?.id == pinned.id }
                #expect(ann.hasMoreConversations)
                await ann.suspend()
            }
        }
    }
}
