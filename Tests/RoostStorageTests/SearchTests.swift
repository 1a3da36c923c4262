import GRDB
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage
@testable import RoostStorageAPI

@Suite("Search")
struct SearchTests {
    /// A partition with a group of two, whose entries are applied and written one by one.
    private struct Replica {
        let store: SQLiteStore
        let group = conversation(1)
        var state = PartitionState(partition: 1, limits: StateLimits())

        init(_ store: SQLiteStore) throws {
            self.store = store
            for id in [group, conversation(2)] {
                try apply(
                    Command(
                        CreateConversationCommand(id: id, type: .group, name: nil, creator: user(1), members: [user(2)])
                    ))
            }
        }

        mutating func apply(_ command: Command) throws {
            let index = state.appliedIndex + 1
            let entry = entry(index, stamp: Int64(index) * 1_000, command)
            var payload = entry.payload
            var output = ApplyOutput()
            state.apply(
                index: index, term: 1, try StampedCommand(decoding: &payload), known: store, into: &output)
            try store.commit([
                PartitionWrite(
                    partition: 1, entries: [entry], changes: output.changes, appliedIndex: index,
                    lastStamp: Int64(index) * 1_000)
            ])
            state.stateDurable(through: index)
        }

        mutating func send(
            _ content: String, in other: ConversationID? = nil, _ change: MessageChange? = nil, file: String? = nil
        ) throws {
            let details = file.map { MessageDetails(attachments: [Attachment(file: FileID(.zero), name: $0)]) }
            let id = state.appliedIndex + 1
            try apply(
                .send(
                    SendCommand(
                        conversation: other ?? group, peer: nil, sender: user(1), device: device("phone"),
                        id: message(id), type: "text", content: ByteBuffer(string: content),
                        order: change == nil ? SendOrder(session: SessionID(id), run: 1, counter: 1, base: 1) : .none,
                        details: details, change: change)))
        }

        mutating func change(_ target: UInt64, _ kind: MessageChange.Kind, _ content: String = "null") throws {
            try send(content, MessageChange(target: target, author: user(1), kind: kind))
        }

        func index(by bytes: Int = 200) throws { while try store.indexMessages(maxBytes: bytes) > 0 {} }

        func page(
            _ text: String, after seq: UInt64 = 0, before: Int64 = .max, at time: Int64 = 0, limit: Int = 10
        ) throws -> SearchPage {
            let places = [group, conversation(2)].map { ($0, state.readable(user(2), $0, after: seq)) }
            return try store.search(
                SearchQuery(
                    partition: 1, text: text, readers: readers(of: places, at: time), before: before, limit: limit))
        }

        func found(_ text: String, after seq: UInt64 = 0) throws -> [String] {
            try page(text, after: seq).messages.map { String(buffer: $0.content) }
        }

        /// Whether the index itself has a message with such a word.
        func isIndexed(_ word: String) throws -> Bool {
            let all = [SeqRange(after: 0, through: nil)]
            return try (1...2).contains { key in
                try !store.searchIndex.read(key) { try $0.seqs([WordForms(word)], in: all, through: .max, limit: 1) }
                    .isEmpty
            }
        }
    }

