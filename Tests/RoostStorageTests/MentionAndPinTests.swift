import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

@Suite struct MentionAndPinTests {
    private var group: LedGroup
    private let ada: UserID = user(1)
    private let bob: UserID = user(2)

    init() throws { group = try LedGroup() }

    private mutating func mentions(
        before: UInt64? = nil, after: UInt64? = nil, limit: UInt32 = 50, line: UInt64? = nil, blocked: [UserID] = []
    ) throws -> [UInt64] {
        let page: HistoryRead = HistoryRead(of: group.id, for: ada, before: before, after: after, limit: limit)
        return try group.read(MentionsRead(page, line: line, blocked: blocked)).map(\.seq)
    }

    private mutating func pinChanges(for user: UserID, before: UInt64? = nil, limit: UInt32 = 50) throws -> [Message] {
        try group.read(PinChangesRead(HistoryRead(of: group.id, for: user, before: before, after: nil, limit: limit)))
    }

    @Test mutating func mentionsArePagedAndAgreeWithTheCount() throws {
        for users in [[ada], [], [.everybody], [bob], [ada, .everybody]] {
            group.send(by: bob, MessageDetails(mentions: users))
        }
        #expect(try mentions() == [5, 3, 1])
        #expect(try group.read(ConversationRead(group.id, for: ada))?.reading?.mentions == 3)
        #expect(try mentions(before: 5, limit: 1) == [3])
        #expect(try mentions(after: 0, limit: 2) == [1, 3])
        #expect(try mentions(blocked: [bob]) == [])
        group.send(by: ada, MessageDetails(mentions: [.everybody]))
        #expect(try mentions(limit: 1) == [5])
    }

    @Test mutating func mentionsFollowEditsAndGoWithTheirMessages() throws {
        for _ in 1...4 { group.send(by: bob, MessageDetails(mentions: [ada])) }
        group.send(by: bob, MessageDetails(mentions: [ada], ttl: 5))
        group.send(by: bob)
        try group.change(.edit, 1, by: bob, mentions: [])
        try group.change(.edit, 2, by: bob)
        try group.change(.delete, 3, by: bob)
        try group.change(.hide, 4, by: ada)
        try group.change(.edit, 6, by: bob, mentions: [ada])
        #expect(try mentions() == [6, 5, 2])
        group.time = .max / 2
        #expect(try mentions() == [6, 2])
    }

    @Test mutating func mentionsCanBeNarrowedToALine() throws {
        group.send(by: bob, MessageDetails(mentions: [ada]))
        for isAlsoInMain in [false, true] {
            var details: MessageDetails = MessageDetails(mentions: [ada])
            details.thread = try group.read(ThreadRootRead(conversation: group.id, seq: 1, user: bob))
            details.thread?.isAlsoInMain = isAlsoInMain
            group.send(by: bob, details)
        }
        #expect(try [mentions(), mentions(line: 0), mentions(line: 1)] == [[3, 2, 1], [3, 1], [3, 2]])
    }

    @Test mutating func aMentionIsFoundBehindAnyNumberThatAreSkipped() throws {
        let eve = user(3)
        group.apply(ChangeMembersCommand(conversation: group.id, actor: ada, users: [eve], action: .add))
        group.send(by: bob, MessageDetails(mentions: [ada]))
        for _ in 0...SQLiteStore.maxMentions { group.send(by: eve, MessageDetails(mentions: [.everybody])) }
        #expect(try mentions(limit: 1, blocked: [eve]) == [2])
        let preferences = NotifyPreferences(level: .mentions, blocked: [eve])
        #expect(try group.read(PriorityBadgesRead(of: [ada], preferences: [preferences])) == [1])
    }

    @Test mutating func eachMessageHasItsLatestPinChange() throws {
        for _ in 1...3 { group.send(by: ada) }
        for seq in 1...3 as ClosedRange<UInt64> { try group.change(.pin(true), seq, by: ada) }
        try group.change(.pin(false), 1, by: bob)
        try group.change(.delete, 3, by: ada)
        let changes: [Message] = try pinChanges(for: ada)
        #expect(changes.map(\.seq) == [7, 5] && changes.map(\.sender) == [bob, ada])
        #expect(changes.map(\.change?.target) == [1, 2] && changes.map(\.change?.kind) == [.pin(false), .pin(true)])
        #expect(try pinChanges(for: ada, limit: 1).map(\.seq) == [7])
        #expect(try pinChanges(for: ada, before: 7).map(\.seq) == [5])
    }

    @Test mutating func pinsOfMessagesThatTheUserCannotReadAreLeftOut() throws {
        for _ in 1...3 { group.send(by: bob) }
        for seq in 1...3 as ClosedRange<UInt64> { try group.change(.pin(true), seq, by: bob) }
        group.apply(SetMemberSettingsCommand(group.id, of: ada, clearedTo: 1))
        try group.change(.hide, 2, by: ada)
        #expect(try pinChanges(for: ada).map(\.change?.target) == [3])
        #expect(try pinChanges(for: bob).map(\.change?.target) == [3, 2, 1])
    }
}
