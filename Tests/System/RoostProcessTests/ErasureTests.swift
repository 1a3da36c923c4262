import Foundation
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Erasing") struct ErasureTests {
        private let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#

        @Test("What is deleted or replaced leaves every file of every node", .timeLimit(.minutes(8)))
        func everyFile() async throws {
            try await ProcessCluster.run(nodes: 3, settings: settings) { cluster in
                let scene = try await MarkedScene(cluster)
                let marks = try await scene.writeAccount() + scene.writeReplaced()
                let data = cluster.nodes.indices.map(cluster.data)
                for directory in data {
                    try await eventually("\(directory) has the marks") {
                        try Self.found(marks + [MarkedScene.indexed], in: [directory]).count > marks.count
                    }
                }

                func shownName() async throws -> String? {
                    try await scene.call("GET", "users?ids=\(scene.leaver.id)", as: scene.stayer)[0]["username"].string
                }
                try await scene.call("DELETE", "me?messages=remove", ProcessCluster.proof, as: scene.leaver)
                #expect(try await shownName() == "deleted user")
                try await scene.replace()
                let gone = marks + [MarkedScene.indexed]
                var left = gone
                // One group stays busy, and the other partition may be quiet.
                try await eventually("the files still have \(left)", within: .seconds(60)) {
                    try await scene.post(#""content":"traffic""#, as: scene.stayer)
                    try await pause(for: .seconds(1))
                    left = try Self.found(gone, in: data)
                    return left.isEmpty
                }
                let backup = cluster.directory + "/backup"
                let arguments = ["backup", "--to", backup, "--config", cluster.configPath]
                try #require(try await RoostProgram.run(arguments, in: cluster.directory).status == .code(0))
                #expect(try Self.found(gone + ["traffic"], in: [backup]) == ["traffic"])
                let output = try cluster.nodes.indices.map { try cluster.child($0).errors + cluster.child($0).output }
                #expect(gone.filter(output.joined().contains).isEmpty)

                #expect(try await shownName() == "deleted user")
                let again = ProcessCluster.credentials(scene.leaver.name)
                #expect(try await cluster.api(0, "POST", "register", body: again).status == 409)
            }
        }

        private static func found(_ marks: [String], in directories: [String]) throws -> [String] {
            let files = try directories.flatMap { directory in
                try FileManager.default.subpathsOfDirectory(atPath: directory).compactMap {
                    FileManager.default.contents(atPath: "\(directory)/\($0)")
                }
            }
            return marks.filter { mark in
                files.contains { $0.range(of: Data(mark.utf8)) != nil }
            }
        }
    }
}

/// A user who deletes their account, and one who replaces what they wrote. Each place has a mark of its own.
private struct MarkedScene {
    /// Only the search index has this word in lower case.
    static let indexed = "шифровка"

    let cluster: ProcessCluster
    let leaver: Account
    let stayer: Account
    private let group: String

    init(_ cluster: ProcessCluster) async throws {
        self.cluster = cluster
        (leaver, stayer) = (try await cluster.account("mark-username"), try await cluster.account("bob"))
        group = try await cluster.conversation("group", stayer, with: [leaver], name: "mark-first-title")
    }

    @discardableResult
    func call(_ method: String, _ path: String, _ body: String? = nil, as user: Account) async throws -> JSON {
        let answer = try await cluster.served { try await cluster.api(0, method, path, body: body, token: user.token) }
        guard answer.status < 400 else { throw HarnessError("\(method) \(path): \(answer.json)") }
        return answer.json
    }

