import Foundation
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("The HTTP API from outside")
    struct ServerAPIProcessTests {
        @Test("A message that a back end posts again after its node has died is stored once")
        func postingAgain() async throws {
            try await ProcessCluster.run { cluster in
                let created = try await cluster.served {
                    try await cluster.admin(0, "POST", "/admin/apikeys", body: #"{"name":"a"}"#)
                }
                func call(_ node: Int, _ method: String, _ path: String, _ body: String) async throws -> HTTPResult {
                    try await cluster.served {
                        try await cluster.api(node, method, path, body: body, token: created.json["key"].string)
                    }
                }
                for user in 1...2 {
                    #expect(try await call(user, "PUT", "server/users/shop:\(user)", "{}").status == 200)
                }
                let message = #"{"id":"\#(newID())","as":"shop:1","to_user":"shop:2","content":"shipped"}"#
                let first = try await call(0, "POST", "server/messages", message)
                try await cluster.kill(0)
                let again = try await call(1, "POST", "server/messages", message)
                #expect(first.status == 200 && again.body == first.body)
            }
        }
    }
}
