import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// A group of ada and bob. Reads are answered as its leader would.
struct LedGroup {
    let id = conversation(1)
    let ada = user(1)
    var replica: ApplyingReplica
    var time: Int64 = 1

    init() throws {
        replica = try ApplyingReplica()
        replica.apply(.create(id, name: "group"))
    }

    @discardableResult
    mutating func apply(_ command: some StoredCommand) -> CommandResult? {
        replica.apply(Command(command)).results.last?.result
    }

    @discardableResult
    mutating func send(by sender: UserID, _ details: MessageDetails? = nil) -> ApplyOutput {
        let number = replica.lastIndex
        let send = SendCommand(
            conversation: id, peer: nil, sender: sender, device: device("d"), id: message(number), type: "text",
            content: ByteBuffer(string: "\"hi\""),
            order: SendOrder(session: SessionID(number), run: 1, counter: 1, base: 1), details: details)
        return replica.apply(.send(send))
    }

    /// Returns the refusal, or applies the change.
    @discardableResult
    mutating func change(
        _ kind: MessageChange.Kind, _ seq: UInt64, by user: UserID, mentions: [UserID]? = nil,
        content: String = "\"new\""
    ) throws
        -> Rejection?
    {
        var send = SendCommand(kind, of: seq, in: id, by: user, id: message(replica.lastIndex))
        send.device = device("d")
        if kind == .edit { (send.type, send.content) = ("text", ByteBuffer(string: content)) }
        send.details = mentions.map { MessageDetails(mentions: $0) }
        let target = try #require(try read(HistoryRead(of: id, for: ada, before: seq + 1, after: nil, limit: 1)).first)
        if let refusal = replica.state.refusal(of: send, try #require(send.change), of: target) { return refusal }
        send = send.completed(for: target, hasExpired: false)
        if let tally = kind.tally {
            let stored = try replica.store.choices(in: tally.table, partition: 3, conversation: id, target: seq)
            send.change?.kind = tally.gathering(tally.choices, with: stored, for: target).kind
        }
        replica.apply(.send(send))
        return nil
    }

    mutating func read<Read: PartitionRead>(_ read: Read) throws -> Read.Answer {
        try replica.flush()
        let view = ReplicaView(
            state: replica.state, known: replica.store, node: "a", time: time,
            generation: Generation(term: 1, count: 1),
            isGone: false, group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        var step = read.answer(in: view)
        while case .lookUp(_, _, let job, _) = step { step = try job(replica.store)(view) }
        if case .answer(let answer) = step { return answer }
        if case .refuse(let rejection) = step { throw rejection }
        throw Rejection.unavailable
    }

    /// Makes the tables anew from what is left of the log.
    mutating func replay() throws {
        try replica.flush()
        let commands = try replica.rows().compactMap { $0.stamped?.command }
        replica = try ApplyingReplica()
        for command in commands { replica.apply(command) }
    }
}

extension LedGroup {
    mutating func reply(
        to seq: UInt64, by sender: UserID, mentioning users: [UserID] = [], inMain: Bool = false, ttl: UInt32? = nil
    ) throws {
        var details = MessageDetails(mentions: users, ttl: ttl)
        var reply = try read(ThreadRootRead(conversation: id, seq: seq, user: sender))
        (reply.isAlsoInMain, reply.mentioned, reply.isRevised) = (inMain, users, true)
        details.thread = reply
        send(by: sender, details)
    }

    /// `unread`, `mentions` and `thread_unread`.
    fileprivate mutating func counts(_ user: UserID) throws -> [UInt64] {
        let reading = try reading(user)
        return [reading.unread, reading.mentions, reading.details?.threads.unread.messages ?? 0]
    }

    fileprivate mutating func reading(_ user: UserID) throws -> ReadingState {
        try #require(try read(ConversationRead(id, for: user))?.reading)
    }

    fileprivate mutating func thread(_ seq: UInt64, _ user: UserID) throws -> MemberThread {
        try read(ThreadRead(ThreadRootRead(conversation: id, seq: seq, user: user)))
    }

    fileprivate mutating func page(_ root: UInt64?, before: UInt64? = nil, after: UInt64? = nil, limit: UInt32 = 50)
        throws -> [UInt64]
    {
        try read(
            ThreadHistoryRead(HistoryRead(of: id, for: ada, before: before, after: after, limit: limit), root: root)
        )
        .map(\.seq)
    }

    fileprivate mutating func mark(_ root: UInt64, _ seq: UInt64, by user: UserID) {
        apply(MarkThreadsCommand([ThreadMark(user: user, conversation: id, root: root, seq: seq)]))
    }
}

@Suite struct ThreadTests {
    private var group: LedGroup
    private let ada = user(1)
    private let bob = user(2)
    private let eve = user(3)

    init() throws {
        group = try LedGroup()
        group.send(by: ada)
    }

    @Test mutating func theMainLineAndEachThreadHaveTheirOwnMarks() throws {
        group.send(by: ada)
        try group.reply(to: 1, by: bob, mentioning: [ada])
        try group.reply(to: 3, by: bob, inMain: true)
        try group.reply(to: 2, by: bob)
        #expect(try group.counts(bob) == [2, 0, 0], "replying reads nothing in the main line")
        #expect(try group.counts(ada) == [1, 0, 3])
        #expect(try group.thread(1, ada).mentions == 1)
        #expect(try group.page(1) == [4, 3] && group.page(nil) == [4, 2, 1])

        #expect(group.send(by: ada).threadNews.map(\.user) == [ada], "her devices must learn the new count")
        #expect(try group.counts(ada) == [0, 0, 2], "only the reply that is in the main line was read there")
        group.mark(1, 3, by: ada)
        group.mark(1, 1, by: ada)
        group.mark(2, 99, by: ada)
        #expect(try group.counts(ada) == [0, 0, 1])
        group.mark(ThreadFollow.allThreads, 6, by: ada)
        #expect(try group.counts(ada) == [0, 0, 0])
    }

    @Test mutating func changesNeverCountAndWhatIsGoneStopsCounting() throws {
        for _ in 2...4 { try group.reply(to: 1, by: bob) }
        try group.reply(to: 1, by: bob, ttl: 5)
        try group.change(.reactions(ReactionChange(users: [UserReactions(user: bob, emoji: ["👍"])])), 2, by: bob)
        try group.change(.edit, 2, by: bob)
        #expect(try group.counts(ada) == [0, 0, 4])
        try group.change(.delete, 3, by: bob)
        try group.change(.hide, 4, by: ada)
        group.time = 10_000_000
        #expect(try group.counts(ada) == [0, 0, 1])
        #expect(try group.thread(1, ada).replies.map { [$0.count, $0.lastSeq] } == [1, 2])
        #expect(try group.page(1) == [5, 3, 2] && group.page(nil) == [1], "placeholders stay in the thread")
    }

    @Test mutating func whoFollowsSurvivesAReplayOfStrippedEntries() throws {
        group.apply(ChangeMembersCommand(conversation: group.id, actor: ada, users: [eve], action: .add))
        group.send(by: bob)
        try group.reply(to: 3, by: bob)
        try group.reply(to: 3, by: bob, mentioning: [ada])
        try group.reply(to: 3, by: ada)
        try group.change(.delete, 5, by: bob)
        group.apply(FollowThreadCommand(conversation: group.id, root: 3, user: bob, isFollowing: false))
        try group.reply(to: 3, by: ada)
        #expect(try group.thread(3, eve).isFollowing == false)
        try group.change(.edit, 6, by: ada, mentions: [eve])
        for _ in 1...2 {
            let threads = try [ada, bob, eve].map { try group.thread(3, $0) }
            #expect(threads.map(\.isFollowing) == [true, false, true] && threads.map(\.unread) == [0, 0, 2])
            try group.replay()
        }
    }

    @Test mutating func whoIsMentionedByAnEditOfTheRootFollowsFromTheNextReply() throws {
        try group.reply(to: 1, by: ada)
        try group.change(.edit, 1, by: ada, mentions: [bob])
        #expect(try group.thread(1, bob).isFollowing == false && group.counts(bob).last == 0)
        try group.reply(to: 1, by: ada)
        #expect(try group.thread(1, bob).isFollowing == true && group.counts(bob).last == 2)
    }

    @Test mutating func aReplyToEverybodyIsAMentionForThoseWhoDoNotFollow() throws {
        try group.reply(to: 1, by: ada)
        #expect(try group.counts(bob) == [1, 0, 0])
        try group.reply(to: 1, by: ada, mentioning: [.everybody])
        for _ in 1...2 {
            #expect(try group.counts(bob) == [1, 0, 1] && group.reading(bob).details?.threads.unread.mentions == 1)
            #expect(try group.thread(1, bob).isFollowing == true)
            try group.replay()
        }
    }

    @Test mutating func aReplyInAnotherThreadIsNotTheLastMessageAndDoesNotLiftTheChat() throws {
        let before = try group.reading(bob)
        try group.reply(to: 1, by: ada)
        let (his, hers) = try (group.reading(bob), group.reading(ada))
        #expect(his.lastMessage?.seq == 1 && his.details?.activeAt == before.details?.activeAt)
        #expect(hers.lastMessage?.seq == 2 && hers.details?.activeAt == hers.lastMessage?.sentAt)
    }

    @Test mutating func aReplyThatIsAlsoInTheMainLineIsReadInEitherPlace() throws {
        try group.reply(to: 1, by: bob, mentioning: [ada], inMain: true)
        try group.reply(to: 1, by: bob, inMain: true)
        #expect(try group.counts(ada) == [2, 1, 2] && group.reading(ada).details?.threads.onlyInThreads == 0)
        group.mark(1, 2, by: ada)
        #expect(try group.counts(ada) == [1, 0, 1])
        group.send(by: ada)
        #expect(try group.counts(ada) == [0, 0, 0])
    }

    @Test mutating func aMentionInTheOldestOfManyFollowedThreadsIsCountedAndListed() throws {
        for _ in 2...2_000 { group.send(by: ada) }
        var details = MessageDetails()
        details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: ada))
        for root in UInt64(1)...2_000 {
            details.thread?.root = root
            group.send(by: ada, details)
        }
        try group.reply(to: 1, by: bob, mentioning: [ada])
        #expect(try group.counts(ada) == [0, 0, 1] && group.reading(ada).details?.threads.unread.mentions == 1)
        for onlyUnread in [true, false] {
            let read = ThreadsRead(user: ada, after: nil, limit: 1, onlyUnread: onlyUnread, withRoots: false)
            #expect(try group.read(read).threads.map { [$0.seq, $0.mentions] } == [[1, 1]])
        }
    }

