import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// The kinds of data that came with 1.1.
extension KeptNode {
    private static let streams = WireSession.Options(query: "&features=changes,streams")

    /// The logs stay whole, so that they can be replayed. A subscription to APNs needs a key, which is not kept.
    static func recordingSettings(pushingTo receiver: PushReceiver) async throws -> String {
        let key = NSTemporaryDirectory() + "roost-kept-key.p8"
        let arguments = ["genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key]
        try #require(try await ChildProcess("openssl", arguments, log: key).exited() == .code(0))
        return settings(pushingTo: receiver) + """
            ,"durability":{"compaction_ms":0},
            "push":{"apns":{"key_file":"\(key)","key_id":"K","team_id":"T","topic":"a.b","url":"http://127.0.0.1:9"}}
            """
    }

    /// Returns what `joinByInvite` and `continueAnswer` need, as JSON, and the calls whose answers are to be kept.
    func fillAccessAndAnswers() async throws -> (String, calls: [(String, String)]) {
        let (eve, fay) = (try await cluster.account("eve"), try await cluster.account("fay"))
        for name in ["gus", "hal"] { try await call("PUT", "/api/server/users/\(name)", #"{"may_stream":true}"#) }
        let group = try await cluster.conversation("group", eve, with: [fay])
        let path = "/api/conversations/\(group)"
        let rules = #"{"name":"Чай 茶","visibility":"open","history":"all","slow_seconds":30}"#
        try await call("PUT", path, rules, as: "eve")
        let invite = try await call("POST", path + "/invites", #"{"max_uses":5}"#, as: "eve").json
        let code = try #require(invite["code"].string)
        try await call("POST", "/api/invites/\(code)/join", "{}", as: "gus")
        try await call("POST", path + "/members", #"{"action":"ban","user_ids":["gus"]}"#, as: "eve")
        try await call("POST", path + "/members", #"{"action":"silence","user_ids":["fay"]}"#, as: "eve")
        try await call("POST", "/admin/invites", #"{"max_uses":3}"#)
        try await call("PUT", "/api/devices/iphone/push", #"{"provider":"apns","token":"ab12"}"#, as: "hal")

        let voice = #"{"name":"note.ogg","type":"audio/ogg","size":4,"duration":1.5,"waveform":[0,9,3]}"#
        let upload = try await call("POST", "/api/files", voice, as: "eve").json
        try await call("PUT", try #require(upload["upload"]["url"].string), "OggS")
        let desk = try await cluster.live(eve, "desk", at: 0, options: Self.streams)
        func send(_ fields: String, on session: WireSession? = nil) async throws -> Int {
            let (id, session) = (newID(), session ?? desk)
            try session.text(#"{"id":"\#(id)",\#(fields)}"#)
            return try #require(try await session.answer(to: id)["seq"].int)
        }
        let (here, begin) = (#""conversation_id":"\#(group)""#, #""content":"","streaming":true"#)
        let file = try #require(upload["file_id"].string)
        _ = try await send(#"\#(here),"content":"","forwarded":true,"attachments":[{"file_id":"\#(file)"}]"#)
        for ending in ["done", "interrupted"] {
            let seq = try await send("\(here),\(begin)")
            _ = try await send(#"\#(here),"op":"edit","seq":\#(seq),"content":"\#(ending)","\#(ending)":true"#)
        }
        // It ends a minute after each start, so no kept answer shows it.
        let ivy = try await cluster.account("ivy")
        let notes = try await cluster.conversation("group", ivy, with: [])
        let app = try await cluster.live(ivy, "desk", at: 0, options: Self.streams)
        let open = try await send(#""conversation_id":"\#(notes)",\#(begin)"#, on: app)
        for session in [desk, app] { session.drop() }

        let parts = ["", "/invites", "/restrictions", "/messages", "/messages?files=true"]
        let calls =
            parts.map { ("eve", path + $0) }
            + [("fay", path), ("ada", "/api/directory"), ("hal", "/api/devices"), ("", "/admin/invites")]
        return (#"{"code":"\#(code)","group":"\#(group)","notes":"\#(notes)","open":\#(open)}"#, calls)
    }

    func joinByInvite(_ kept: JSON) async throws {
        let joined = try await call("POST", "/api/invites/\(try #require(kept["code"].string))/join", "{}", as: "hal")
        #expect(joined.json["id"] == kept["group"])
    }

    /// Call first: the node ends the answer after a minute.
    func continueAnswer(_ kept: JSON) async throws {
        let ivy = try await logIn("ivy")
        let desk = try await cluster.live(ivy, "desk", at: 0, options: Self.streams)
        let phone = try await cluster.live(ivy, "phone", at: 0, options: Self.streams)
        let place = #""conversation_id":"\#(kept["notes"].string ?? "")","seq":\#(kept["open"].int ?? 0)"#
        try desk.text(#"{"op":"append",\#(place),"offset":0,"text":"at last"}"#)
        try await eventually("the piece") { phone.frames("append").first?["text"].string == "at last" }
    }

    /// Leaves it beside `data`, as `compacted`. The node must have stopped.
    func keepCompactedCopy() async throws {
        let settings: String = Self.settings(pushingTo: receiver) + #","durability":{"compaction_ms":100}"#
        let copy = try ProcessCluster(nodes: 1, settings: settings)
        defer { copy.remove() }
        let (files, data) = (FileManager.default, copy.directory + "/data")
        try? files.removeItem(atPath: data)
        try files.copyItem(atPath: cluster.directory + "/data", toPath: data)
        try files.removeItem(atPath: data + "/node-1/tls")
        try await copy.startAll()
        try await eventually("the logs are compacted") {
            let metrics = String(decoding: try await copy.admin(0, "/metrics").body, as: UTF8.self)
            return metrics.contains(/roost_log_compacted_entries_total\S* [1-9]/)
        }
        try #require(try await copy.terminate(0) == .code(0))
        try files.moveItem(atPath: data + "/node-1", toPath: cluster.directory + "/compacted")
    }
}