    @Test("Messages are found by the beginnings of their words, newest first")
    func words() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.send(#""Crème brûlée, please""#)
        try replica.send(#"{"text":"CREME fraiche","note":"brulee"}"#, in: conversation(2))
        try replica.send(#"{"note":"creme"}"#)
        try replica.send(#""明日は東京へ""#)
        try replica.index()
        #expect(
            try replica.found("crem") == [#"{"text":"CREME fraiche","note":"brulee"}"#, #""Crème brûlée, please""#])
        #expect(try replica.found("Brulée c") == [#""Crème brûlée, please""#])
        #expect(try replica.found("rulee").isEmpty && replica.found("creme tea").isEmpty)
        #expect(try replica.found("東京").count == 1)
        // Where they may not read it.
        #expect(try replica.found("creme", after: 1).isEmpty)
        for text in ["\"", "*", "creme\" OR \"x", "words:creme", "NEAR(creme, 2", "creme -brulee", "\u{0}", "^creme"] {
            #expect(try replica.found(text).count <= 2, "\(text)")
        }
    }

    @Test("Text in an alphabet is split into the same words as any other text")
    func alphabets() {
        let each = (UInt32(0)..<0x900).compactMap(Unicode.Scalar.init).map { "\($0)w\($0.value)\($0)X" }
        let long = ["Long", "Длин"].map { String(repeating: $0, count: 30) }
        for text in ["", each.joined(separator: " "), "東京 へ a\u{301} \u{301}b 🇩 🇪 Straße👍ok"] + each + long {
            let tokens = SearchWords.tokens(of: SearchWords.of(text))
            var written = ByteBuffer()
            SearchWords.write(text, into: &written)
            #expect(String(buffer: written) == tokens.map { " " + $0 }.joined())
        }
    }

    private func isFound(_ query: String, in text: String) throws -> Bool {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.send("\"\(text)\"")
        try replica.index()
        return try !replica.found(query).isEmpty
    }

    @Test(
        "Scripts without spaces are found anywhere in a text",
        arguments: [
            ("ファイル", "このファイルをください"), ("pdf", "資料はPDFです"), ("ประชุม", "พรุ่งนี้มีประชุมตอนเช้า"),
            ("上海", "我明天去上海开会"), ("海", "我明天去上海开会"), ("会", "我明天去上海开会"), ("ください", "このファイルをください"),
            ("今天下午三点在会议室讨论新产品发布计划", "请注意今天下午三点在会议室讨论新产品发布计划。"),
            ("ກອງປະຊຸມ", "ມື້ອື່ນມີກອງປະຊຸມ"), ("ប្រជុំ", "ថ្ងៃស្អែកមានប្រជុំ"), ("အစည်းအဝေး", "မနက်ဖြန်အစည်းအဝေးရှိတယ်"),
            ("회의", "내일팀회의가 있어요"), ("슬퍼", "너무슬퍼ㅠㅠ"), ("มีประชุม", "พรุ่งนี้\u{200b}มี\u{200b}ประชุม"),
            ("ｶﾞｲﾄﾞ", "旅行ガイド"), ("ガイド", "旅行カ\u{3099}イト\u{3099}"), ("한글", "\u{1112}\u{1161}\u{11ab}글"),
        ])
    func unspaced(query: String, text: String) throws { #expect(try isFound(query, in: text)) }

    @Test(
        "Accents, vowel points, case and width make no difference, in either direction",
        arguments: [
            ("ışık", "Işık"), ("istanbul", "İSTANBUL"), ("lodz", "Łódź"), ("da nang", "Đà Nẵng"), ("soren", "Søren"),
            ("שלום", "שָׁלוֹם"), ("مرحبا", "مَرْحَبًا"), ("احمد", "أحمــد"), ("كتاب", "کتاب"), ("strasse", "STRAẞE"),
            ("οδος", "ΟΔΌΣ"), ("елка", "Ёлка"), ("thorunn", "Þórunn"), ("oeuvre", "Œuvre"), ("aesa", "Æsa"),
            ("hamrun", "Ħamrun"), ("2024", "٢٠٢٤"), ("abc", "ＡＢＣ"), ("میخواهم", "می\u{200c}خواهم"),
            ("ज़रूर", "जरूर"), ("пам'ять", "памʼять"), ("beispiel", "Bei\u{ad}spiel"), ("❤", "❤️"), ("👍", "👍🏽"),
        ])
    func folded(one: String, other: String) throws { #expect(try isFound(one, in: other) && isFound(other, in: one)) }

    @Test(
        "Other words are not found",
        arguments: [
            ("上海", "海上的风很大"), ("上海", "晚上。海边"), ("上海上", "上海和海上"), ("パン", "ハンコ"), ("ハ", "バス"),
            ("하", "한국"), ("ข้าว", "ขาว"), ("काम", "कम"), ("✅", "❌ done"), ("🇪🇸", "🇩🇪🇸🇪"),
        ])
    func distinct(query: String, text: String) throws { #expect(try !isFound(query, in: text)) }

    @Test(
        "Words with signs, and quoted words, match as written",
        arguments: [
            ("C++20", "we use c++20 now", "cake costs 200"), ("C#", "in C#.", "in C"), (".NET", "on .net 8", "the net"),
            ("ＣＩ／ＣＤ", "our CI/CD", "CI and CD"), ("don’t", "I don't", "don t"), ("it-hel", "#it-help", "it helps"),
            (#""red car""#, "a Red  car!", "car red"), (#""car""#, "my car", "my cart"),
            ("„чёрный кот“", "черный кот", "кот"),
            (#""red car" fast"#, "faster red car", "red car"),
        ])
    func asWritten(query: String, match: String, other: String) throws {
        #expect(try isFound(query, in: match) && !isFound(query, in: other))
    }

    @Test("Emoji, the names of files and the end of a long text are found")
    func everything() throws {
        #expect(try isFound("✅", in: "done✅!") && isFound("🇸🇪", in: "🇩🇪🇸🇪"))
        let address = "https://example.org/" + (1...30).map { "part\($0)" }.joined(separator: "-")
        #expect(try isFound("€", in: "5€") && isFound(address, in: address) && !isFound(address + "-z", in: address))
        for filler in ["word ", "слово "] {
            #expect(try isFound("needle", in: String(repeating: filler, count: 4_000) + "needle"))
        }
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.send(#""""#, file: "Годовой_отчёт-2024.pdf")
        try replica.send(#""see this""#, file: "plan.txt")
        try replica.index()
        #expect(try replica.found("отчет 2024.pdf") == [#""""#] && replica.found("see plan") == [#""see this""#])
    }

    @Test("The index of version 1.0 is replaced, with the deleted words that it holds")
    func renewal() throws {
        let directory = try TemporaryDirectory()
        try DatabaseQueue(path: directory.path("search.db")).inDatabase {
            try $0.execute(
                sql: """
                    CREATE TABLE places (partition INTEGER PRIMARY KEY, store INTEGER, idx INTEGER);
                    CREATE TABLE words_1_content (id INTEGER PRIMARY KEY, c0);
                    INSERT INTO words_1_content VALUES (1, '1·łodz 1·gone00001');
                    """)
        }
        var replica = try Replica(SQLiteStore(directory: directory.path))
        defer { try? replica.store.close() }
        for _ in 0..<20 { try replica.send(#""old Łódź""#) }
        try replica.index()
        #expect(try replica.page("lodz", limit: 50).messages.count == 20 && !replica.isIndexed("łodz"))
        #expect(try directory.numbers(after: "gone").isEmpty)
    }

    @Test("A search indexes its own conversations first, however much else waits")
    func ownFirst() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        for _ in 0..<20 { try replica.send(#""other""#) }
        try replica.send(#""mine""#, in: conversation(2))
        let places = [(conversation(2), [SeqRange(after: 0, through: nil)])]
        let query = SearchQuery(partition: 1, text: "mine", readers: readers(of: places), limit: 1)
        try replica.store.indexMessages(for: query, maxBytes: 200)
        #expect(try replica.isIndexed("mine") && !replica.isIndexed("other"))
    }

    @Test("New messages are indexed in batches, and found meanwhile")
    func batches() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.index()
        var rounds = 0
        for number in 100..<196 {
            try replica.send("\"слово\(number)\"")
            if try replica.store.indexMessages(maxBytes: .max) > 0 { rounds += 1 }
        }
        for number in 100..<196 { #expect(try replica.found("слово\(number)").count == 1) }
        #expect(try replica.page("слово", limit: 100).messages.count == 96)
        #expect(try rounds == 3 && !replica.isIndexed("слово195"))
        #expect(try replica.found("слово", after: 96).isEmpty)
        let places = [(replica.group, [SeqRange(after: 0, through: nil)])]
        let query = SearchQuery(partition: 1, text: "слово", readers: readers(of: places), limit: 1)
        try replica.store.indexMessages(for: query, maxBytes: .max)
        #expect(try replica.isIndexed("слово195"))
    }

    @Test("A long tail keeps no older hit off the first page, and is indexed after the search")
    func longTail() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.send("\"needle\"")
        try replica.index()
        for _ in 0..<20 { try replica.send("\"\(String(repeating: "hay ", count: 5_000))\"") }
        try replica.index()
        #expect(try !replica.isIndexed("hay") && replica.found("needle").count == 1)
        try replica.index()
        #expect(try replica.isIndexed("hay"))
    }

    @Test("Words that were edited, deleted or removed are in no file", arguments: ["mark", "слово"])
    func erasing(mark: String) throws {
        let directory = try TemporaryDirectory()
        var replica = try Replica(SQLiteStore(directory: directory.path))
        defer { try? replica.store.close() }
        let filler = (0..<40).map { "filler\($0)" }.joined(separator: " ")
        for seq in 1...110 { try replica.send("\"\(mark)\(10_000 + seq) \(filler)\"") }
        try replica.index()
        for seq: UInt64 in [50, 109] { try replica.change(seq, .delete) }
        for seq: UInt64 in [51, 110] { try replica.change(seq, .edit, "\"\(mark)\(20_000 + seq)\"") }
        try replica.apply(Command(RaiseFloorsCommand([FloorRaise(conversation: replica.group, seq: 45)])))
        try replica.index(by: 4_000)
        while try replica.store.tidyIndex() || replica.store.wipe() {}
        let kept = (46...108).filter { $0 != 50 && $0 != 51 }.map { 10_000 + $0 } + [20_051, 20_110]
        #expect(try directory.numbers(after: mark) == Set(kept))
        #expect(try replica.page(mark, limit: 100).messages.count == kept.count)
    }

    @Test("The index of a replica that has moved away is emptied, and filled if it comes back")
    func moving() throws {
        let store = try SQLiteStore(inMemory: .init())
        var replica = try Replica(store)
        for word in ["apple", "banana"] { try replica.send("\"\(word)\"") }
        try replica.index()
        try store.commit([PartitionWrite(partition: 1, clearsState: true, truncateFrom: 1)])
        try replica.index()
        #expect(try !replica.isIndexed("apple") && !replica.isIndexed("banana"))
        replica = try Replica(store)
        try replica.send("\"apple\"")
        try replica.index()
        #expect(try replica.found("apple").count == 1)
    }

    @Test("What has disappeared is not found")
    func expiry() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        try replica.apply(Command(ChangeConversationCommand(replica.group, by: user(1), ttl: 5)))
        try replica.send("\"secret\"")
        try replica.index()
        #expect(try replica.page("secret").messages.count == 1)
        #expect(try replica.page("secret", at: .max).messages.isEmpty)
    }

    @Test("What was replaced or removed is not found, at once, and leaves the index")
    func changes() throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        for word in ["apple", "banana", "cherry"] { try replica.send("\"\(word)\"") }
        try replica.index()
        try replica.change(1, .edit, "\"avocado\"")
        try replica.change(2, .delete)
        #expect(try replica.found("apple").isEmpty && replica.found("banana").isEmpty)
        #expect(try replica.isIndexed("apple") && replica.isIndexed("banana"))
        try replica.index()
        #expect(try replica.found("avocado") == ["\"avocado\""])
        #expect(try !replica.isIndexed("apple") && !replica.isIndexed("banana") && replica.isIndexed("cherry"))
        try replica.apply(Command(RaiseFloorsCommand([FloorRaise(conversation: replica.group, seq: 5)])))
        try replica.index()
        #expect(try !replica.isIndexed("avocado") && !replica.isIndexed("cherry"))
    }

    @Test("Pages join without holes, whatever conversations the messages are in", arguments: [0, 13, 19])
    func pages(indexed: Int) throws {
        var replica = try Replica(SQLiteStore(inMemory: .init()))
        for number in 0..<20 {
            try replica.send("\"word \(number)\"", in: conversation(number % 3 == 0 ? 2 : 1))
            if number == indexed { try replica.index() }
        }
        var found: [String] = []
        var before: Int64? = .max
        while let next = before {
            let page = try replica.page("wor", before: next, limit: 4)
            #expect(page.messages.count <= 4)
            found += page.messages.map { String(buffer: $0.content) }
            before = page.reached
        }
        #expect(found == (0..<20).reversed().map { "\"word \($0)\"" })
    }

    @Test("The index goes on after a restart, and begins anew where it is lost or of another history")
    func restarts() throws {
        let directory = try TemporaryDirectory()
        do {
            var replica = try Replica(SQLiteStore(directory: directory.path))
            try replica.send("\"one\"")
            try replica.index()
            try replica.send("\"two\"")
            try replica.store.close()
        }
        let store = try SQLiteStore(directory: directory.path)
        func isFound(_ text: String) throws -> Bool {
            let places = [(conversation(1), [SeqRange(after: 0, through: 2)])]
            return try !store.search(
                SearchQuery(partition: 1, text: text, readers: readers(of: places), limit: 1)
            ).messages.isEmpty
        }
        func indexed() throws -> UInt64 { try store.searchIndex.read(1) { try $0.place().seq } }
        #expect(try isFound("one") && indexed() == 1)
        let rest = try store.indexMessages(maxBytes: .max)
        #expect(try rest > 0 && store.indexMessages(maxBytes: .max) == 0 && isFound("two") && indexed() == 2)
        store.dropSearchIndex()
        #expect(try indexed() == 0)
        #expect(try store.indexMessages(maxBytes: .max) > rest && isFound("one") && indexed() == 2)
        try store.commit([PartitionWrite(partition: 1, clearsState: true, truncateFrom: 1)])
        var other = try Replica(store)
        try other.send("\"later\"", in: conversation(2))
        for word in ["three", "four", "five"] { try other.send("\"\(word)\"") }
        try other.index()
        #expect(try isFound("three") && !other.isIndexed("one"))
        try store.close()
    }
}

private func readers(of places: [(ConversationID, [SeqRange])], at time: Int64 = 0) -> [ConversationReader] {
    places.map { ConversationReader(user(2), reading: $1, of: $0, in: 1, at: time) }
}
