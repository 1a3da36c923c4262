import Foundation
import Testing

@testable import RoostCLI

extension ProcessSuite {
    @Suite("Moving in again") struct MovingInAgainTests {
        private static let settings: String = ProcessCluster.defaults + #","partitions":2"#

        /// Imports a Slack channel, in which user 1 has written a message a minute, and returns the summary.
        /// - Parameter more: further fields of some messages.
        @discardableResult
        private func slack(
            _ cluster: ProcessCluster, _ minutes: Range<Int>, isPrivate: Bool, members: [Int],
            more: [Int: String] = [:],
            option: String = "--timezone=UTC", exit: Int32 = 0
        ) async throws -> String {
            let folder = cluster.directory + "/slack"
            try FileManager.default.createDirectory(atPath: folder + "/a", withIntermediateDirectories: true)
            let messages = minutes.map {
                #"{"ts":"\#(1_600_000_000 + 60 * $0)","user":"U1",\#(more[$0] ?? #""text":"n\#($0)""#)}"#
            }
            let files = [
                "channels.json":
                    #"[{"id":"C1","name":"a","is_private":\#(isPrivate),"members":\#(members.map { "U\($0)" })}]"#,
                "a/2020-09-13.json": "[\(messages.joined(separator: ","))]",
            ]
            for (name, text) in files { try Data(text.utf8).write(to: URL(fileURLWithPath: "\(folder)/\(name)")) }
            let users = members.filter { $0 == 2 }.map { "--user=U\($0)=bo" }.first ?? "--timezone=UTC"
            return try await cluster.roost("import", "--from=slack", folder, users, option, exit: exit)
        }

        private func texts(in export: String) -> [Substring] { export.matches(of: /"content":"([^"]*)"/).map(\.1) }

