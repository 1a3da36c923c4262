import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// Records and checks the kinds of data that came with 1.5: people who were removed from the team, groups without an
/// owner, and linked devices.
extension KeptNode {
    /// Checks what no recorded answer shows: the team's rule for sign-on, and that the removal and the links go on.
    func carryOnWithRemovalsAndLinks(_ kept: JSON) async throws {
        let admin = try await logIn("xia")
        #expect(try await request("GET", "team", nil, by: admin)["sign_on_needs_invite"] == .bool(true))
        let ownerless = try await request("GET", "team/ownerless", nil, by: admin)["conversations"].array
        #expect(ownerless.contains { $0["id"] == kept["ownerless"] })

        await #expect(throws: HarnessError.self) { try await logIn("yan") }
        try await request("PUT", "team/people/yan", #"{"disabled":false}"#, by: admin)
        try await logIn("yan")

        try await call("DELETE", "/api/devices/tablet?linked=true", as: "zia")
        #expect(try await devices(of: "zia").isEmpty)
        try await link("laptop", to: logIn("zia"))
        #expect(try await devices(of: "zia") == ["laptop"])
    }

    /// Returns what `carryOnWithRemovalsAndLinks` needs, as JSON. The team must exist.
    func fillRemovalsAndLinks() async throws -> (kept: String, questions: [Question]) {
        for name in ["xia", "yan", "zia"] { _ = try await cluster.account(name) }
        try await call("PUT", "/admin/users/xia/role", #"{"role":"admin"}"#)
        let admin = try await logIn("xia")
        let leaver = try await logIn("yan")
        let zia = try await logIn("zia")
        try await request("PUT", "team", #"{"sign_on_needs_invite":true}"#, by: admin)
        // The second link keeps the first in the list of earlier ones.
        for _ in 0..<2 { try await request("POST", "team/people/yan/reset-link", "{}", by: admin) }

        // An admin never inherits a private group from somebody whom they remove, and nobody inherits a channel.
        let ownerless = try await cluster.conversation("group", leaver, with: [admin])
        let channel = try await cluster.conversation("channel", leaver, with: [zia])
        try await request("POST", "conversations/\(ownerless)/incoming-hooks", #"{"name":"Своё"}"#, by: leaver)
        try await request("POST", "team/people/yan/removal", "{}", by: admin)
        try await request("PUT", "team/ownerless/\(channel)", #"{"owner":"zia"}"#, by: admin)

        let tablet = try await link("tablet", to: zia)
        try await link("watch", to: tablet)
        // This code is never claimed, so its row is still there when the node stops.
        try await request("POST", "me/link-codes", "{}", by: zia)

        let paths = ["devices", "conversations/\(channel)", "conversations/\(channel)/messages?events=true"]
        let questions = paths.map { ("zia", "/api/" + $0) } + [("", "/admin/conversations/\(ownerless)")]
        return (#"{"ownerless":"\#(ownerless)"}"#, questions)
    }

    /// Lets a new device into the account, and returns the account with that device's token.
    @discardableResult
    private func link(_ device: String, to account: Account) async throws -> Account {
        let made = try await request("POST", "me/link-codes", "{}", by: account)
        let code = try #require(made["code"].string)
        let claim = #"{"code":"\#(code)","device_id":"\#(device)","device_name":"Её \#(device)"}"#
        let ticket = try #require(try await call("POST", "/api/link", claim).json["ticket"].string)
        try await request("PUT", "me/link-codes/\(#require(made["id"].string))", "{}", by: account)
        let login = try await call("POST", "/api/link/token", #"{"ticket":"\#(ticket)"}"#).json
        return Account(name: account.name, id: account.id, token: try #require(login["access_token"].string))
    }

    private func devices(of user: String) async throws -> [String?] {
        try await call("GET", "/api/devices", as: user).json.array.map { $0["device_id"].string }
    }
}
