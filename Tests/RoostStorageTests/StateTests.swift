import NIOCore
import RoostCore
import RoostModel
import RoostStorage
import Testing

@testable import RoostChat

@Suite struct StateTests {
    let store: SQLiteStore
    init() throws { store = try SQLiteStore(inMemory: .init()) }

    private func row(_ id: ConversationID, name: String? = nil, lastSeq: UInt64 = 0) -> ConversationRow {
        ConversationRow(
            id: id, type: name == nil ? .direct : .channel, name: name, createdAt: 77, creator: user(1),
            parametersHash: .max,
            lastSeq: lastSeq, lastSentAt: Int64(lastSeq * 1000), lastNumber: lastSeq,
            lastMessageAt: Int64(lastSeq * 1000))
    }

    @Test func usersAreFoundByTheBeginningOfAName() throws {
        func write(_ number: UInt64, _ username: String, _ name: String? = nil, disabled: Bool = false) throws {
            let record = AccountRecord(
                user: user(number), username: username, passwordHash: "", role: .user, disabled: disabled,
                profile: UserProfile(name: name), createdAt: 5)
            try store.commit([
                PartitionWrite(partition: 4, changes: [.account(record)], appliedIndex: number, lastStamp: 0)
            ])
        }
        func find(_ beginning: String, of partition: PartitionID = 4, limit: Int = 9) throws -> [UserID] {
            try store.users(partition: partition, named: beginning, limit: limit)
        }
        try write(1, "Ålice", "Alice van Dyk")
        try write(2, "bob", "Álvaro Dylan")
        try write(3, "alan%", disabled: true)
        #expect(try find("AL") == [user(1), user(2)])
        #expect(try find("al", limit: 1) == [user(1)])
        #expect(try find("dy") == [user(1), user(2)] && find("van d") == [user(1)])
        #expect(try find("%").isEmpty && find("lice").isEmpty && find("al", of: 5).isEmpty)
        // The former name is forgotten.
        try write(2, "bob", "Zoë")
        #expect(try find("al") == [user(1)] && find("zoe") == [user(2)])
    }

    @Test func everyKindOfRowComesBack() throws {
        let account = AccountRecord(
            user: user(1), username: "Ålice", passwordHash: "scrypt$…", role: .admin, disabled: true,
            hidesLastSeen: true, createdAt: 5)
        let phone = DeviceRecord(user: user(1), device: device("phone"), startAt: 12, createdAt: 13)
        let key = SigningKey(id: "k1", secret: ByteBuffer(bytes: [0, 1, 2]), createdAt: 3)
        let apiKey = APIKey(id: .zero, name: "shop", scope: .write, hash: key.secret, createdAt: 3, expiresAt: 4)
        let owner = MemberRow(user: user(1), role: .owner, ranges: [SeqRange(after: 0, through: nil)])
        let former = MemberRow(
            user: user(2), role: .member,
            ranges: [SeqRange(after: 0, through: 4), SeqRange(after: 9, through: 12)])
        let cursor = CursorAdvance(user: user(1), device: device("phone"), conversation: conversation(1), seq: 3)
        let order = SendOrderRow(
            session: SessionID(.max), conversation: conversation(1), run: .max, counter: 9, index: 8)
        let report = MessageReport(
            conversation: conversation(1), seq: 9, reporter: user(2), reason: "spam", reportedAt: 7)
        let answers: [CallRow.Answer] = [.done, .conversation] + Rejection.allCases.map { .rejected($0) }
        let calls = answers.enumerated().map { number, answer in
            CallRow(
                caller: RaftPeer(node: "node-1", store: StoreID(.max)), id: UInt64(number + 1) << 32, oldest: 7,
                answer: answer, index: 8)
        }
        try store.commit([
            PartitionWrite(
                partition: 4,
                changes: [
                    .account(account), .write(phone), .write(key), .conversation(row(conversation(1), name: "n")),
                    .conversation(row(conversation(2))), .member(conversation: conversation(1), owner),
                    .member(conversation: conversation(1), former), .cursor(cursor), .sendOrder(order),
                    .write(report), .write(APIKeyList(keys: [apiKey])),
                ] + calls.map { .write($0) }, appliedIndex: 8, lastStamp: 99)
        ])
        let state = try store.wholeState(4)
        #expect(state.appliedIndex == 8)
        #expect(state.lastStamp == 99)
        #expect(state.accounts == [account])
        #expect(state.devices == [phone])
        #expect(state.resident[SigningKey.self].rows == [key])
        #expect(state.resident[APIKeyList.self].rows.map(\.keys) == [[apiKey]])
        #expect(state.conversations == [row(conversation(1), name: "n"), row(conversation(2))])
        #expect(state.members.map(\.conversation) == [conversation(1), conversation(1)])
        #expect(state.members.map(\.member) == [owner, former])
        #expect(state.cursors == [cursor])
        #expect(state.resident[MessageReport.self].rows == [report])
        #expect(state.sendOrders == [order])
        #expect(state.resident[CallRow.self].rows == calls)
        let other = try store.wholeState(5)
        #expect(other.conversations.isEmpty && other.accounts.isEmpty && other.appliedIndex == 0)
    }