        @Test("A channel that has become private loses its strangers and former members", .timeLimit(.minutes(6)))
        func privacy() async throws {
            try await ProcessCluster.run(nodes: 1, settings: Self.settings) { cluster in
                let (bo, stranger) = (try await cluster.account("bo"), try await cluster.account("eve"))
                let summary = try await slack(cluster, 0..<2, isPrivate: false, members: [1, 2, 3])
                let id = try #require(summary.firstMatch(of: /#([0-9a-f-]{36})/)?.1)
                #expect(try await slack(cluster, 0..<3, isPrivate: true, members: [1, 2, 3]).contains("made private"))
                #expect(
                    try await cluster.api(0, "POST", "conversations/\(id)/join", token: stranger.token).status >= 400)
                #expect(try await slack(cluster, 3..<4, isPrivate: true, members: [1, 3, 4]).contains("bo from"))
                #expect(try await texts(in: cluster.roost("export", "--user", "bo")) == ["n0", "n1", "n2"])
                #expect(try await cluster.api(0, "GET", "conversations/\(id)/members", token: bo.token).status >= 400)

                // An older export neither opens the group nor removes who came later.
                #expect(try await slack(cluster, 0..<2, isPrivate: false, members: [1, 2, 3]).contains("stay private"))
                #expect(try await slack(cluster, 0..<3, isPrivate: true, members: [1, 2, 3]).contains("kept because"))
                let export = try await cluster.roost("export")
                #expect(texts(in: export).count == 4 && !export.contains(#""visibility":"open""#))
                let current = export.split(separator: "\n").filter { $0.contains(#""memberships":[{"after":0}]"#) }
                #expect(current.count == 3 && current.count { $0.contains(#""role":"owner""#) } == 1)
            }
        }

        @Test("An edit leaves room for the next date range, and a repetition adds no event", .timeLimit(.minutes(6)))
        func dateRanges() async throws {
            try await ProcessCluster.run(nodes: 1, settings: Self.settings) { cluster in
                let edited = #""text":"v2","edited":{"ts":"1600000210"},"reactions":[{"name":"tada","users":["U1"]}]"#
                try await slack(cluster, 0..<2, isPrivate: false, members: [1], more: [0: edited])
                try await slack(cluster, 2..<5, isPrivate: false, members: [1])
                let export = try await cluster.roost("export")
                #expect(
                    texts(in: export) == ["v2", "n1", "n2", "n3", "n4"] && export.contains(#""sent_at":1600000120"#))
                try await slack(cluster, 0..<5, isPrivate: false, members: [1], more: [0: edited])
                #expect(try await cluster.roost("export") == export)

                let again = [
                    0: #""text":"v3","edited":{"ts":"1600009000"}"#, 1: edited,
                    5: #""text":"r","thread_ts":"1600000120""#,
                ]
                try await slack(cluster, 0..<6, isPrivate: false, members: [1], more: again)
                let last = try await cluster.roost("export")
                #expect(texts(in: last) == ["v3", "v2", "n2", "n3", "n4", "r"] && last.contains(#""thread":5"#))
            }
        }

        @Test("A later date range keeps roles, read marks and threads", .timeLimit(.minutes(6)))
        func laterRange() async throws {
            try await ProcessCluster.run(nodes: 1, settings: Self.settings) { cluster in
                _ = try await cluster.account("cy")
                let absent = "--user=U9=cy"
                let refusal = try await slack(cluster, 0..<2, isPrivate: false, members: [1], option: absent, exit: 65)
                #expect(refusal.contains("not in the export"))
                try await slack(cluster, 0..<2, isPrivate: false, members: [1, 3])
                let unlisted = try await slack(cluster, 0..<3, isPrivate: true, members: [], exit: 65)
                #expect(unlisted.contains("does not list its members"))

                let more = [1: #""subtype":"tombstone""#, 2: #""text":"r","thread_ts":"1600000000""#]
                let summary = try await slack(
                    cluster, 1..<3, isPrivate: false, members: [4, 1], more: more, option: absent)
                #expect(summary.contains(#"not used: 1 ("U9")"#) && summary.contains("deleted: 1"))
                let export = try await cluster.roost("export")
                #expect(export.contains(#""thread":1"#) && !summary.contains("original is missing"))
                let members = export.split(separator: "\n").filter { $0.contains(#""record":"member""#) }
                #expect(members.count { $0.contains(#""role":"member""#) } == 2)
                #expect(members.count { $0.contains(#""read_seq":3"#) && $0.contains(#""threads_read_seq":3"#) } == 3)
            }
        }

        @Test("Two people's exports of one Telegram chat make one group", .timeLimit(.minutes(6)))
        func twoAccounts() async throws {
            try await ProcessCluster.run(nodes: 1, settings: Self.settings) { cluster in
                @discardableResult
                func move(
                    _ count: Int, firstID: Int, head: String, _ option: String = "--timezone=UTC", exit: Int32 = 0
                )
                    async throws -> String
                {
                    let messages = (0..<count).map {
                        #"{"id":\#(firstID + $0),"date_unixtime":\#(1_600_000_000 + $0),"from_id":\#(1 + $0 % 2),"text":"n\#($0)"}"#
                    }
                    let path = cluster.directory + "/result.json"
                    try Data(#"{\#(head),"messages":[\#(messages.joined(separator: ","))]}"#.utf8)
                        .write(to: URL(fileURLWithPath: path))
                    return try await cluster.roost("import", "--from=telegram", path, option, exit: exit)
                }
                let summary = try await move(4, firstID: 10, head: #""id":2,"type":"personal_chat""#)
                let id = try #require(summary.firstMatch(of: /#([0-9a-f-]{36})/)?.1)
                try await move(6, firstID: 8, head: #""id":1,"type":"personal_chat""#)
                let other = #""id":77,"type":"private_supergroup""#
                #expect(try await move(7, firstID: 6, head: other, exit: 65).contains("--into \(id)"))
                try await move(7, firstID: 6, head: other, "--into=\(id)")
                #expect(try await texts(in: cluster.roost("export")) == (0..<7).map { "n\($0)" })
            }
        }
    }
}
