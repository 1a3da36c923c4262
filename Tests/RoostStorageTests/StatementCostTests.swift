import GRDB
import RoostCore
import RoostModel
import Synchronization
import Testing

@testable import RoostChat
@testable import RoostStorage

/// Pages, memberships and badges take few statements, and give the same results as the ways that take many.
@Suite struct StatementCostTests {
    private static let members: [UserID] = (1...5).map { user($0) }
    /// The seq of the message with which `newGroup` ends. The event before it has added members.
    private static let firstMessage: UInt64 = 2

    /// Counts the statements that `body` runs, including those that begin and end transactions.
    private func statements(in store: SQLiteStore, _ body: () throws -> Void) throws -> Int {
        let count = Mutex(0)
        let start: (Database) -> Void = { db in db.trace { _ in count.withLock { $0 += 1 } } }
        try store.read(start)
        try store.lookups.read(inTransaction: false, start)
        try body()
        return count.withLock { $0 }
    }

    private func reader(_ user: UserID, in group: LedGroup) throws -> ConversationReader {
        let view = ReplicaView(
            state: group.replica.state, known: group.replica.store, node: "a", time: group.time, generation: nil,
            isGone: false, group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        return try #require(view.reader(of: group.id, for: user))
    }

    private func newGroup() throws -> LedGroup {
        var group = try LedGroup()
        let others = Array(Self.members.dropFirst(2))
        group.apply(ChangeMembersCommand(conversation: group.id, actor: group.ada, users: others, action: .add))
        group.send(by: group.ada)
        return group
    }

    private func lastSeq(of group: LedGroup) throws -> UInt64 { try reader(group.ada, in: group).received.through ?? 0 }

    /// A random member does something. Much of it is refused, as when they edit another's message.
    private func act(in group: inout LedGroup, using generator: inout SeededGenerator) throws {
        func pick(_ count: UInt64) -> UInt64 { generator.next() % count }
        let actor = user(1 + pick(5))
        let last = try lastSeq(of: group)
        let seq = last - pick(min(last, 12))
        let shown = try group.read(HistoryRead(of: group.id, for: group.ada, before: seq + 1, after: nil, limit: 1))
        guard let target = shown.first else { return }
        let root = target.details?.thread?.root ?? target.seq
        switch pick(24) {
        case 0...3: group.send(by: actor)
        case 4: group.send(by: actor, MessageDetails(mentions: [user(1 + pick(5))], ttl: pick(3) == 0 ? 1 : nil))
        case 5:
            var details = MessageDetails()
            details.poll = Poll(options: ["湖", "بحر"], isMultiple: false)
            group.send(by: actor, details)
            let vote = PollChange(users: [UserVotes(user: actor, options: [1])])
            if try lastSeq(of: group) > last { try group.change(vote.kind, last + 1, by: actor) }
        case 6...11:
            try? group.reply(
                to: root, by: actor, mentioning: pick(4) == 0 ? [user(1 + pick(5))] : [], inMain: pick(8) == 0,
                ttl: pick(8) == 0 ? 1 : nil)
        case 12, 13:
            let reaction = ReactionChange(users: [UserReactions(user: actor, emoji: ["👍"])])
            try group.change(.reactions(reaction), target.seq, by: actor)
        case 14: try group.change(.edit, target.seq, by: target.sender)
        case 15: try group.change(.delete, target.seq, by: target.sender)
        case 16: try group.change(.hide, target.seq, by: user(4))
        case 17:
            group.apply(FollowThreadCommand(conversation: group.id, root: root, user: actor, isFollowing: pick(2) == 0))
        case 18:
            let thread = pick(3) == 0 ? ThreadFollow.allThreads : root
            group.apply(MarkThreadsCommand([ThreadMark(user: actor, conversation: group.id, root: thread, seq: seq)]))
        case 19:
            let joins = pick(2) == 0
            group.apply(
                ChangeMembersCommand(
                    conversation: group.id, actor: group.ada, users: [user(5)], action: joins ? .add : .remove))
        case 20:
            var details: MessageDetails?
            AboveMark.add(to: &details)
            group.send(by: actor, details)
        default:
            let cursor = CursorAdvance(
                user: actor, device: pick(3) == 0 ? device("phone") : .reader, conversation: group.id, seq: seq)
            group.apply(AdvanceCursorsCommand([cursor]))
        }
    }

    // MARK: Pages

    @Test func aPageOfFiftyTakesFiveStatements() throws {
        var group = try newGroup()
        for _ in 0..<60 {
            group.send(by: group.ada, MessageDetails(mentions: [], ttl: 3_600))
            let seq = try lastSeq(of: group)
            let reaction = ReactionChange(users: [UserReactions(user: user(2), emoji: ["👍"])])
            try group.change(.reactions(reaction), seq, by: user(2))
            try group.reply(to: seq, by: user(3))
            try group.reply(to: Self.firstMessage, by: user(3))
        }
        let history = HistoryRead(of: group.id, for: user(2), before: nil, after: nil, limit: 50)
        let store = group.replica.store
        #expect(try group.read(history).count == 50)
        #expect(try statements(in: store) { _ = try group.read(history) } == 5)
        for root in [nil, Self.firstMessage] as [UInt64?] {
            var page: [Message] = []
            #expect(try statements(in: store) { page = try group.read(ThreadHistoryRead(history, root: root)) } == 5)
            #expect(page.count == 50)
        }
    }

    /// A page of one message looks everything up by itself.
    private func expectPagesMatchSingleMessages(for member: UserID, in group: LedGroup) throws {
        let store = group.replica.store
        let reader = try reader(member, in: group)
        for range in reader.history {
            let seqs = (range.after..<(range.through ?? range.after)).compactMap { reader.message($0 + 1) }
            let single = try seqs.flatMap { try store.page($0).messages }
            let root = single.first { $0.message.details?.replies != nil }?.message.seq ?? 1
            for (descending, limit) in [(false, 1_000), (true, 1_000), (true, 7)] {
                var query = reader.messages(in: range, limit: limit)
                query.descending = descending
                func expected(where isWanted: (Message) -> Bool) -> [LoggedMessage] {
                    Array((descending ? single.reversed() : single).filter { isWanted($0.message) }.prefix(limit))
                }
                #expect(try store.page(query).messages == expected { _ in true })
                #expect(try store.page(query, inThread: root).messages == expected { $0.details?.thread?.root == root })
                let mainLine = expected { $0.details?.thread?.isAlsoInMain != false }
                #expect(try store.page(query, inThread: nil).messages == mainLine)
            }
        }
    }

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func aPageShowsMessagesAsTheyAreReadAlone(seed: UInt64) throws {
        var group = try newGroup()
        var generator = SeededGenerator(seed: seed)
        for _ in 0..<300 { try act(in: &group, using: &generator) }
        try group.replica.flush()
        for table in ["thread_replies", "reactions", "votes", "expiring"] {
            #expect(try group.replica.count(table) > 0, "\(table)")
        }
        for time: Int64 in [1, 1_150_000] {
            group.time = time
            for member in Self.members.suffix(3) { try expectPagesMatchSingleMessages(for: member, in: group) }
        }
    }

    @Test func aPageCountsMoreRepliesThanItReadsAhead() throws {
        var group = try newGroup()
        group.send(by: group.ada)
        try group.reply(to: Self.firstMessage + 1, by: user(2))
        var details = MessageDetails()
        details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: Self.firstMessage, user: user(2)))
        for _ in 0...RelatedRows.maxReplies { group.send(by: user(2), details) }
        let page = try group.read(
            HistoryRead(of: group.id, for: group.ada, before: Self.firstMessage + 2, after: nil, limit: 50))
        #expect(page.map { Int($0.details?.replies?.count ?? 0) } == [1, RelatedRows.maxReplies + 1])
    }

    // MARK: Memberships

    private func expectViewsMatchWholeConversations(_ ids: [ConversationID], in store: SQLiteStore) throws {
        let whole = try store.lookUp(StateRequest(conversations: ids), of: 3).conversations.compactMap(\.conversation)
        for member in Self.members {
            let rows = try store.lookUp(StateRequest(memberships: [member]), of: 3)
            let views = try #require(rows.memberships.first).memberships.views
            let expected = whole.filter { $0.members.isCurrentOrFormer(member) }.map { $0.view(for: member) }
            #expect(views.map(\.row) == expected.map(\.row))
            #expect(views.map(\.lastReplySeq) == expected.map(\.lastReplySeq))
            #expect(views.map(\.access.rules) == expected.map(\.access.rules))
            #expect(views.map { $0.members.row(of: member) } == expected.map { $0.members.row(of: member) })
            #expect(views.map { $0.cursors.slots.map { "\($0)" } } == expected.map { $0.cursors.slots.map { "\($0)" } })
        }
    }

    @Test func aUsersConversationsInAPartitionTakeOneStatement() throws {
        var group = try newGroup()
        var generator = SeededGenerator(seed: 1)
        for _ in 0..<150 { try act(in: &group, using: &generator) }
        let ids = (1...8).map { conversation($0) }
        for id in ids.dropFirst() { group.replica.apply(.create(id)) }
        group.apply(ChangeConversationCommand(ids[2], by: group.ada, rules: RulesChange(history: .all)))
        group.replica.apply(.text(1_000, to: ids[3], session: 1_000))
        try group.replica.flush()
        let store = group.replica.store
        #expect(try group.replica.count("conversation_rules") == 1)
        try expectViewsMatchWholeConversations(ids, in: store)
        for limit in [7, 8] {
            var rows = StateRows()
            let request = StateRequest(memberships: [user(2)], membershipLimit: limit)
            #expect(try statements(in: store) { rows = try store.lookUp(request, of: 3) } == 1)
            #expect(rows.memberships.map(\.memberships.views.count) == (limit == 8 ? [8] : []))
        }
    }

    // MARK: Badges

    @Test(arguments: 1...3 as ClosedRange<UInt64>) func quickCountsEqualFullOnes(seed: UInt64) throws {
        var group = try newGroup()
        var generator = SeededGenerator(seed: seed)
        var found: [QuickCount] = []
        for step in 0..<250 {
            try act(in: &group, using: &generator)
            try group.replica.flush()
            group.time = step.isMultiple(of: 2) ? 1 : 10_000_000
            let store = group.replica.store
            let readers = try Self.members.map { try reader($0, in: group) }
            for (reader, quick) in zip(readers, try store.quickCounts(for: readers)) {
                guard let quick else { continue }
                found.append(quick)
                for level in [NotifyLevel.all, .mentions] where quick.badge(at: level) != nil {
                    let preferences = NotifyPreferences(level: level, blocked: [user(3)])
                    let full = try BadgesRead.fullCounts(for: [reader], with: [preferences], in: store)
                    #expect(quick.badge(at: level) == full.first, "step \(step)")
                }
            }
        }
        #expect(found.contains { $0.inMainLine > 0 && $0.onlyInThreads > 0 })
    }

    @Test func aBadgeAfterAStartTakesThreeStatementsInAChatWithThreads() throws {
        var group = try newGroup()
        for member in Self.members.dropFirst() {
            try group.reply(to: Self.firstMessage, by: member, mentioning: [group.ada])
            group.send(by: member)
        }
        try group.replica.flush()
        try group.replica.restart()
        var badges: [UInt64] = []
        let count = try statements(in: group.replica.store) { badges = try group.read(BadgesRead(of: Self.members)) }
        #expect(badges == [8, 6, 4, 2, 0])
        #expect(count <= 2 + 3 * Self.members.count)
    }

    // MARK: Checksums

    private enum Reading: Sendable { case page, memberships, badges }

    private static let damages: [(reading: Reading, table: String, change: String)] = [
        (.page, "message_changes", "seq = seq + 1"), (.page, "reactions", "emoji = 'x'"),
        (.page, "votes", "options = '0'"), (.page, "expiring", "expires_at = 5"),
        (.memberships, "memberships", "id = zeroblob(16)"), (.memberships, "conversation_keys", "id = zeroblob(16)"),
        (.memberships, "conversation_keys", "key = 77"), (.memberships, "conversations", "ttl = 9"),
        (.memberships, "messages", "number = 9"), (.memberships, "members", "has_written = 7"),
        (.memberships, "cursors", "seq = 9"), (.memberships, "conversation_rules", "crc = 0"),
        (.badges, "messages", "number = 9"), (.badges, "thread_follows", "read = 9"),
    ]

    @Test(arguments: damages.indices) func joinedRowsAreChecked(place: Int) throws {
        let (reading, table, change) = Self.damages[place]
        var group = try newGroup()
        let bob = user(2)
        var details = MessageDetails(mentions: [], ttl: 3_600)
        details.poll = Poll(options: ["a", "b"], isMultiple: false)
        group.send(by: bob, details)
        try group.change(PollChange(users: [UserVotes(user: bob, options: [1])]).kind, Self.firstMessage + 1, by: bob)
        let reaction = ReactionChange(users: [UserReactions(user: bob, emoji: ["👍"])])
        try group.change(.reactions(reaction), Self.firstMessage, by: bob)
        try group.reply(to: Self.firstMessage, by: group.ada)
        group.apply(
            MarkThreadsCommand([ThreadMark(user: bob, conversation: group.id, root: ThreadFollow.allThreads, seq: 6)]))
        group.apply(ChangeConversationCommand(group.id, by: group.ada, rules: RulesChange(history: .all)))
        group.send(by: group.ada)
        try group.replica.flush()
        let reader = try reader(bob, in: group)
        let store = group.replica.store
        try group.replica.execute("UPDATE \(table) SET \(change)")
        #expect(throws: StoreError.damagedState(3, "partition 3, \(table): a row's checksum does not match")) {
            switch reading {
            case .page: _ = try store.page(reader.messages(in: reader.received, limit: 50))
            case .memberships: _ = try store.lookUp(StateRequest(memberships: [bob]), of: 3)
            case .badges: _ = try store.quickCounts(for: [reader])
            }
        }
    }
}
