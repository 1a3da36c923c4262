import GRDB
import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

/// What tables and log make of changes: messages as they are now, and nothing of what they were.
@Suite("Changes of messages in the database")
struct MessageChangeTests {
    private static let conversation = ConversationID(UUID128(high: 0x4000, low: 1))
    private static let author = UserID(UUID128(high: 1, low: 1))
    private static let reader = UserID(UUID128(high: 1, low: 2))
    private var conversation: ConversationID { Self.conversation }
    private var author: UserID { Self.author }
    private var reader: UserID { Self.reader }

    /// A partition whose entries are applied and written one by one.
    private struct Replica {
        let store: SQLiteStore
        var state = PartitionState(partition: 1, limits: StateLimits())

        init() throws {
            store = try SQLiteStore(inMemory: .init())
            try apply(
                Command(
                    CreateConversationCommand(
                        id: conversation, type: .group, name: nil, creator: author, members: [reader])))
        }

        mutating func apply(_ command: Command) throws {
            let index = state.appliedIndex + 1
            let stamped = StampedCommand(stamp: Int64(index) * 1_000, command: command)
            var payload = ByteBuffer()
            stamped.encode(into: &payload)
            try write(stamped, index, [RaftEntry(index: index, term: 1, kind: .command, payload: payload)])
        }

        private mutating func write(_ stamped: StampedCommand, _ index: UInt64, _ entries: [RaftEntry]) throws {
            var output = ApplyOutput()
            state.apply(index: index, term: 1, stamped, known: store, into: &output)
            try store.commit([
                PartitionWrite(
                    partition: 1, entries: entries, changes: output.changes, appliedIndex: index,
                    lastStamp: stamped.stamp)
            ])
            state.stateDurable(through: index)
        }

        /// The tables once more, from what is left of the log.
        mutating func replay() throws {
            let entries = try store.entries(partition: 1, from: 1, through: state.appliedIndex, maxBytes: .max)
            try store.clearState(1)
            state = PartitionState(partition: 1, limits: StateLimits())
            for entry in entries {
                var payload = entry.payload
                try write(try StampedCommand(decoding: &payload), entry.index, [])
            }
        }
    }

    private func event(
        _ id: UInt64, _ text: String = "", by sender: UserID, _ target: UInt64 = 0, _ kind: MessageChange.Kind? = nil,
        details: MessageDetails? = nil
    ) -> Command {
        .send(
            SendCommand(
                conversation: conversation, peer: nil, sender: sender, device: DeviceID(validated: "d"),
                id: MessageID(UUID128(high: 0x7000, low: id)), type: "text", content: ByteBuffer(string: text),
                order: kind == nil ? SendOrder(session: SessionID(id), run: 1, counter: 1, base: 1) : .none,
                details: details, change: kind.map { MessageChange(target: target, author: author, kind: $0) }))
    }

    private func page(
        _ replica: Replica, _ wanted: MessageQuery.Wanted, after: UInt64 = 0, skip: Int = 0, limit: Int = 100,
        descending: Bool = false, at time: Int64 = 0
    ) throws -> [Message] {
        try replica.store.page(
            MessageQuery(
                partition: 1, conversation: conversation, wanted: wanted, at: time, after: after, before: .max,
                descending: descending, skip: skip, limit: limit, maxBytes: .max)
        ).messages.map(\.message)
    }

    private func contains(_ text: String, _ replica: Replica) throws -> Bool {
        let entries = try replica.store.entries(partition: 1, from: 1, through: 1_000, maxBytes: .max)
        return entries.contains { String(decoding: $0.payload.readableBytesView, as: UTF8.self).contains(text) }
    }

    @Test("History shows a message as it was edited last, and the log has lost what it was")
    func edits() throws {
        var replica = try Replica()
        let details = MessageDetails(mentions: [reader])
        try replica.apply(event(1, "\"first\"", by: author, details: details))
        try replica.apply(event(2, "\"second\"", by: author, 1, .edit, details: details))
        try replica.apply(event(3, "\"third\"", by: author, 1, .edit, details: details))
        for _ in 0..<2 {
            let found = try page(replica, .messages(for: reader))
            #expect(found.count == 1)
            #expect(found.first?.content == ByteBuffer(string: "\"third\""))
            #expect(found.first?.state?.editedAt == 4_000 && found.first?.details == details)
            #expect(try !contains("first", replica) && !contains("second", replica))
            try replica.replay()
        }
    }