    @Test func laterRowsReplaceEarlierOnes() throws {
        func cursor(_ seq: UInt64) -> StateChange {
            .cursor(CursorAdvance(user: user(1), device: device("d"), conversation: conversation(1), seq: seq))
        }
        func order(_ counter: UInt64) -> SendOrderRow {
            SendOrderRow(session: SessionID(1), conversation: conversation(1), run: 1, counter: counter, index: counter)
        }
        try store.commit([
            PartitionWrite(partition: 0, changes: [.conversation(row(conversation(1)))]),
            PartitionWrite(partition: 0, changes: [cursor(1), .sendOrder(order(1))], appliedIndex: 1, lastStamp: 10),
            PartitionWrite(partition: 0, changes: [cursor(2), .sendOrder(order(2))], appliedIndex: 2),
        ])
        var state = try store.wholeState(0)
        #expect(state.cursors.map(\.seq) == [2])
        #expect(state.sendOrders == [order(2)])
        #expect(state.appliedIndex == 2)
        #expect(state.lastStamp == 10)
        try store.commit([
            PartitionWrite(
                partition: 0,
                changes: [
                    cursor(5), .sendOrderExpired(session: SessionID(1), conversation: conversation(1)),
                    .sendOrderExpired(session: SessionID(2), conversation: conversation(1)),
                ], appliedIndex: 3, lastStamp: 11)
        ])
        state = try store.wholeState(0)
        #expect(state.cursors.map(\.seq) == [5])
        #expect(state.sendOrders.isEmpty)
        #expect(state.lastStamp == 11)
        try store.commit([
            PartitionWrite(
                partition: 0,
                changes: [
                    .sendOrder(order(3)), .sendOrderExpired(session: SessionID(1), conversation: conversation(1)),
                    .sendOrder(order(4)),
                ])
        ])
        #expect(try store.wholeState(0).sendOrders == [order(4)])
    }

    @Test func lastSeqAndTimeAreTheNewestMessages() throws {
        var log = MessageLog(0)
        var write = log.write(conversation(1), count: 3, firstID: 1)
        write.changes.insert(.conversation(row(conversation(1), lastSeq: 1)), at: 1)
        write.changes.append(.conversation(row(conversation(1), lastSeq: 3)))
        try store.commit([write])
        #expect(try store.wholeState(0).conversations == [row(conversation(1), lastSeq: 3)])
        var next = log.write(conversation(1), count: 1, firstID: 9)
        next.changes.append(.conversation(row(conversation(1), lastSeq: 4)))
        try store.commit([next])
        #expect(try store.wholeState(0).conversations == [row(conversation(1), lastSeq: 4)])
    }

    @Test func aChangedConversationIsWritten() throws {
        try store.commit([PartitionWrite(partition: 0, changes: [.conversation(row(conversation(1), name: "old"))])])
        try store.commit([PartitionWrite(partition: 0, changes: [.conversation(row(conversation(1), name: "new"))])])
        #expect(try store.wholeState(0).conversations.map(\.name) == ["new"])
    }

    @Test func keysOfARefusedCommitAreForgotten() throws {
        let directory = try TemporaryDirectory()
        var options = SQLiteStore.Options()
        options.maxPages = 100
        let store = try SQLiteStore(directory: directory.path, options: options)
        let refused = PartitionWrite(
            partition: 0, entries: [entry(1, String(repeating: "x", count: 300_000))],
            changes: [.conversation(row(conversation(1), name: "n"))])
        #expect(throws: StoreError.self) { try store.commit([refused]) }
        try store.commit([PartitionWrite(partition: 0, changes: [.conversation(row(conversation(2), name: "m"))])])
        try store.commit([PartitionWrite(partition: 0, changes: [.conversation(row(conversation(1), name: "n"))])])
        #expect(try store.wholeState(0).conversations.map(\.name) == ["n", "m"])
    }
}
