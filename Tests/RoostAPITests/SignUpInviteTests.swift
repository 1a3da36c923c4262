import NIOConcurrencyHelpers
import RoostChat
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostServerTesting

@Suite struct SignUpInviteTests {
    @Test func anInviteThatIsUsedUpMeanwhileDoesNotStopAnOpenSignUp() async throws {
        try await TestServer.run { server in
            let code = InviteCode(to: nil)
            var invite = Invite(id: code.id, creator: .everybody, createdAt: 0, expiresAt: nil, maxUses: 1)
            invite.groups = [ConversationID(UserID(foldedUsername: "group").uuid)]
            let attempts = NIOLockedValueBox(0)
            server.node.state.withLockedValue { [invite] in
                $0.onRead = { request in
                    (request.read as? InviteRead)?.answer(nil) ?? (request.read as? InvitesRead)?.answer([invite])
                }
                $0.onPropose = { command in
                    guard case .other(is UseSignUpInviteCommand) = command else { return nil }
                    attempts.withLockedValue { $0 += 1 }
                    return .rejected(.inviteEnded)
                }
            }
            let body = #"{"username":"ada","password":"correct horse battery","invite":"\#(code.text)"}"#
            let response = try await server.connect().call("POST", "/api/register", body: body)
            #expect(response.status == 200)
            #expect(attempts.withLockedValue { $0 } == 1)
        }
    }
}
