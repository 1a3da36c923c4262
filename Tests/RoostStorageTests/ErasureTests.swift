import Foundation
import GRDB
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// What a deleted account, and a replaced name, leave in the tables.
@Suite struct ErasureTests {
    /// Tables that hold names, texts or secrets of an account. `fill` must mark each, and `Feature.erase` clear it.
    private static let personal = [
        "accounts", "cursors", "device_links", "devices", "names", "push_lines", "push_marks", "reports",
        "scheduled_messages",
    ]
    /// Other tables with text or bytes. They hold ids, numbers, emoji, and what belongs to operators or to a group.
    private static let impersonal: Set = [
        "api_keys", "bases", "calls", "conversation_keys", "conversations", "expiring", "facts", "feeds", "files",
        "footprint_stages", "footprints", "hard_state",
        "installations", "members", "memberships", "mentions", "message_changes", "message_ids", "push_setup", "quotas",
        "reactions",
        "receipts_hidden", "ring", "send_orders", "signing_keys",
        "conversation_rules", "invites", "listings", "open_answers", "restraints", "sign_up_invites",
        "descriptions", "newcomers",
        // The row of a call names two devices, but is deleted half a minute after the call.
        "messages_above_marks", "choice_times", "frozen_totals", "voice_calls",
        "thread_follows", "thread_replies", "thread_sightings", "votes", "replaced_changes",
        "identity_links", "incoming_hooks", "teams", "group_erasures", "owed_touches", "team_removals",
    ]

    private let store: SQLiteStore
    private var state = PartitionState(partition: 0, limits: StateLimits(partitions: 1))
    private let ada = user(1)
    private let bob = user(2)
    private let group = conversation(1)
    private let file = FileID(UUID128(high: 1, low: 1))

    init() throws { store = try SQLiteStore(inMemory: .init()) }