    func post(_ fields: String, as user: Account, on device: String = "desk") async throws {
        let (session, id) = (try await cluster.live(user, device, at: 1), newID())
        defer { session.drop() }
        try session.text(#"{"id":"\#(id)","conversation_id":"\#(group)",\#(fields)}"#)
        let answer = try await session.answer(to: id)
        try #require(answer["op"].string == "accepted", "\(answer)")
        // It leaves a cursor with the device's name.
        if let count = session.frames("message").last?["n"].int { try session.text(#"{"op":"ack","n":\#(count)}"#) }
    }

    private func passwordHash(of user: Account) async throws -> String {
        let arguments = ["export", "--passwords", "--passwords", "--config", cluster.configPath]
        let lines = try await RoostProgram.run(arguments, in: cluster.directory).output.split(separator: "\n")
        let hashes = try lines.map { try JSON(Array($0.utf8)) }.filter { $0["user_id"].string == user.id }
        return try #require(hashes.compactMap { $0["password_hash"].string }.first)
    }

    /// Makes the messages 1 and 2.
    func writeAccount() async throws -> [String] {
        try await call("PUT", "me", #"{"name":"印の名前","avatar":"mark-avatar","meta":{"a":"mark-meta"}}"#, as: leaver)
        try await post(#""content":"markword ШИФРОВКА ความลับ""#, as: leaver, on: "mark-phone")
        try await call("PUT", "devices/mark-phone/push", #"{"provider":"webhook","token":"mark-token"}"#, as: leaver)
        let upload = try await call("POST", "files", #"{"name":"markfile","type":"text/plain","size":10}"#, as: leaver)
        _ = try await cluster.transfer(0, "PUT", try #require(upload["upload"]["url"].string), body: "mark-bytes")
        let file = try #require(upload["file_id"].string)
        try await post(#""content":"","attachments":[{"file_id":"\#(file)"}]"#, as: leaver, on: "mark-phone")
        try await call("POST", "files", #"{"name":"mark-unsent","type":"text/plain","size":1}"#, as: leaver)
        try await post(#""op":"react","seq":1,"emoji":["👍"]"#, as: leaver, on: "mark-tablet")
        try await call(
            "POST", "reports", #"{"conversation_id":"\#(group)","seq":2,"reason":"mark-complaint"}"#, as: leaver)
        return [
            leaver.name, "印の名前", "mark-avatar", "mark-meta", "markword", "ШИФРОВКА", "ความลับ", "mark-phone",
            "mark-token", "markfile", "mark-bytes", "mark-unsent", "mark-tablet", "mark-complaint",
            try await passwordHash(of: leaver),
        ]
    }

    /// Makes the messages 4 and 5: a poll that will be edited, and a reply that will be deleted. Both have a preview.
    func writeReplaced() async throws -> [String] {
        let upload = try await call("POST", "files", #"{"name":"a","type":"image/png","size":12}"#, as: stayer)
        _ = try await cluster.transfer(0, "PUT", try #require(upload["upload"]["url"].string), body: "mark-picture")
        let picture = try #require(upload["file_id"].string)
        let preview = #""preview":{"url":"https://marksite.example","title":"markheading","file_id":"\#(picture)"}"#
        try await post(#""content":"markedited","poll":{"options":["a","b"]},\#(preview)"#, as: stayer)
        try await post(
            #""content":"markdeleted","thread":4,"poll":{"options":["markoption","b"]},\#(preview)"#, as: stayer)
        try await call("PUT", "me", #"{"name":"markformer","avatar":"mark-old-avatar"}"#, as: stayer)
        try await call("PUT", "devices/desk/push", #"{"provider":"webhook","token":"mark-old-token"}"#, as: stayer)
        try await call("PUT", "conversations/\(group)", #"{"name":"علامة","avatar":"mark-logo"}"#, as: stayer)
        try await call(
            "POST", "reports", #"{"conversation_id":"\#(group)","seq":1,"reason":"mark-dismissed"}"#, as: stayer)
        return [
            "markedited", "markdeleted", "markformer", "mark-old-avatar", "mark-old-token", "mark-first-title", "علامة",
            "mark-logo", "mark-dismissed", "markoption", "marksite", "markheading", "mark-picture",
        ]
    }

    func replace() async throws {
        try await post(#""op":"edit","seq":4,"content":"new""#, as: stayer)
        try await post(#""op":"delete","seq":5"#, as: stayer)
        try await call("PUT", "me", #"{"name":"Bob","avatar":null}"#, as: stayer)
        try await call("PUT", "devices/desk/push", #"{"provider":"webhook","token":"new"}"#, as: stayer)
        try await call("PUT", "conversations/\(group)", #"{"name":"new","avatar":null}"#, as: stayer)
        let dismissed = try await cluster.admin(0, "DELETE", "/admin/reports/\(group)/1")
        try #require(dismissed.status < 400)
    }
}
