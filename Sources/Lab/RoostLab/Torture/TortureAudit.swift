internal import Foundation
internal import NIOCore
internal import RoostCLI
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// Reads messages and read marks through the client API, and compares them with what clients were told.
struct TortureAudit {
    private struct Reader: Hashable {
        var user: Int
        var conversation: Int
    }

    /// What a message must be by now.
    private struct Expected {
        /// Its last edit or deletion.
        var text: ClientChange.Kind?
        /// Each user's reactions.
        var sets: [Int: [String]] = [:]
    }

    private static let seqsACall = 50

    private let settings: BenchSettings
    /// Each begins with another node.
    private let clients: [RoostClient]
    private var calls = 0
    /// Read marks as reported by nodes.
    private var told: [Reader: UInt64] = [:]

    init(settings: BenchSettings) throws {
        self.settings = settings
        clients = try RoostClient.each(of: settings.servers)
    }

    func shutDown() async { for client in clients { await client.shutdown() } }

    private mutating func get(_ target: String, as user: Int) async throws -> JSONValue {
        calls += 1
        let client = clients[calls % clients.count]
        let token = settings.users[user].token
        do {
            let answer = try await BenchUsers.again {
                let answer = try await client.call("GET", target, token: token)
                guard answer.isSuccess else { throw APICoding.error(of: answer) }
                return answer
            }
            return try JSONDecoder().decode(JSONValue.self, from: Data(answer.body))
        } catch {
            throw ClusterFailure("GET \(target): \(error)")
        }
    }

    // MARK: Reading

    /// Once nothing is under way: what was read before is still read, and the rest is counted.
    mutating func checkReading(_ load: BenchLoad, within seconds: Double) async throws {
        let plan = settings.plan
        let readers = plan.conversations.enumerated().flatMap { number, conversation in
            conversation.users.dropFirst().map { Reader(user: $0, conversation: number) }
        }
        for reader in readers {
            let (read, _) = try await reading(reader)
            let before = told[reader] ?? 0
            guard read >= before else {
                throw ClusterFailure("user \(reader.user) had read up to \(before), and now up to \(read)")
            }
        }
        // Resend read marks that were lost with a node.
        try await load.readAgain()
        let members = try await load.outcome().members
        let deadline = BenchLoop.now + UInt64(seconds * 1e9)
        for reader in readers {
            let mark = members[reader.user]?.marks[settings.conversations[reader.conversation]] ?? 0
            while let fault = try await fault(reader, mark) {
                guard BenchLoop.now < deadline else { throw ClusterFailure(fault) }
                try await Task.sleep(for: .milliseconds(200))
            }
            told[reader] = mark
        }
    }

    private mutating func reading(_ reader: Reader) async throws -> (read: UInt64, unread: Int) {
        let id = settings.conversations[reader.conversation]
        let found = try await get("/conversations/\(id)", as: reader.user)
        return (UInt64(found["read_seq"]?.intValue ?? 0), found["unread"]?.intValue ?? -1)
    }

    private mutating func fault(_ reader: Reader, _ mark: UInt64) async throws -> String? {
        let (read, unread) = try await reading(reader)
        let id = settings.conversations[reader.conversation]
        let rest = try await get("/conversations/\(id)/messages?after=\(mark)&size=100", as: reader.user)
        let count = rest.arrayValue?.count { $0["deleted"] != .bool(true) } ?? -1
        // More than a page: not everything is read that will be.
        if read == mark, unread == count || rest.arrayValue?.count == 100 && unread > count { return nil }
        return "user \(reader.user) has read up to \(mark), and \(count) messages follow; "
            + "the node says \(read), and \(unread) unread"
    }

    // MARK: Changes

    /// Every message that somebody edited, deleted or reacted to; returns how many.
    mutating func checkChanges(_ load: BenchLoad) async throws -> Int {
        let expected = expected(try await load.outcome())
        var checked = 0
        for (number, conversation) in settings.plan.conversations.enumerated() {
            let messages = expected[settings.conversations[number]] ?? [:]
            var rest = messages.keys.sorted()[...]
            while !rest.isEmpty {
                let some = rest.prefix(Self.seqsACall)
                rest = rest.dropFirst(some.count)
                let viewer = conversation.users[calls % conversation.users.count]
                let list = some.map(String.init).joined(separator: ",")
                let target = "/conversations/\(settings.conversations[number])/messages?seqs=\(list)"
                let answer = try await get(target, as: viewer).arrayValue ?? []
                let found = Dictionary(answer.map { ($0["seq"]?.intValue ?? 0, $0) }) { $1 }
                for seq in some {
                    guard let message = found[Int(seq)], let known = messages[seq] else {
                        throw ClusterFailure("message \(seq) of conversation \(number) is missing")
                    }
                    guard let fault = Self.fault(message, known, viewer) else { continue }
                    throw ClusterFailure("message \(seq) of conversation \(number), read by user \(viewer): \(fault)")
                }
                checked += some.count
            }
        }
        return checked
    }

    private func expected(_ outcome: BenchOutcome) -> [ConversationID: [UInt64: Expected]] {
        var expected: [ConversationID: [UInt64: Expected]] = [:]
        for (user, member) in outcome.members {
            for (place, kind) in member.changes.texts {
                expected[place.conversation, default: [:]][place.seq, default: Expected()].text = kind
            }
            for (place, emoji) in member.changes.reactions {
                expected[place.conversation, default: [:]][place.seq, default: Expected()].sets[user] = emoji
            }
        }
        return expected
    }

    private static func fault(_ message: JSONValue, _ expected: Expected, _ viewer: Int) -> String? {
        let isDeleted = message["deleted"] == .bool(true)
        switch expected.text {
        case .delete: return isDeleted && message["content"] == .null ? nil : "it was deleted"
        case .edit(_, let content):
            if message["content"]?.stringValue.map({ "\"\($0)\"" }) != String(buffer: content) {
                return "it does not say what it was edited to last"
            }
        default: if isDeleted { return "nobody has deleted it" }
        }
        var counts: [String: JSONValue] = [:]
        for emoji in expected.sets.values.joined() {
            counts[emoji] = .integer(Int64((counts[emoji]?.intValue ?? 0) + 1))
        }
        let told = message["reactions"] ?? .object([:])
        if told != .object(counts) { return "reactions are \(told), and should be \(counts)" }
        let own = Set((message["my_reactions"]?.arrayValue ?? []).compactMap(\.stringValue))
        return own == Set(expected.sets[viewer] ?? []) ? nil : "the user's own reactions are \(own)"
    }
}
