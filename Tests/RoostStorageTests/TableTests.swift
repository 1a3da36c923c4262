import GRDB
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

@Suite struct TableTests {
    /// A table's number seeds its checksums. With another one, every stored row would look damaged.
    @Test func numbersAreFrozen() {
        let frozen: [UInt64: String] = [
            1: "facts", 2: "hard_state", 3: "applied", 4: "accounts", 5: "devices", 6: "signing_keys",
            7: "api_keys", 8: "conversation_keys", 9: "conversations", 10: "members", 11: "cursors", 12: "messages",
            13: "message_changes", 14: "reactions", 15: "mentions", 16: "expiring", 17: "push_marks",
            18: "message_ids", 19: "calls", 20: "commits", 21: "feeds", 22: "ring", 23: "names", 24: "reports",
            25: "receipts_hidden", 26: "files", 27: "push_setup", 28: "send_orders", 29: "memberships",
            30: "quotas", 31: "totals", 32: "bases", 33: "installations", 34: "removals",
            40: "footprints", 41: "footprint_stages", 42: "conversation_rules", 43: "invites", 44: "restraints",
            45: "sign_up_invites", 46: "listings", 47: "attachments", 48: "open_answers", 49: "votes",
            50: "thread_replies", 51: "thread_follows", 52: "push_lines",
            55: "descriptions", 56: "newcomers",
            60: "voice_calls", 61: "messages_above_marks",
            70: "replaced_changes", 71: "thread_sightings", 72: "identity_links", 73: "incoming_hooks",
            74: "choice_times", 75: "frozen_totals", 76: "teams", 77: "group_erasures", 78: "scheduled_messages",
            79: "owed_touches", 80: "team_removals", 81: "device_links", 82: "list_changes",
        ]
        #expect(CheckedTable.all.map(\.number) == frozen.keys.sorted())
        for table in CheckedTable.all { #expect(frozen[table.number] == table.name) }
    }

    /// A table that no feature lists would be neither scrubbed nor emptied for a rebuild.
    @Test func theMigrationsCreateWhatIsDeclared() throws {
        let database = try DatabaseQueue()
        try Schema.prepare(database)
        try database.read { (db: Database) throws in
            let sql = "SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE c.name = 'crc'"
            #expect(try String.fetchSet(db, sql: sql) == Set(CheckedTable.all.map(\.name) + ["log"]))
            for table in CheckedTable.all {
                #expect(try db.columns(in: table.name).map(\.name) == table.columns + ["crc"])
                #expect(try db.primaryKey(table.name).columns == Array(table.columns.prefix(table.keyCount)))
            }
        }
    }

    private static let samples: [any TableRow] = [
        RulesRow(conversation: conversation(1), rules: ConversationRules(history: .all, slowSeconds: 3)),
        GroupInvite(conversation: conversation(1), invite: Invite(id: InviteID(.zero), createdAt: 1, maxUses: 2)),
        RestraintRow(conversation: conversation(1), restraint: Restraint(of: user(1), isBanned: true, wroteAt: 4)),
        Invite(id: InviteID(.zero), createdAt: 1, expiresAt: 2),
        Listing(id: conversation(1), type: .channel, name: "n", avatar: nil, memberCount: 3),
        Newcomer(key: .init(user: user(1), createdAt: 2), groups: [conversation(1)]),
        Ring(version: 3, members: [RingMember(node: "a", host: "h", peerPort: 1, clientPort: 2, adminPort: 3)]),
        CallRow(caller: RaftPeer(node: "a", store: StoreID(.max)), id: 2, oldest: 1, answer: .done, index: 4),
        DescriptionRow(conversation: conversation(1), text: "d"),
        ReceiptsHidden(user: user(1)),
        DeviceRecord(user: user(1), device: device("d"), startAt: 1, createdAt: 2, seenAt: 3),
        FileRecord(id: FileID(.zero), owner: user(1), size: 1, index: 2, createdAt: 3, chargedUntil: 4),
        AttachmentRow(conversation: conversation(1), seq: 3),
        Footprint(of: user(1), PartitionSet([3, 700])), FootprintProgress(.swept, in: .zero),
        SigningKey(id: "k", secret: ByteBuffer(string: "s"), createdAt: 1, activeAt: 2),
        APIKeyList(keys: [APIKey(id: .zero, name: "n", scope: .read, hash: ByteBuffer(string: "h"), createdAt: 1)]),
        PushSetup(in: 4, key: ByteBuffer(string: "k"), isOn: true),
        PushMark(.init(conversation: conversation(1), user: user(1), device: device("d")), settled: 3, shown: 2),
        LineMarks(
            .init(conversation: conversation(1), user: user(1), device: device("d")), [LineMark(id: 1, shown: 2)]),
        MessageReport(conversation: conversation(1), seq: 1, reporter: user(2), reason: "r", reportedAt: 2),
        FeedCursor(name: "f", index: .max, pauseReason: "p"),
        OpenAnswer(id: AnswerID(conversation(1), 3), sender: user(1)),
        VoiceCall(
            .init(MessageID(.zero), in: conversation(1)), from: .init(user(1), on: device("d")), to: user(2),
            isVideo: true, at: 3),
        ReplacedChange(
            ChangeIdentity(user: user(1), id: MessageID(.zero), contentHash: .max),
            by: ChangeEvent(conversation: conversation(1), target: 3, seq: 4, sentAt: 6)),
        IdentityLink(from: user(1), to: user(2)),
        IncomingHook(in: conversation(1), id: InviteID(.zero), user: user(2), creator: user(1), createdAt: 3),
        Team.strictest, GroupErasure(conversation: conversation(1), end: 3),
        ScheduledMessage(
            SendCommand(
                conversation: conversation(1), peer: nil, sender: user(1), device: .server, id: message(1),
                type: "text", content: ByteBuffer(string: "1"), order: .none), dueAt: 5, in: .zero),
        OwedTouch(user: user(1), cause: .blocks, index: 7), TeamRemoval(of: user(1), by: user(2), keepsHooks: true),
        DeviceLink(
            InviteID(.zero),
            for: AccountRecord(user: user(1), username: "u", passwordHash: "", role: .user, createdAt: 1),
            by: TokenStamp(id: .zero, generation: 2, expires: 3), on: device("d"), at: 4),
    ]

    @Test func everyListedRowIsWrittenReadAndDeleted() throws {
        #expect(Self.samples.map { type(of: $0).table } == Features.rows.map { $0.table })
        let store = try SQLiteStore(inMemory: .init())
        let group = ConversationRow(
            id: conversation(1), type: .group, name: nil, createdAt: 1, creator: user(1), parametersHash: 0, lastSeq: 0,
            lastSentAt: 0)
        func commit(_ change: StateChange) throws { try store.commit([.init(partition: 4, changes: [change])]) }
        func found<Kind: PartitionRow>(_ row: Kind) throws -> [any TableRow] {
            try store.readState(of: 4) { try $0.row(Kind.self, key: row.keyCells) }.map { [$0] } ?? []
        }
        func stored(like row: any TableRow) throws -> [any TableRow] {
            if let row = row as? any PartitionRow { return try found(row) }
            if let key = (row as? ReplacedChange)?.identity.key {
                return try Array(
                    store.replacedChanges(among: [key], partition: 4, conversation: conversation(1), target: 3).values)
            }
            let state = try store.wholeState(4)
            let seq = try store.read { try $0.firstInteger("SELECT seq FROM attachments") }
            let marks = seq.map { [AttachmentRow(conversation: conversation(1), seq: UInt64($0))] } ?? []
            return state.deviceRows as [any TableRow] + state.groupRows + marks
        }
        try commit(.conversation(group))
        for row in Self.samples {
            try commit(.write(row))
            let isBack = try stored(like: row).map { $0.equals(row) }
            #expect(isBack == [true], "\(row)")
            try commit(.delete(row))
            #expect(try stored(like: row).isEmpty, "\(row)")
        }
    }
}