    @Test("A message whose time has come looks deleted, and its deletion takes it from the log")
    func expiry() throws {
        var replica = try Replica()
        try replica.apply(event(1, "\"secret\"", by: author, details: MessageDetails(ttl: 5)))
        try replica.apply(event(2, "\"stays\"", by: author))
        try replica.apply(event(3, "\"secret too\"", by: author, 1, .edit))
        let end: Int64 = 5_002_000
        func expiring(by time: Int64) throws -> ExpiringMessages {
            try replica.store.expiring(partition: 1, by: time, newestFirst: false, limit: 10)
        }
        for _ in 0..<2 {
            let before = try page(replica, .messages(for: reader), at: end - 1)
            #expect(
                before.map(\.expiresAt) == [end, nil] && before.first?.content == ByteBuffer(string: "\"secret too\""))
            let after = try page(replica, .messages(for: reader), at: end)
            #expect(after.map { $0.state?.isDeleted ?? false } == [true, false])
            #expect(after.first?.content == ByteBuffer(string: "null"))
            // Nor does the edit tell what it was.
            #expect(try page(replica, .events(for: author), after: 1, at: end - 1).map(\.seq) == [2, 3])
            #expect(try page(replica, .events(for: author), after: 1, at: end).map(\.seq) == [2])
            #expect(try expiring(by: end).due == [.init(conversation: conversation, seq: 1, sender: author)])
            #expect(try expiring(by: end - 1).due.isEmpty && expiring(by: 0).next == end)
            try replica.replay()
        }
        try replica.apply(event(4, by: author, 1, .delete))
        #expect(try !contains("secret", replica) && expiring(by: .max).next == nil)
    }

    private func reaction(_ user: UserID, _ emoji: [String], others: [UserReactions] = []) -> MessageChange.Kind {
        let set = UserReactions(user: user, emoji: emoji)
        return .reactions(ReactionChange(users: [set], counts: ReactionCount.of(others + [set])))
    }

    @Test("Of a deleted message a tombstone is left, and of its reactions nothing")
    func deletion() throws {
        var replica = try Replica()
        try replica.apply(event(1, "\"secret\"", by: author, details: MessageDetails(mentions: [reader])))
        try replica.apply(event(2, "\"secret too\"", by: author, 1, .edit))
        try replica.apply(event(3, by: reader, 1, reaction(reader, ["👍"])))
        try replica.apply(event(4, by: author, 1, .delete))
        let dump = try replica.store.stateDump(1)
        let found = try #require(try page(replica, .messages(for: reader)).first)
        #expect(found.state == MessageState(isDeleted: true) && found.content == ByteBuffer(string: "null"))
        #expect(try !contains("secret", replica))
        #expect(try replica.store.reactions(partition: 1, conversation: conversation, target: 1).isEmpty)
        try replica.replay()
        #expect(try replica.store.stateDump(1) == dump)
    }

    @Test("Reactions are counted, and one's own are told")
    func reactions() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author))
        try replica.apply(event(2, by: reader, 1, reaction(reader, ["👍", "❤️"])))
        let first = UserReactions(user: reader, emoji: ["👍", "❤️"])
        try replica.apply(event(3, by: author, 1, reaction(author, ["👍"], others: [first])))
        let state = try page(replica, .messages(for: reader)).first?.state
        #expect(state?.reactions == [ReactionCount(emoji: "👍", count: 2), ReactionCount(emoji: "❤️", count: 1)])
        #expect(state?.ownReactions == ["👍", "❤️"])
        try replica.apply(event(4, by: reader, 1, reaction(reader, [], others: [.init(user: author, emoji: ["👍"])])))
        #expect(try page(replica, .messages(for: reader)).first?.state?.ownReactions == [])
    }

    @Test("A device that was away gets the last change of each kind, once")
    func overtaken() throws {
        var replica = try Replica()
        try replica.apply(event(1, "\"a\"", by: author))
        try replica.apply(event(2, "\"b\"", by: author))
        for number in 0..<5 { try replica.apply(event(3 + UInt64(number), "\(number)", by: author, 1, .edit)) }
        // It had the first when it went.
        let missed = try page(replica, .events(for: reader), after: 1)
        #expect(missed.map(\.seq) == [2, 7])
        #expect(missed.last?.change?.target == 1 && missed.last?.content == ByteBuffer(string: "4"))
        // It had neither: the message comes as it is.
        let all = try page(replica, .events(for: reader))
        #expect(all.map(\.seq) == [1, 2] && all.first?.content == ByteBuffer(string: "4"))
        // The author's own device may hold the message without having been sent it.
        #expect(try page(replica, .events(for: author)).map(\.seq) == [1, 2, 7])
    }

    @Test("Pages count messages, however many changes stand between them")
    func pages() throws {
        var replica = try Replica()
        var id: UInt64 = 0
        for number in 0..<12 {
            id += 1
            try replica.apply(event(id, "\(number)", by: author))
            let target = replica.state.lastSeq(of: conversation) ?? 0
            for _ in 0..<(number % 4) {
                id += 1
                try replica.apply(event(id, by: reader, target, .pin(number % 2 == 0)))
            }
        }
        func texts(_ skip: Int, descending: Bool) throws -> [String] {
            try page(replica, .messages(for: nil), skip: skip, limit: 5, descending: descending).map {
                String(buffer: $0.content)
            }
        }
        #expect(try texts(0, descending: true) == ["11", "10", "9", "8", "7"])
        #expect(try texts(5, descending: true) == ["6", "5", "4", "3", "2"])
        #expect(try texts(10, descending: true) == ["1", "0"])
        #expect(try texts(5, descending: false) == ["5", "6", "7", "8", "9"])
        #expect(try texts(12, descending: true) == [])
    }

    @Test(arguments: [1_023, 1_024, 1_025]) func pagesCrossLongRunsOfChanges(run: UInt64) throws {
        var replica = try Replica()
        var seqs: [UInt64] = []
        for seq in 1...3 * (run + 1) {
            let isMessage = seq % (run + 1) == 1
            if isMessage { seqs.append(seq) }
            try replica.apply(isMessage ? event(seq, "1", by: author) : event(seq, "2", by: author, 1, .edit))
        }
        for descending in [false, true] {
            for (after, limit) in [(0, 2), (0, 3), (1, 9)] as [(UInt64, Int)] {
                let page = try replica.store.page(
                    MessageQuery(
                        partition: 1, conversation: conversation, wanted: .messages(for: reader), at: 0, after: after,
                        before: .max, descending: descending, limit: limit, maxBytes: .max))
                let all = (descending ? seqs.reversed() : seqs).filter { $0 > after }
                #expect(page.messages.map(\.message.seq) == Array(all.prefix(limit)))
                #expect(page.isWhole == (limit >= all.count))
            }
        }
    }

    @Test("Unread are messages and mentions among them, not changes")
    func unread() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author))
        try replica.apply(event(2, "2", by: author, details: MessageDetails(mentions: [reader])))
        try replica.apply(event(3, "3", by: author, 1, .edit))
        try replica.apply(event(4, "4", by: author, details: MessageDetails(mentions: [.everybody])))
        func unread(above seq: UInt64) throws -> [UInt64] {
            let found = try replica.store.unread(
                partition: 1, conversation: conversation, by: reader, in: SeqRange(after: seq, through: nil),
                hidden: [],
                at: 0)
            return [found.messages, found.mentions]
        }
        #expect(try unread(above: 0) == [3, 2])
        #expect(try unread(above: 1) == [2, 2])
        #expect(try unread(above: 3) == [1, 1])
        #expect(try unread(above: 4) == [0, 0])
        for number in 5...1_010 as ClosedRange<UInt64> {
            try replica.apply(event(number, "5", by: author, details: MessageDetails(mentions: [.everybody])))
        }
        #expect(try unread(above: 0) == [1_009, 1_000])
    }

    private func unread(_ replica: Replica, hidden: [UInt64] = [], at time: Int64 = 0) throws -> [UInt64] {
        let found = try replica.store.unread(
            partition: 1, conversation: conversation, by: reader, in: SeqRange(after: 0, through: nil), hidden: hidden,
            at: time)
        return [found.messages, found.mentions]
    }

    @Test("What is deleted, expired or hidden is not unread, and nothing counts twice")
    func unreadWithoutWhatIsGone() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author, details: MessageDetails(mentions: [reader, .everybody])))
        try replica.apply(event(2, "2", by: author, details: MessageDetails(mentions: [reader], ttl: 5)))
        try replica.apply(event(3, "3", by: author))
        try replica.apply(event(4, "4", by: author))
        #expect(try unread(replica) == [4, 2])
        #expect(try unread(replica, at: 6_000_000) == [3, 1])
        try replica.apply(event(5, by: author, 1, .delete))
        #expect(try unread(replica) == [3, 1])
        #expect(try unread(replica, hidden: [1, 2, 3], at: 6_000_000) == [1, 0])
        try replica.apply(event(6, by: author, 2, .delete))
        #expect(try unread(replica, at: 6_000_000) == [2, 0])
    }

    @Test("A message stays unread, and becomes the last one, behind any number that are gone")
    func unreadBehindManyThatAreGone() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author, details: MessageDetails(mentions: [reader])))
        let last: UInt64 = 21_000
        for number in 2...last { try replica.apply(event(number, "2", by: author, details: MessageDetails(ttl: 5))) }
        #expect(try unread(replica, at: .max) == [1, 1] && unread(replica) == [last, 1])
        var query = newest(at: 60_000_000)
        query.before = last + 1
        #expect(try replica.store.newest(query)?.seq == 1)
        query.after = 1
        #expect(try replica.store.newest(query) == nil)
    }

    private func newest(at time: Int64 = 0, changesEnd: UInt64 = .max, hidden: [UInt64] = []) -> MessageQuery {
        MessageQuery(
            partition: 1, conversation: conversation, wanted: .messages(for: reader), at: time, after: 0, before: 1_000,
            descending: true, limit: 1, maxBytes: .max, changesEnd: changesEnd, hidden: hidden)
    }

    @Test("The last message is the newest that has not expired", arguments: [1, 7, 8, 40] as [UInt64])
    func lastMessageBehindExpiredOnes(count: UInt64) throws {
        var replica = try Replica()
        for number: UInt64 in [1, 2] { try replica.apply(event(number, "1", by: author)) }
        let (seqs, lifetime): (Range<UInt64>, MessageDetails) = (3..<3 + count, MessageDetails(ttl: 5))
        for seq in seqs { try replica.apply(event(seq, "2", by: author, details: lifetime)) }
        #expect(try replica.store.newest(newest())?.seq == seqs.last)
        #expect(try replica.store.newest(newest(at: 6_000_000))?.seq == 2)
        for seq in seqs { try replica.apply(event(100 + seq, by: author, seq, .delete, details: lifetime)) }
        try replica.replay()
        #expect(try replica.store.newest(newest(at: 6_000_000))?.seq == 2)
        #expect(try replica.store.newest(newest(at: 6_000_000, hidden: [2]))?.seq == 1)
        #expect(try replica.store.newest(newest(at: 6_000_000, hidden: [1, 2])) == nil)
    }

    @Test("Only a deleted message that had expired says when")
    func deletedOrExpired() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author, details: MessageDetails(ttl: 5)))
        try replica.apply(event(2, "2", by: author, details: MessageDetails(ttl: 5)))
        try replica.apply(event(3, by: author, 1, .delete))
        #expect(try page(replica, .messages(for: reader), at: 6_000_000).map(\.expiresAt) == [nil, 5_003_000])
        #expect(try replica.store.newest(newest(at: 6_000_000))?.seq == 1)
    }

    @Test("An answer is interrupted for a reader who left before its end, whatever becomes of it")
    func answerOfAFormerMember() throws {
        var replica = try Replica()
        try replica.apply(event(1, #""""#, by: author, details: MessageDetails(stream: .open)))
        func stage(through end: UInt64) throws -> StreamStage? {
            try replica.store.newest(newest(changesEnd: end))?.details?.stream
        }
        #expect(try stage(through: 1) == .interrupted && stage(through: .max) == .open)
        try replica.apply(event(2, #""secret""#, by: author, 1, .edit, details: MessageDetails(stream: .done)))
        #expect(try stage(through: 1) == .interrupted && stage(through: 2) == .done)
        #expect(try replica.store.newest(newest(changesEnd: 1))?.content == ByteBuffer(string: #""""#))
    }

    @Test("Mentions by blocked users do not count")
    func mentionsOfBlockedUsers() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author, details: MessageDetails(mentions: [reader, .everybody])))
        try replica.apply(event(2, "2", by: author, details: MessageDetails(mentions: [.everybody], ttl: 5)))
        #expect(try replica.store.mentions(of: reader, newest(), blocked: [reader]) == 2)
        #expect(try replica.store.mentions(of: reader, newest(at: 6_000_000, hidden: [1]), blocked: [reader]) == 0)
        #expect(try replica.store.mentions(of: reader, newest(), blocked: [author]) == 0)
    }

    @Test("Reactions that were stored in two spellings are read as one")
    func spellings() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author))
        let sets = [UserReactions(user: author, emoji: ["❤️"]), UserReactions(user: reader, emoji: ["❤"])]
        let counts = sets.map { ReactionCount(emoji: $0.emoji[0], count: 1) }
        try replica.apply(event(2, by: reader, 1, .reactions(ReactionChange(users: sets, counts: counts))))
        let page = try replica.store.page(
            MessageQuery(
                partition: 1, conversation: conversation, wanted: .messages(for: reader), at: 0, after: 0, before: .max,
                limit: 1, maxBytes: .max))
        #expect(
            page.messages.first?.message.state
                == MessageState(reactions: [ReactionCount(emoji: "❤️", count: 2)], ownReactions: ["❤️"]))
        let events = try replica.store.page(
            MessageQuery(
                partition: 1, conversation: conversation, wanted: .events(for: reader), at: 0, after: 1, before: .max,
                limit: 1, maxBytes: .max))
        let told = ReactionChange(
            users: [author, reader].map { UserReactions(user: $0, emoji: ["❤️"]) },
            counts: [ReactionCount(emoji: "❤️", count: 2)])
        #expect(events.messages.first?.message.change?.kind == .reactions(told))
    }

    private func seqs(
        of selection: MessageSelection, _ replica: Replica, before: UInt64 = 99, limit: Int = 99, end: UInt64 = .max
    ) throws -> [UInt64] {
        var query = MessageQuery(
            partition: 1, conversation: conversation, wanted: .messages(for: reader), at: 0, after: 0, before: before,
            descending: true, limit: limit, maxBytes: .max, changesEnd: end)
        query.selection = selection
        return try replica.store.page(query).messages.map(\.message.seq)
    }

    @Test func filesAreListedAfterEditsAReplayAndAnUpgrade() throws {
        var replica = try Replica()
        let details = MessageDetails(attachments: [.init(file: FileID(.zero), name: "a")])
        for id in 1...4 as ClosedRange<UInt64> {
            try replica.apply(event(id, "1", by: author, details: id == 2 ? nil : details))
        }
        try replica.apply(event(5, "2", by: author, 1, .edit, details: details))
        try replica.apply(event(6, by: author, 3, .delete, details: details))
        #expect(
            try seqs(of: .withAttachments, replica) == [4, 1] && seqs(of: .withAttachments, replica, limit: 1) == [4])
        try replica.replay()
        #expect(try seqs(of: .withAttachments, replica) == [4, 1])
        try replica.store.writer.write { db in
            try db.run("DELETE FROM attachments")
            try MessageReader.indexAttachments(db)
        }
        #expect(try seqs(of: .withAttachments, replica) == [4, 1])
    }

    @Test func pinsAreListedAsTheReaderKnowsThem() throws {
        var replica = try Replica()
        for id in 1...3 as ClosedRange<UInt64> { try replica.apply(event(id, "1", by: author)) }
        for id in 1...3 as ClosedRange<UInt64> { try replica.apply(event(3 + id, by: author, id, .pin(true))) }
        try replica.apply(event(7, by: author, 2, .pin(false)))
        #expect(try seqs(of: .pinned, replica) == [3, 1] && seqs(of: .pinned, replica, limit: 1, end: 5) == [1])
    }

    @Test func eventsStandBetweenMessagesAlsoWithoutTheirNames() throws {
        var replica = try Replica()
        try replica.apply(event(1, "1", by: author))
        try replica.apply(Command(ChangeConversationCommand(conversation, by: author, name: "first")))
        try replica.apply(Command(ChangeConversationCommand(conversation, by: author, ttl: 60)))
        try replica.apply(event(2, by: author, 1, .pin(true)))
        try replica.apply(event(3, "1", by: author))
        try replica.apply(Command(ChangeConversationCommand(conversation, by: author, name: "second")))
        #expect(try seqs(of: .events, replica) == [6, 5, 3, 2, 1])
        #expect(try seqs(of: .events, replica, limit: 2) == [6, 5])
        #expect(try seqs(of: .events, replica, before: 5, limit: 2) == [3, 2])
        #expect(try page(replica, .everything).map(\.seq) == [1, 4, 5, 6])
    }
}

extension ReadingStore {
    fileprivate func newest(_ query: MessageQuery) throws -> Message? { try lastMessage(query, isConcerning: false) }
}
