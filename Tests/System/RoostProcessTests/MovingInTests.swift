import Foundation
import Testing

@testable import RoostCLI

extension ProcessSuite {
    @Suite("Moving in") struct MovingInTests {
        /// A message an hour from 13 January 2020 on.
        private func chat(_ numbers: Range<Int>) -> String {
            numbers.map {
                "\(13 + $0 / 24)/01/2020, \($0 % 24):00 - \($0 % 2 == 0 ? "Anna Berg" : "Bo"): "
                    + ($0 == 1 ? "a.jpg (Datei angehängt)" : "number \($0)") + "\n"
            }.joined()
        }

        @Test("Replies find their originals, whether those are stored or still under way", .timeLimit(.minutes(6)))
        func replies() async throws {
            try await ProcessCluster.run(nodes: 1, settings: ProcessCluster.defaults + #","partitions":2"#) { cluster in
                let path = cluster.directory + "/result.json"
                for count in [20, 30] {
                    // Edits take seqs too.
                    let messages = (1...count).map {
                        #"{"id":\#($0),"type":"message","from_id":1,"text":"\#($0)","reply_to_message_id":\#($0 - 2),"#
                            + #""date_unixtime":\#(1_600_000_000 + 10 * $0),"edited_unixtime":\#(1_600_000_005 + 10 * $0)}"#
                    }
                    let file = #"{"id":1,"type":"private_group","messages":[\#(messages.joined(separator: ","))]}"#
                    try Data(file.utf8).write(to: URL(fileURLWithPath: path))
                    try await cluster.roost("import", "--from", "telegram", path)
                }
                let targets = try await cluster.roost("export").matches(of: /"reply_to":(\d+)/).map { Int($0.1) }
                #expect(targets.compactMap(\.self) == Array(stride(from: 1, through: 55, by: 2)))
            }
        }

        @Test("What contradicts an earlier import is refused", .timeLimit(.minutes(6)))
        func contradictions() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#
            try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                @discardableResult
                func move(_ text: String, _ option: String = "--dates=dmy", zone: String = "UTC", exit: Int32 = 0)
                    async throws -> String
                {
                    let path = cluster.directory + "/chat.txt"
                    try Data(text.utf8).write(to: URL(fileURLWithPath: path))
                    return try await cluster.roost(
                        "import", "--from=whatsapp", path, "--timezone", zone, option, exit: exit)
                }
                _ = try await cluster.account("bo")
                let greetings = "01/01/2021, 0:00 - Anna Berg: Happy new year\n01/01/2021, 0:01 - Bo: Happy new year\n"
                let (first, club) = (chat(0..<8) + greetings, greetings + "13/01/2021, 9:00 - Boss: hello\n")
                let id = try #require(try await move(first).firstMatch(of: /#([0-9a-f-]{36})/)?.1)
                #expect(try await move(club, exit: 65).contains("--into \(id)"))
                #expect(try await move(first.replacing("Bo:", with: "Bob:"), exit: 65).contains("renamed"))
                #expect(try await move(first, "--user=Bo=bo", exit: 65).contains("belong to the account bo-"))
                #expect(try await move(first + club, zone: "Asia/Tokyo", exit: 65).contains("another --timezone"))
                let mistyped = "--into=\(id.dropLast())\(id.hasSuffix("0") ? 1 : 0)"
                #expect(try await move(club, mistyped, exit: 65).contains("no conversation"))
                try Data("photo".utf8).write(to: URL(fileURLWithPath: cluster.directory + "/a.jpg"))
                let again = try await move(first)
                #expect(again.contains("10 of these messages were there") && again.contains("without them: 1"))

                try await move(club, "--into=new")
                #expect(try await move(club).contains("3 of these messages were there"))
                let export = try await cluster.roost("export").split(separator: "\n")
                #expect(export.count { $0.contains(#""record":"message""#) } == 13)
                #expect(try await cluster.roost("import", cluster.directory + "/chat.txt", exit: 65).contains("--from"))
                #expect(try await cluster.roost("import", cluster.directory, exit: 74).contains("--from"))
            }
        }

        @Test("A chat, a newer export of it, and handing over a placeholder", .timeLimit(.minutes(6)))
        func aChat() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#
            try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                @discardableResult
                func move(_ name: String, _ text: String, to user: String = "anna", exit: Int32 = 0) async throws
                    -> String
                {
                    let path = "\(cluster.directory)/\(name)"
                    try Data(text.utf8).write(to: URL(fileURLWithPath: path))
                    return try await cluster.roost(
                        "import", "--from", "whatsapp", path, "--timezone", "Asia/Tokyo", "--user", "Anna Berg=\(user)",
                        exit: exit)
                }
                try Data("photo".utf8).write(to: URL(fileURLWithPath: cluster.directory + "/a.jpg"))
                let anna = try await cluster.account("anna")
                #expect(try await move("one.txt", chat(0..<3), to: "nobody", exit: 65).contains("no account nobody"))
                try await move("one.txt", chat(0..<300))
                try await move("one.txt", chat(0..<300))
                let summary = try await move("two.txt", chat(290..<310))
                let export = try await cluster.roost("export", "--files", cluster.directory + "/out").split(
                    separator: "\n")
                #expect(export.count { $0.contains(#""record":"conversation""#) } == 1)
                #expect(export.count { $0.contains(#""record":"message""#) } == 310)
                #expect(try FileManager.default.contentsOfDirectory(atPath: cluster.directory + "/out").count == 1)

                let id = try #require(summary.firstMatch(of: /#([0-9a-f-]{36})/)?.1)
                let seen = try await cluster.api(0, "GET", "conversations/\(id)", token: anna.token).json
                #expect(seen["unread"].int == 0 && seen["last_seq"].int == 310)

                let name = String(try #require(summary.firstMatch(of: /bo-[0-9a-f]{10}/)?.0))
                let login = #"{"username":"\#(name)","password":"long enough"}"#
                #expect(try await cluster.api(0, "POST", "login", body: login).status == 401)
                try await cluster.roost("users", "reset-password", "--username", name, "--password", "long enough")
                let token = try await cluster.api(0, "POST", "login", body: login).json["access_token"].string
                #expect(try await cluster.api(0, "GET", "conversations/\(id)", token: token).status == 200)
                try await move("two.txt", chat(290..<310))
            }
        }
    }
}