    @discardableResult
    private mutating func apply(_ command: Command) throws -> CommandResult? {
        let index = state.appliedIndex + 1
        let entry = entry(index, stamp: Int64(index), command)
        var output = ApplyOutput()
        state.apply(index: index, term: 1, try #require(entry.stamped), known: store, into: &output)
        try store.commit([
            PartitionWrite(
                partition: 0, entries: [entry], changes: output.changes, appliedIndex: index, lastStamp: Int64(index))
        ])
        state.stateDurable(through: index)
        return output.results.last?.result
    }

    private mutating func apply(_ commands: any StoredCommand...) throws {
        for command in commands { try apply(.other(command)) }
    }

    private mutating func send(by sender: UserID, on name: String, _ change: MessageChange.Kind? = nil) throws {
        let id = state.appliedIndex
        try apply(
            .send(
                SendCommand(
                    conversation: group, peer: nil, sender: sender, device: device(name), id: message(id), type: "text",
                    content: ByteBuffer(string: "1"),
                    order: SendOrder(session: SessionID(id), run: 1, counter: 1, base: 1),
                    change: change.map { MessageChange(target: 1, author: sender, kind: $0) })))
    }

    /// Whatever Ada writes has "mark" in it.
    private mutating func fill() throws {
        let profile = UserProfile(name: "mark", avatar: "mark", meta: "\"mark\"", about: "mark")
        let (phone, lost) = (device("mark-phone"), device("mark-lost"))
        try apply(
            AccountRecord(
                user: ada, username: "mark", passwordHash: "mark", role: .user, profile: profile, createdAt: 0),
            AccountRecord(user: bob, username: "bob", passwordHash: "h", role: .user, createdAt: 0),
            RegisterDeviceCommand(user: ada, device: phone, startAt: 0),
            RegisterDeviceCommand(user: ada, device: lost, startAt: 0),
            CreateConversationCommand(id: group, type: .group, name: nil, creator: ada, members: [bob]))
        try send(by: ada, on: phone.text)
        try send(by: bob, on: "desk")
        for change in [.edit, .pin(true)] as [MessageChange.Kind] { try send(by: ada, on: lost.text, change) }
        let later = SendCommand(
            conversation: group, peer: nil, sender: ada, device: .server, id: message(99), type: "text",
            content: ByteBuffer(string: "\"mark\""), order: .none)
        try apply(ScheduleCommand(ScheduledMessage(later, dueAt: .max, in: .zero), replaces: false))
        try linkDevice()
        let cursors = [(ada, phone), (ada, lost), (bob, device("desk"))].map {
            CursorAdvance(user: $0, device: $1, conversation: group, seq: 2)
        }
        try apply(
            AdvanceCursorsCommand(cursors),
            AdvancePushMarksCommand([PushMark(PushTarget(conversation: group, user: ada, device: phone), shown: 2)]),
            AdvanceLineMarksCommand([LineMarks(PushTarget(conversation: group, user: ada, device: phone), [])]),
            MessageReport(conversation: group, seq: 2, reporter: ada, reason: "mark"),
            FileCommand(file, .announce(Attachment(file: file, name: "mark"), owner: ada, cost: 0)),
            // Its cursor stays, as when the `DropCursorsCommand` is lost.
            ChangeAccountCommand(ada, .disabled(true)), RevokeTokensCommand(user: ada, .device(lost, keeping: nil)),
            ChangeAccountCommand(ada, .disabled(false)))
    }

    private mutating func linkDevice() throws {
        let token = TokenStamp(id: .zero, generation: 0, expires: .max)
        var link = DeviceLink(InviteID(.zero), for: try #require(state.account(ada)), by: token, on: nil, at: 0)
        link.claim = DeviceLink.Claim(ticket: link.id, device: device("tablet"), deviceName: "mark", digits: 1)
        link.approval = DeviceLink.Approval(token: token, device: nil, role: .user, isRenewable: true)
        try apply(
            DeviceLinkCommand(link.id, .create(link), at: 0), RegisterLinkedDeviceCommand(of: link, token: token, at: 0)
        )
    }

    private func markedTables() throws -> [String] {
        try store.read { db in
            try CheckedTable.all.map(\.name).sorted().filter { table in
                try GRDB.Row.fetchAll(db, sql: "SELECT * FROM \(table)").flatMap(\.databaseValues).contains {
                    Data.fromDatabaseValue($0)?.range(of: Data("mark".utf8)) != nil
                }
            }
        }
    }

    private func events() throws -> MessagePage {
        try store.page(
            MessageQuery(
                partition: 0, conversation: group, wanted: .everything, at: 0, after: 0, before: .max, limit: 99,
                maxBytes: .max))
    }

    @Test func everyTableIsErasedOrHoldsNothingPersonal() throws {
        let sql = "SELECT 1 FROM pragma_table_info(?) WHERE type != 'INTEGER'"
        let tables = try store.read { db in
            try CheckedTable.all.map(\.name).filter { try db.firstInteger(sql, $0) != nil }
        }
        #expect(Set(tables).subtracting(Self.impersonal).sorted() == Self.personal)
    }

    @Test mutating func noTableKeepsAnErasedAccount() throws {
        try fill()
        #expect(try markedTables() == Self.personal)
        #expect(try apply(Command(EraseAccountCommand(ada, in: 0))) == .rejected(.invalid), "it is not deleted")
        try apply(ChangeAccountCommand(ada, .deleted(.keepMessages)))
        #expect(try store.accountsToErase(partition: 0, limit: 9).isEmpty)
        try apply(ChangeAccountCommand(ada, .cleanedUp))
        #expect(try store.accountsToErase(partition: 0, limit: 9) == [ada])
        try apply(EraseAccountCommand(ada, in: 0), EraseAccountCommand(ada, in: 0))
        #expect(try markedTables().isEmpty && store.accountsToErase(partition: 0, limit: 9).isEmpty)
        #expect(state.files[file]?.stage == .removed && state.reports.count == 1)
        #expect(state.cursors(of: group, [ada, bob]).map(\.device.text) == ["*", "*", "desk"])
        #expect(try store.wholeState(0).cursors == state.cursors(of: group, [ada, bob]))
        let again = AccountRecord(user: ada, username: "mark", passwordHash: "h", role: .user, createdAt: 1)
        #expect(try apply(Command(again)) == .rejected(.conflict))
    }

    @Test mutating func aUsedResetLinkDoesNotMarkAnAccountForErasure() throws {
        var account = AccountRecord(user: user(77), username: "forgetful", passwordHash: "h", role: .user, createdAt: 1)
        var link = ResetLink(InviteID(.zero), for: account, by: nil, at: 1)
        link.isUsed = true
        account.security.resetLink = link
        try apply(account)
        #expect(try store.accountsToErase(partition: 0, limit: 9).isEmpty)
        try apply(ChangeAccountCommand(account.user, .deleted(.keepMessages)))
        try apply(ChangeAccountCommand(account.user, .cleanedUp))
        #expect(try store.accountsToErase(partition: 0, limit: 9) == [account.user])
    }

    @Test mutating func eventsLoseTheNameOfTheirDeviceAndNothingElse() throws {
        try fill()
        var expected = try events().messages.map(\.message)
        for place in [0, 2, 3] { expected[place].originDevice = .erased }
        let all = UnsignCommand(ada, in: group, after: 0, through: 4)
        #expect(try store.signatures(for: all, partition: 0) == (4, nil))
        #expect(try store.read { try SignedEvents(all, 0, maxBytes: 1, $0).reached } == 1)
        try apply(all)
        #expect(try events().messages.map(\.message) == expected)
        #expect(try store.signatures(for: all, partition: 0) == (nil, nil))
    }

    @Test(arguments: [false, true]) mutating func aGroupKeepsOnlyItsLastName(isOfVersion1: Bool) throws {
        try apply(
            CreateConversationCommand(id: group, type: .group, name: "mark", creator: ada, members: [bob]),
            ChangeConversationCommand(group, by: ada, name: "mark 2", avatar: "mark"),
            ChangeConversationCommand(group, by: ada, name: "last", avatar: .some(nil)))
        if isOfVersion1 {
            let first = MessageChange(target: 1, author: ada, kind: .conversation(name: "mark 2", avatar: "mark"))
            try store.writer.write { db in
                try db.insert(.messageChanges, 1, 1, Int(ChangeKind.conversation.rawValue), 1, first.encoded)
                try StateRowWriter.eraseFormerNames(db)
            }
        }
        let page = try events()
        #expect(page.messages.map(\.message.change?.kind) == [.conversation(name: "last", avatar: nil)])
        #expect(try !page.isBehind && markedTables().isEmpty)
    }
}
