import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// The kinds of data that came with 1.4.
extension KeptNode {
    /// Checks what no recorded answer shows: the second factor, the guest's limits and the scheduled message.
    func carryOnWithTeam(_ kept: JSON) async throws {
        await #expect(throws: HarnessError.self) { try await logIn("tia") }
        await #expect(throws: HarnessError.self) { try await logInTia(with: #require(kept["used"].string)) }
        try await logInTia(with: #require(kept["unused"].string))
        try await logInTia(with: code(of: #require(kept["secret"].string), at: "now + 30 seconds"))
        await #expect(throws: HarnessError.self) { try await makeGroup("Mine", of: "wes") }

        // Its time will pass, and it is then sent, or has failed after a restore.
        let chat = try #require(kept["later"].string)
        try await eventually("the scheduled message exists once") {
            let waiting = try await call("GET", "/api/scheduled", as: "vic").json["scheduled"].array
            let sent = try await call("GET", "/api/conversations/\(chat)/messages", as: "vic").json.array
            return (waiting.map { $0["message"] } + sent).map { $0["content"].string } == ["来年"]
        }
    }

    /// Returns what `carryOnWithTeam` needs, as JSON.
    func fillTeam() async throws -> (kept: String, questions: [Question]) {
        let (uma, wes) = (try await cluster.account("uma"), try await cluster.account("wes"))
        for name in ["tia", "vic"] { _ = try await cluster.account(name) }
        try await call("POST", "/admin/team", #"{"name":"Ромашка","username":"tia"}"#)
        let admin = try await logIn("tia")
        let group = try await cluster.conversation("group", admin, with: [uma, wes])
        try await request("PUT", "team", #"{"registration":"open","members_invite":true}"#, by: admin)
        try await request("POST", "team/invites", #"{"conversation_ids":["\#(group)"],"guest":true}"#, by: admin)
        try await request("PUT", "team/people/wes", #"{"guest":true}"#, by: admin)
        try await request("POST", "team/people/vic/reset-link", "{}", by: admin)
        try await call("DELETE", "/api/conversations/\(makeGroup("Gone", of: "uma"))", as: "uma")
        try await fillAttention(in: group, of: uma)
        let later = try await makeGroup("Later", of: "vic")
        try await schedule(#""content":"来年""#, in: later, as: "vic", after: 360 * 86_400)
        let factor = try await fillSecondFactor(of: admin)

        let paths = ["auth", "me", "conversations", "conversations/\(group)/messages?events=true", "scheduled"]
        return (#"{"later":"\#(later)",\#(factor)}"#, paths.map { ("uma", "/api/" + $0) } + [("wes", "/api/me")])
    }

    /// Adds levels, what was done offline, and a reminder that has come.
    private func fillAttention(in group: String, of uma: Account) async throws {
        try await call("PUT", "/api/me", #"{"notify":"mentions"}"#, as: "uma")
        try await call("PUT", "/api/conversations/\(group)/me", #"{"notify":"all"}"#, as: "uma")
        try await call("POST", "/api/server/messages", #"{"conversation_id":"\#(group)","content":"Hi"}"#, as: "wes")
        let phone = try await device(of: uma)
        let seq = try await phone.submit(#""content":"In a tunel","read_seq":0"#, in: group)
        try await phone.submit(#""op":"edit","seq":\#(seq),"content":"In a tunnel","age_ms":7000"#, in: group)
        phone.session.drop()

        let note = try await call("POST", "/api/server/messages", #"{"to_user":"uma","content":"Note"}"#, as: "uma")
        let saved = #""content":"🔖","meta":{"saved":{"conversation_id":"\#(group)","seq":1}}"#
        try await schedule(saved, in: #require(note.json["conversation_id"].string), as: "uma", after: 0)
        try await eventually("the reminder has come") {
            try await call("GET", "/api/scheduled", as: "uma").json["scheduled"].array.isEmpty
        }
    }

    /// Returns the secret, a used recovery code and an unused one, as fields of JSON.
    private func fillSecondFactor(of tia: Account) async throws -> String {
        let password = #"{"password":"\#(ProcessCluster.password)"}"#
        let uri = try await request("POST", "me/totp", password, by: tia)["uri"].string
        let secret = String(try #require(uri?.firstMatch(of: /secret=(\w+)/)?.1))
        let confirmed = try await request("PUT", "me/totp", #"{"code":"\#(code(of: secret, at: "now"))"}"#, by: tia)
        let codes = confirmed["recovery_codes"].array.compactMap(\.string)
        try await logInTia(with: codes[0])
        return #""secret":"\#(secret)","used":"\#(codes[0])","unused":"\#(codes[1])""#
    }

    private func code(of secret: String, at time: String) async throws -> String {
        let tool = try ChildProcess(
            "oathtool", ["--totp", "--base32", "--now", time, secret], log: cluster.directory + "/oathtool")
        try #require(try await tool.exited() == .code(0))
        return tool.output.trimmingCharacters(in: .newlines)
    }

    private func logInTia(with code: String) async throws {
        try await call("POST", "/api/login", ProcessCluster.credentials("tia").dropLast() + #","code":"\#(code)"}"#)
    }

    private func makeGroup(_ name: String, of owner: String) async throws -> String {
        let made = try await call("POST", "/api/conversations", #"{"type":"group","name":"\#(name)"}"#, as: owner)
        return try #require(made.json["id"].string)
    }

    private func schedule(_ fields: String, in chat: String, as user: String, after seconds: Double) async throws {
        let body = #"{"at":\#(Date().timeIntervalSince1970 + seconds),"message":{\#(fields)}}"#
        try await call("PUT", "/api/conversations/\(chat)/scheduled/\(newID())", body, as: user)
    }

    /// The API key may not do these things.
    @discardableResult
    func request(_ method: String, _ path: String, _ body: String?, by user: Account) async throws -> JSON {
        let response = try await HTTP.call(
            port: cluster.nodes[0].clientPort, method, "/api/" + path, body: body, token: user.token)
        try #require(response.status == 200, "\(path): \(response.json)")
        return response.json
    }
}