    @Test mutating func allFollowedThreadsAreCountedAndListedBehindManyOtherReplies() throws {
        let roots: ClosedRange<UInt64> = 1...1_001
        for _ in roots.dropFirst() { group.send(by: ada) }
        group.send(by: bob)
        var details = MessageDetails()
        details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: bob))
        for root in roots {
            details.thread?.root = root
            group.send(by: bob, details)
        }
        details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: roots.upperBound + 1, user: bob))
        for _ in 0..<10_000 { group.send(by: bob, details) }
        #expect(try group.counts(ada) == [1, 0, 1_001])
        for onlyUnread in [true, false] {
            var read = ThreadsRead(user: ada, after: nil, limit: 1_000, onlyUnread: onlyUnread, withRoots: false)
            read.after = try group.read(read).threads.last?.place
            #expect(try group.read(read).threads.map(\.seq) == [1])
        }
        group.apply(FollowThreadCommand(conversation: group.id, root: 1_002, user: ada, isFollowing: true))
        for _ in 0..<10_000 { group.send(by: bob, details) }
        #expect(try group.counts(ada) == [1, 0, 11_001] && group.read(BadgesRead(of: [ada])) == [11_002])
        let root = try #require(try group.thread(1_002, ada).root)
        #expect(root.details?.replies?.count == 20_000)
        try group.change(.delete, 2_004, by: bob)
        let changed = try #require(try group.thread(1_002, ada).root)
        #expect(changed.details?.replies?.count == 19_999 && changed.revision > root.revision)
    }

    @Test mutating func aRootsRevisionRisesWithAllThatItsReaderIsShown() throws {
        var revisions: [UInt64] = []
        func note() throws {
            let page = try group.read(HistoryRead(of: group.id, for: ada, before: 2, after: nil, limit: 1))
            revisions += page.map(\.revision)
        }
        try note()
        for _ in 2...3 { try group.reply(to: 1, by: bob) }
        try note()
        for (kind, seq, user) in [
            (MessageChange.Kind.edit, UInt64(1), ada), (.edit, 2, bob), (.delete, 2, bob), (.hide, 3, ada),
        ] {
            try group.change(kind, seq, by: user)
            try note()
        }
        #expect(revisions == [1, 3, 4, 4, 6, 7])
    }

    @Test mutating func aThreadOutlivesItsRoot() throws {
        try group.reply(to: 1, by: bob)
        group.apply(ChangeMembersCommand(conversation: group.id, actor: ada, users: [eve], action: .add))
        #expect(throws: Rejection.unknownMessage) { try group.thread(1, eve) }
        try group.reply(to: 1, by: bob)
        try group.reply(to: 1, by: eve)
        let seen = try group.thread(1, eve)
        #expect(seen.root == nil && seen.replies?.count == 2 && seen.replies?.users == [eve, bob])

        try group.change(.delete, 1, by: ada)
        let root = try #require(
            try group.read(HistoryRead(of: group.id, for: bob, before: 2, after: nil, limit: 1)).first)
        #expect(root.state?.isDeleted == true && root.details?.replies?.count == 3)

        for command in Command.removal(through: 4, in: group.id) { group.replica.apply(command) }
        #expect(try group.counts(ada) == [0, 0, 1] && group.thread(1, ada).replies?.count == 1)
        for command in Command.removal(through: 6, in: group.id) { group.replica.apply(command) }
        try group.replica.flush()
        #expect(try group.replica.count("thread_follows") + group.replica.count("thread_replies") == 0)
    }

    @Test mutating func aReplyWhoseRootWasNotLookedUpIsRefused() {
        var details = MessageDetails()
        details.thread = ThreadReply(root: 1)
        #expect(group.send(by: bob, details).results.last?.result == .rejected(.unknownMessage))
    }

    @Test mutating func theMainLineIsPagedOverLongRunsOfReplies() throws {
        var details = MessageDetails()
        details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: bob))
        for run in [1_100, 1_024, 0] {
            for _ in 0..<run { group.send(by: bob, details) }
            group.send(by: ada)
        }
        let main: [UInt64] = [1, 1_102, 2_127, 2_128]
        #expect(try group.page(nil) == main.reversed() && group.page(nil, after: 0) == main)
        #expect(
            try group.page(nil, before: 2_127, limit: 1) == [1_102] && group.page(nil, after: 1, limit: 1) == [1_102])
        #expect(try group.counts(bob) == [4, 0, 0] && group.counts(ada) == [0, 0, 2_124])
    }

    @Test mutating func followedThreadsAreListedByTheirLastReply() throws {
        for _ in 2...3 { group.send(by: ada) }
        for root: UInt64 in [2, 1, 3, 1] { try group.reply(to: root, by: bob) }
        group.mark(3, 6, by: ada)
        var read = ThreadsRead(user: ada, after: nil, limit: 2, onlyUnread: false, withRoots: true)
        let first = try group.read(read)
        #expect(first.threads.map(\.root?.seq) == [1, 3] && first.hasMore)
        read.after = first.threads.last?.place
        let second = try group.read(read)
        #expect(second.threads.map(\.seq) == [2] && !second.hasMore)
        #expect(ThreadPage.joining([second, first], limit: 9) == first, "the first page's partition may have more")
        (read.after, read.onlyUnread) = (nil, true)
        #expect(try group.read(read).threads.map(\.seq) == [1, 2])
    }
}
