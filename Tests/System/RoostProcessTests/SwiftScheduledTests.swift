import Foundation
import RoostClient
import RoostModel
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Levels and scheduled messages in Swift", .cluster(nodes: 1)) @MainActor struct SwiftScheduledTests {
        private let cluster: ProcessCluster

        init() throws { cluster = try ProcessCluster.shared }

        private func launch(_ name: String) async throws -> Messenger {
            try await Messenger(
                servers: ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"], store: "\(cluster.directory)/\(name).db")
        }

        private func signIn(_ name: String) async throws -> Messenger {
            let messenger = try await launch(name)
            try await messenger.client.register(username: name, password: ProcessCluster.password)
            try await messenger.logIn(username: name, password: ProcessCluster.password)
            try await eventually("\(name) is online") { messenger.status == .online }
            return messenger
        }

        @Test func theBadgeFollowsBothLevelsAndOutlastsARestart() async throws {
            let (ida, joe) = try await (signIn("ida"), signIn("joe"))
            let user = try #require(joe.me?.id)
            let group = try await ida.client.createConversation(
                type: .group, name: "Team", users: [user], token: ida.token()
            ).id
            let (hers, his) = try await (ida.open(group), joe.open(group))
            try hers.send("plain")
            try hers.send("@joe", mentions: [user])
            try await eventually("both count") { joe.totalUnread == 2 && his.conversation.mentions == 1 }

            try await joe.client.changeProfile(notify: .mentions, token: joe.token())
            try await eventually("the messenger hears of it") { joe.totalUnread == 1 }
            try await his.changeSettings(notify: .all)
            #expect(joe.totalUnread == 2)
            try await his.changeSettings(notify: nil)
            #expect(try await joe.client.conversation(group, token: joe.token()).badge(accountLevel: .mentions) == 1)
            await ida.suspend()
            await joe.suspend()
            let restarted = try await launch("joe")
            #expect(restarted.notify == .mentions && restarted.totalUnread == 1)
        }

        @Test func aReminderCanBeChangedUntilItIsSentAndIsThenUnread() async throws {
            let kim = try await signIn("kim")
            let chat = try await kim.open(with: "kim")
            let file = OutgoingFile("tea".utf8, name: "お茶.txt")
            let draft = try await chat.schedule("draft", at: kim.now + 3_600, files: [file])
            try await kim.unschedule(chat.schedule("never", at: kim.now + 3_600))
            #expect(try await kim.scheduledMessages().messages == [draft])
            #expect(draft.attachments.map(\.name) == [file.name])
            try await eventually("one is waiting") { chat.conversation.scheduled?.waiting == 1 }

            try await kim.reschedule(draft, at: kim.now, content: .string("Чай"))
            try await eventually("it is unread") { kim.totalUnread == 1 && !chat.messages.isEmpty }
            try await eventually("none is waiting") { chat.conversation.scheduled == nil }
            let sent = try #require(chat.messages.first)
            #expect(sent.isScheduled && sent.text == "Чай" && sent.attachments == draft.attachments)
            let error = await #expect(throws: RoostError.self) { try await kim.unschedule(draft) }
            #expect(error?.code == .alreadySent)
            await chat.markRead()
            #expect(kim.totalUnread == 0)
            await kim.suspend()
        }
    }
}
