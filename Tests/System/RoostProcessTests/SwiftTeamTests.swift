import Foundation
import RoostClient
import RoostModel
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client in a team") @MainActor struct SwiftTeamTests {
        private let password: String = "battery staple"

        @Test(.needs(.oathtool), .timeLimit(.minutes(3)))
        func secondFactorsGuestsAndDeletedGroups() async throws {
            try await ProcessCluster.run(nodes: 1, settings: ProcessCluster.defaults + #","partitions":2"#) { cluster in
                let servers = ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"]
                let ada = try await Messenger(servers: servers, store: nil)
                let bob = try await Messenger(servers: servers, store: cluster.directory + "/bob.db")
                do {
                    try await setUpTeam(ada, in: cluster)
                    let codes = try await enrol(bob, in: cluster)
                    try await deleteGroup(of: ada, with: bob)
                    await bob.suspend()
                    #expect(
                        try await Messenger(servers: servers, store: cluster.directory + "/bob.db").conversations
                            .isEmpty)
                    try await endRequirement(by: ada, for: bob)
                    try await changeFactor(of: bob, codes, in: cluster)
                } catch {
                    Issue.record(error)
                }
                await ada.suspend()
                await bob.suspend()
            }
        }

        private func setUpTeam(_ ada: Messenger, in cluster: ProcessCluster) async throws {
            for name in ["ada", "bob"] { try await ada.client.register(username: name, password: password) }
            try await eventually("the team is set up") {
                try await cluster.admin(0, "/admin/team", post: #"{"name":"Acme","username":"ada"}"#).status == 200
            }
            try await ada.logIn(username: "ada", password: password)
            for (path, body) in [("/team/people/bob", #"{"guest":true}"#), ("/team", #"{"require_totp":true}"#)] {
                let answer = try await ada.client.call("PUT", path, token: ada.token(), body: Array(body.utf8))
                #expect(answer.isSuccess)
            }
        }

        private func enrol(_ bob: Messenger, in cluster: ProcessCluster) async throws -> [String] {
            await expect(.totpRequired) { try await bob.logIn(username: "bob", password: password) }
            let first = try await bob.client.login(Credentials(username: "bob", password: password))
            #expect(first.mustEnrol)
            let factor = try await addFactor(bob.client, token: first.token, in: cluster)
            try await bob.logIn(with: #require(factor.token))
            await expect(.codeRequired) { try await bob.logIn(username: "bob", password: password) }
            try await bob.logIn(username: "bob", password: password, code: factor.recoveryCodes[0])
            let profile = try await bob.client.profile(token: bob.token())
            #expect(profile.recoveryCodesLeft == 9 && profile.user.isGuest)
            return factor.recoveryCodes
        }

        private func deleteGroup(of ada: Messenger, with bob: Messenger) async throws {
            let guest = try #require(bob.me?.id)
            let group = try await ada.client.createConversation(
                type: .group, name: "Plans", users: [guest], token: ada.token())
            #expect(group.members.filter(\.isGuest).map(\.userID) == [guest])
            let chat = try await bob.open(group.id)
            try await ada.open(group.id).send("hello")
            try await eventually("the message has come") { chat.messages.count == 1 && bob.me?.isGuest == true }
            try await ada.deleteGroup(group.id)
            #expect(ada.conversations.isEmpty)
            try await eventually("the group is dropped") { bob.conversations.isEmpty }
            #expect(chat.conversation.isDeleted && !chat.conversation.canSend && chat.messages.isEmpty)
        }

        private func endRequirement(by ada: Messenger, for bob: Messenger) async throws {
            await expect(.init(rawValue: "factor_required")) {
                try await bob.client.removeSecondFactor(password: password, code: "123456", token: bob.token())
            }
            let body = Array(#"{"require_totp":false}"#.utf8)
            let response = try await ada.client.call("PUT", "/team", token: ada.token(), body: body)
            #expect(response.isSuccess)
        }

        private func changeFactor(of bob: Messenger, _ codes: [String], in cluster: ProcessCluster) async throws {
            let (client, token) = (bob.client, try await bob.token())
            let second = try await addFactor(client, replacing: codes[1], token: token, in: cluster)
            await expect(.wrongCode) {
                try await client.removeSecondFactor(password: password, code: codes[2], token: token)
            }
            try await client.removeSecondFactor(password: password, code: second.recoveryCodes[0], token: token)
            let third = try await addFactor(client, token: token, in: cluster)
            await expect(.codeRequired) {
                try await client.deleteAccount(removingMessages: false, password: password, token: token)
            }
            try await client.deleteAccount(
                removingMessages: false, password: password, code: third.recoveryCodes[0], token: token)
        }

        private func addFactor(
            _ client: RoostClient, replacing old: String? = nil, token: String, in cluster: ProcessCluster
        ) async throws -> ConfirmedFactor {
            let key = try await client.beginSecondFactor(password: password, code: old, token: token).key
            let tool = try ChildProcess("oathtool", ["--totp", "-b", key], log: "\(cluster.directory)/run-\(newID())")
            _ = try await tool.exited()
            return try await client.confirmSecondFactor(code: tool.output, token: token)
        }

        private func expect(_ code: RoostError.Code, _ body: () async throws -> Void) async {
            do {
                try await body()
                Issue.record("it did not fail with \(code)")
            } catch {
                #expect((error as? RoostError)?.code == code)
            }
        }
    }
}
