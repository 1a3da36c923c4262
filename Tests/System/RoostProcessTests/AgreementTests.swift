import Foundation
import RoostClient
import RoostModel
import RoostTesting
import Subprocess
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    /// `Tests/System/Agreement/compare.mjs` plays the histories and compares. This test gives it the Swift SDK.
    @Suite("The three SDKs and a node") @MainActor struct AgreementTests {
        private static let script: String = URL(filePath: #filePath).appending(path: "../../Agreement/compare.mjs")
            .standardized.path
        private static let settings: String =
            ProcessCluster.defaults + #","partitions":4,"limits":{"calls_per_second_user":0}"#

        @Test(.needs(.node)) func showTheSameAfterRandomHistories() async throws {
            let directory: String = NSTemporaryDirectory() + "roost-agreement-\(newID())"
            defer { try? FileManager.default.removeItem(atPath: directory) }
            let arguments: [String] = ["ROOST=\(try RoostProgram.path())", "node", Self.script, "--swift"]
            let driver = AgreementDriver(directory: directory)
            let (replies, sink) = AsyncStream.makeStream(of: Data.self)
            let result = try await Subprocess.run(
                .init(program: "env", arguments), input: .sequence(replies), output: .sequence,
                error: .currentStandardError
            ) { script in
                let lines = script.standardOutput.strings(
                    separatedBy: .unicodeScalarSequence(["\n"]), bufferingPolicy: .unbounded)
                for try await line in lines {
                    let request: JSONValue = try JSONDecoder().decode(JSONValue.self, from: Data(line.utf8))
                    Task { try? await sink.yield(driver.reply(to: request)) }
                }
            }
            #expect(result.terminationStatus.isSuccess, "the output has each seed that failed, with its history")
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
