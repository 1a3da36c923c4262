import GRDB
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// The rows of threads and polls in snapshots, imports, erasure, salvage and feeds.
@Suite struct ExtensionRowsTests {
    private static let tables: [String] = ["votes", "thread_replies", "thread_follows"]

    private let group: ConversationID = conversation(1)
    private let ada: UserID = user(1)
    private let bob: UserID = user(2)
    private var replica: ApplyingReplica

    /// Ada asks in 1, Bob replies in 2 and 3, and he votes in 4.
    init() throws {
        replica = try ApplyingReplica()
        replica.apply(.create(group))
        try send(by: ada) { $0.poll = Poll(options: ["markoption", "b"]) }
        var reply: ThreadReply = ThreadReply(root: 1)
        reply.rootFollowers = [ada]
        for _ in 0..<2 { try send(by: bob) { $0.thread = reply } }
        try vote(for: 1)
    }

    private mutating func send(by sender: UserID, _ fill: (inout MessageDetails) -> Void) throws {
        var details: MessageDetails = MessageDetails()
        fill(&details)
        var send: SendCommand = try #require(
            Command.text(replica.lastIndex, to: group, from: sender, session: replica.lastIndex).sending)
        send.details = details
        replica.apply(.send(send))
        try replica.flush()
    }

    /// Makes the change as a leader does.
    private mutating func change(_ kind: MessageChange.Kind, of seq: UInt64, by user: UserID) throws {
        let command: SendCommand = SendCommand(kind, of: seq, in: group, by: user, id: message(replica.lastIndex))
        let target: Message = try #require(messages().first { $0.seq == seq })
        replica.apply(.send(command.completed(for: target, hasExpired: false)))
        try replica.flush()
    }

    private mutating func vote(for option: Int) throws {
        let tally: PollChange = PollChange(
            users: [UserVotes(user: bob, options: [option])], counts: option == 0 ? [1, 0] : [0, 1])
        try change(.extended(ExtensionChange(poll: tally)), of: 1, by: bob)
    }

    private func messages(in other: ApplyingReplica? = nil) throws -> [Message] {
        let query: MessageQuery = MessageQuery(
            partition: ApplyingReplica.partition, conversation: group, wanted: .messages(for: bob), at: 0, after: 0,
            before: 99, limit: 99, maxBytes: .max)
        return try (other ?? replica).store.page(query).messages.map(\.message)
    }

    private func follows(of user: UserID? = nil, after: ArchivedFollow? = nil) throws -> [ArchivedFollow] {
        try replica.store.follows(
            ArchivedFollowsRead(of: group, for: user, after: after), partition: ApplyingReplica.partition)
    }

    @Test mutating func aSnapshotHasThemAll() throws {
        let ((header, pieces), copy) = try (replica.snapshot(), ApplyingReplica())
        try copy.install(.begin(header))
        for (number, piece) in pieces.enumerated() {
            try copy.install(.piece(UInt32(number), SnapshotPiece.decoded(piece)))
        }
        try copy.install(.finish)
        let counts: [Int] = try Self.tables.map(copy.count)
        #expect(counts == [1, 2, 2])
        #expect(try messages(in: copy) == messages())
    }

    @Test mutating func anImportChangesNoChoiceAndMovesNoMarkBack() throws {
        let stranger: UserID = user(3)
        let given: [ArchivedFollow] = [ada, bob, stranger].map {
            ArchivedFollow(user: $0, root: 1, isFollowing: false, read: 2)
        }
        replica.apply(Command(ImportFollowsCommand(given, in: group)))
        try replica.flush()
        let all: [ArchivedFollow] = try follows()
        #expect(all.map(\.isFollowing) == [true, true, false] && all.map(\.read) == [2, 3, 2])
        #expect(try follows(of: bob) == [all[1]])
        #expect(try follows(after: all[0]) == Array(all[1...]))
        #expect(try follows(of: bob, after: all[1]).isEmpty)
    }

    @Test mutating func aReplacedVoteAndADeletedPollStayNowhere() throws {
        try vote(for: 0)
        try replica.compact()
        let logged: [Choice] = try replica.rows().flatMap {
            $0.stamped?.command.sending?.change?.kind.tally?.choices ?? []
        }
        #expect(logged.allSatisfy { $0.values.isEmpty })
        #expect(try replica.store.read { try String.fetchAll($0, sql: "SELECT options FROM votes") } == ["0"])
        try change(.edit, of: 1, by: ada)
        #expect(try messages().first?.details?.poll?.options == ["markoption", "b"])
        try change(.delete, of: 1, by: ada)
        #expect(try replica.count("votes") == 0)
        #expect(try !replica.rows().contains { String(buffer: $0.payload).contains("markoption") })
    }

    @Test mutating func feedsGetRepliesPollsAndVotes() throws {
        try change(.delete, of: 3, by: bob)
        let events: [WebhookEvent] = try replica.events()
        func data(of type: String) -> [String] { events.filter { $0.type == type }.map { String(buffer: $0.data) } }
        #expect(data(of: "message.created").map { $0.contains(#""thread":1"#) } == [false, true, true])
        #expect(data(of: "message.created").first?.contains(#""options":["markoption","b"]"#) == true)
        #expect(
            data(of: "message.poll").map {
                $0.contains(#""counts":[0,1],"users":[{"user_id":"\#(bob)","options":[1]}]"#)
            } == [true])
        #expect(data(of: "message.deleted").map { $0.contains(#""thread":1"#) } == [true])
    }

    private mutating func salvage(after damage: String) throws -> [String] {
        try replica.compact()
        try replica.execute(damage)
        let store: SQLiteStore = replica.store
        var write: PartitionWrite = PartitionWrite(partition: ApplyingReplica.partition)
        write.salvage = try store.planSalvage(of: ApplyingReplica.partition, among: 4, mayGiveUp: true)
        try store.commit([write])
        return store.losses
    }

    @Test(arguments: zip(tables, ["a member's vote in a poll", "a reply's place", "a member's read mark"]))
    mutating func aLostRowIsNamed(table: String, meaning: String) throws {
        let losses: [String] = try salvage(after: "UPDATE \(table) SET crc = crc + 12345678")
        #expect(!losses.isEmpty && losses.allSatisfy { $0.contains(meaning) && $0.hasSuffix("\(group)") }, "\(losses)")
    }

    @Test mutating func aThreadKeepsItsFollowersWhenItsLastReplyIsLost() throws {
        let losses: [String] = try salvage(after: "UPDATE messages SET crc = crc + 12345678 WHERE seq = 3")
        #expect(losses.count == 1 && losses[0].contains("seq 3"))
        #expect(try follows().count == 2)
        #expect(try messages().first?.details?.replies?.count == 1)
    }
}
