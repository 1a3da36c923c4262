import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// Records and checks the kinds of data that came with 2.0: closed groups, what a team's admin has done in an open
/// group, marks as unread, public accounts and rotated API keys.
extension KeptNode {
    /// Checks what no recorded answer shows: that the rotated key works, and that the closed group can be reopened.
    func carryOnWithCompany(_ kept: JSON) async throws {
        let byRotatedKey = try await HTTP.call(
            port: cluster.nodes[0].clientPort, "GET", "/api/me", token: kept["rotated_key"].string,
            headers: ["roost-as": "ole"])
        #expect(byRotatedKey.status == 200)

        let group = try #require(kept["closed"].string)
        await #expect(throws: HarnessError.self) { try await say("Too early", in: group) }
        try await request("PUT", "conversations/\(group)", #"{"closed":false}"#, by: logIn("xia"))
        try await say("Open again", in: group)
    }

    /// Returns what `carryOnWithCompany` needs, as JSON. The team and its admin Xia must exist.
    func fillCompany() async throws -> (kept: String, questions: [Question]) {
        let admin = try await logIn("xia")
        let owner = try await cluster.account("ole")
        let reader = try await cluster.account("pia")
        try await request("PUT", "team", #"{"members_erase":true}"#, by: admin)
        try await call("PUT", "/admin/users/pia/public", #"{"public":true}"#)

        let group = try await cluster.conversation("group", owner, with: [reader])
        let path = "conversations/\(group)"
        try await request("PUT", path, #"{"name":"Склад","visibility":"open","history":"all"}"#, by: owner)
        let kept = try await say("Inventory is on Monday", in: group)
        let reason = String(repeating: "理由", count: 150)
        let report = #"{"conversation_id":"\#(group)","seq":\#(kept),"reason":"\#(reason)"}"#
        try await call("POST", "/api/reports", report, as: "pia")
        try await request("PUT", path + "/me", #"{"unread_from":\#(kept)}"#, by: reader)
        // The admin is no member of the group.
        let removed = try await say("Spam", in: group)
        try await request("DELETE", "team/\(path)/messages/\(removed)", nil, by: admin)
        try await request("PUT", path, #"{"closed":true}"#, by: admin)

        try await call("POST", "/admin/apikeys", #"{"name":"rotated"}"#)
        let key = try #require(try await call("POST", "/admin/apikeys/rotated/rotate", "{}").json["key"].string)

        let paths = ["auth", "conversations", "\(path)/messages?events=true", "directory?closed=true"]
        return (#"{"closed":"\#(group)","rotated_key":"\#(key)"}"#, paths.map { ("pia", "/api/" + $0) })
    }

    /// Sends a message as Ole, and returns its seq.
    @discardableResult
    private func say(_ text: String, in group: String) async throws -> Int {
        let body = #"{"conversation_id":"\#(group)","content":"\#(text)"}"#
        return try #require(try await call("POST", "/api/server/messages", body, as: "ole").json["seq"].int)
    }
}
