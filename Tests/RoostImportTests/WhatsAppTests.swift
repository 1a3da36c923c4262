import Foundation
import RoostModel
import Testing

@testable import RoostImport

@Suite("Moving in from WhatsApp")
struct WhatsAppTests {
    private func chat(_ text: String, _ change: (inout History.Options) -> Void = { _ in }) throws -> Converted {
        try Converted(.whatsapp, ["_chat.txt": text, "IMG-1 (2).jpg": "x"], change)
    }

    @Test(
        "15:04 on 25 March 2023, as phones spell it",
        arguments: [
            "25/03/2023, 15:04 - ", "3/25/23, 3:04\u{202f}PM - ", "[25.03.23, 15:04:00] ", "25/3/23 3:04 p.\u{a0}m. - ",
            "2023-03-25, 3:04 p.m. - ", "25.3.2023 klo 15.04 - ", "25.03.23 à 15:04 - ", "25. 3. 2023. 15:04:00 ",
            "25.03.23 15.04.00: ", "2023/3/25 下午3:04 - ", "[2023/3/25 下午 3:04:00] ", "2023. 3. 25. 오후 3:04 - ",
            "2023년 3월 25일 오후 3:04 - ", "\u{200f}٢٥\u{200f}/٣\u{200f}/٢٠٢٣، ٣:٠٤ م - ", "۱۴۰۲/۱/۵،\u{200f} ۱۵:۰۴ - ",
            "[۱۴۰۲/۱/۵, ۳:۰۴:۰۰ بعدازظهر] ", "[١٤٤٤/٩/٣ هـ، ٣:٠٤:٠٠ م] ", "२५/३/२३, दोपहर ३:०४ - ",
            "25/3/66 15:04 น. - ",
            "[3/25/2566 BE, 15:04:00] ", "[3/25/R5, 15:04:00] ", "25/03/2023, 3:04 in the afternoon - ",
            "25.03.23, 3:04 nachm. - ", "15:04, 25/3/2023 - ", "25.03.23 г., 15:04 ч. - ", "[112/3/25 下午3:04:00] ",
            "25.03.2023 ÖS 3:04 - ", "\u{feff}\u{200e}[03/2023/25, 15:04:00] ", "25-03-2023, 03.04 PM - ",
            "2023-03-25 15 h 04 - ", "[2023-03-25 15 h 04 min 00 s] ", "2023. 03. 25. 15:04 - ", "25/3/2023, 15:4 - ",
            "23. 3. 25. 오후 3:04 - ", "23年3月25日 15:04 - ", "25-03-23 3:04 ’s middags - ", "25.03.23, 3:04 дня - ",
            "25.03.23 öğleden sonra 3:04 - ", "2023/3/25 下晝3:04 - ",
        ])
    func spellings(_ stamp: String) throws {
        let found = try chat("\(stamp)Anna Berg: at 5:30 - or not\nbye")
        #expect(found.times == [1_679_756_640] && found.texts == ["at 5:30 - or not\nbye"])
        #expect(found.history.people.map(\.name) == ["Anna Berg"])
    }

    @Test("Any chat in any spelling is read exactly, or asks for --dates", arguments: 0..<UInt64(60))
    func generated(_ seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        func pick<Item>(_ items: Item...) -> Item { items[Int.random(in: items.indices, using: &random)] }
        let (order, sign, zero) = (
            pick(History.DateOrder.dmy, .mdy, .ymd), pick("/", ".", "-", ". "), pick(0x30, 0x660, 0x966, 0xe50)
        )
        let (words, isBefore) = (
            pick([], ["AM", "PM"], ["上午", "下午"], ["ص", "م"], ["vorm.", "nachm."]), pick(true, false)
        )
        let (isIOS, century, clock) = (pick(true, false), pick(0, 2_000), pick(":", "."))
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = .gmt
        var (time, file, times, texts) = (
            1_500_000_000 + 86_400 * Int(seed) * 17, pick("", "\u{feff}"), [Int](), [String]()
        )
        for _ in 0..<pick(1, 5, 30) {
            time += 60 * pick(0, 1, 400, 5_000)
            let parts = calendar.dateComponents(in: .gmt, from: Date(timeIntervalSince1970: Double(time)))
            let fields: [Character: Int?] = [
                "d": parts.day, "m": parts.month, "y": parts.year.map { $0 % 100 + century },
            ]
            let (hour, minute) = (time / 3_600 % 24, "\(100 + time / 60 % 60)".dropFirst())
            var shown = "\(words.isEmpty ? hour : (hour + 11) % 12 + 1)\(clock)\(minute)\(isIOS ? clock + "00" : "")"
            if !words.isEmpty { shown = isBefore ? words[hour / 12] + shown : shown + "\u{202f}" + words[hour / 12] }
            let latin = order.rawValue.map { "\((fields[$0] ?? 0) ?? 0)" }.joined(separator: sign) + ", " + shown
            let stamp = latin.map {
                $0.isASCII
                    ? $0.wholeNumberValue.flatMap { Unicode.Scalar(zero + $0) }.map(String.init) ?? "\($0)" : "\($0)"
            }.joined()
            let text = pick("ok", "a: b - c", "1\n\n2", "12.03.2020 is fine", "\"\\ 🙂", "سلام")
            file +=
                (isIOS ? "[\(stamp)] " : "\(stamp) - ") + pick("Anna", "+49 171 5", "李雷") + ": \(text)"
                + pick("\n", "\r\n")
            times.append(time)
            texts.append(text)
        }
        let told = try chat(file) { $0.dates = order }
        #expect(told.times == times && told.texts == texts, "\(file)")
        do {
            let found = try chat(file)
            // No phone begins with a year of two digits in these spellings, so it takes a second day to show that.
            let isOneDay = Set(times.map { $0 / 86_400 }).count == 1
            #expect(found.times == times || order == .ymd && century == 0 && isOneDay, "\(file)")
        } catch let flaw as InputFlaw {
            #expect(flaw.message.contains("--dates \(order)"))
        }
    }

    @Test func openQuestionsNameTheLineAndTheOption() {
        func refusal(_ text: String, _ change: (inout History.Options) -> Void = { _ in }) -> String {
            Converted.refusal(.whatsapp, ["_chat.txt": text], change)
        }
        #expect(refusal("01/02/23, 10:00 - A: x").contains("--dates dmy or --dates mdy"))
        #expect(refusal("13/02/23, 10:00 - A: x") { $0.zone = nil }.contains("--timezone"))
        #expect(refusal("13/02/23, 10:00 - A: x") { $0.dates = .mdy }.contains("line 1"))
        #expect(refusal("\nHello\n13/02/23, 10:00 - A: x").contains("line 2"))
        #expect(refusal("13/02/23, 10:00 - A: x\n13/02/23, 10:61 - A: x").contains("line 2"))
        let older = String(repeating: "\n13/02/2021, 10:00 - C: x", count: 21)
        #expect(refusal("13/02/2023, 10:00 - A: x" + older).contains("line 2: 21 dated lines"))
        #expect(refusal("13/02/23, 10:00 zork - A: x").contains("zork"))
        #expect(refusal("13/02/23, 10:00 - A: x") { $0.accounts = ["B": "b"] }.contains("not in the export"))
    }

    @Test func theFileSettlesOrderAndUnknownWords() throws {
        #expect(try chat("01/02/23, 10:00 - A: x\n02/01/23, 10:00 - A: y").times == [1_672_653_600, 1_675_245_600])
        #expect(
            try chat("13/02/23, 10:00 zig - A: x\n13/02/23, 1:00 zag - A: y").times == [1_676_282_400, 1_676_293_200])
    }

    @Test(
        "Where phones write a short year first or last, one day leaves the order open",
        arguments: [
            "23. 3. 25. 15:04 - ", "२३/३/२५, १५:०४ - ", "23/3/25 (15:04) - ", "23-03-25 15 h 04 - ",
            "23/3/25 下午3:04 - ",
            "23/03/25 15:04 - メッセージと通話は暗号化されています\n23/03/25 15:04 - ",
        ])
    func shortYears(_ stamp: String) throws {
        #expect(Converted.refusal(.whatsapp, ["_chat.txt": stamp + "A: x"]).contains("--dates dmy or --dates ymd"))
        #expect(try chat(stamp + "A: x") { $0.dates = .ymd }.times == [1_679_756_640])
    }

    @Test func furtherDaysTellWhereAShortYearStands() throws {
        func days(_ dates: String...) throws -> [Int] {
            try chat(dates.map { "\($0) 00:00 - A: x\n" }.joined()).times.map { $0 / 86_400 - 19_416 }
        }
        #expect(try days("23. 3. 24.", "23. 3. 25.") == [24, 25])
        #expect(try days("24. 3. 23.", "25. 3. 23.") == [24, 25])
        #expect(try days("23/03/20", "23/03/21", "23/03/22", "23/03/23") == [20, 21, 22, 23])
        #expect(throws: InputFlaw.self) { try days("23/03/24", "23/03/25") }
        // As years they would rise.
        #expect(throws: InputFlaw.self) { try days("15/03/23", "20/02/23") }
        #expect(try days("2023-03-05", "2023-02-06") == [-22, 5])
    }

    @Test func aDateThatCannotBeOutweighsOneOutOfOrder() throws {
        #expect(try chat("9/3/20, 10:00 - encrypted\n8/20/20, 10:00 - A: x").times == [1_597_917_600])
    }

    @Test func aMorningOfTwentyFourHours() throws {
        #expect(try chat("[2023-03-25 09 h 04 min 00 s] A: x").times == [1_679_735_040])
    }

    @Test func lateMessagesAreMessages() throws {
        let found = try chat(
            """
            20/02/2023, 10:00 - A: now
            14/02/2023, 09:00 - B: late
            14/02/2023, 09:01 - A: late too
            20/02/2023, 10:01 - B: again
            """)
        #expect(found.texts == ["late", "late too", "now", "again"] && found.history.notes[1].contains("out of order"))
    }

    @Test(arguments: [
        "you said\n14/02/2023, 09:00 - B: yes", "you said:\n15/02/2023, 09:00 - B: no",
        "plan:\n21/02/2023, 18:00 - Dinner\n22/02/2023, 09:00 - Hike", "plan\n21/02/2023, 18:00 - Dinner\nat home",
        "save the date\n21/02/2050, 18:00 - Party",
    ])
    func quotesAndTimetablesStayInTheirMessage(_ text: String) throws {
        let found = try chat("14/02/2023, 09:00 - B: yes\n20/02/2023, 10:00 - A: \(text)\n20/02/2023, 10:01 - B: oh")
        #expect(found.texts == ["yes", text, "oh"] && found.history.notes.joined().contains("pasted"))
    }

    @Test func aNameWithAColonIsKnownFromTheOption() throws {
        let found = try chat("20/02/2023, 10:00 - Work: Anna: re: x") { $0.accounts = ["Work: Anna": "anna"] }
        #expect(found.texts == ["re: x"] && found.messages[0]["sender_id"].text == "anna")
    }

    @Test func peopleWhoHaveNotWrittenCanBeMembers() throws {
        let file = "20/02/2023, 10:00 - Anna Berg added Bo\n20/02/2023, 10:00 - Anna Berg: x"
        let found = try chat(file) { ($0.accounts, $0.members) = (["Bo": "bo"], ["cy"]) }
        #expect(found.records.compactMap { $0["user_id"].text }.prefix(2) == ["bo", "cy"])
        #expect(
            Converted.refusal(.whatsapp, ["_chat.txt": file]) { $0.accounts = ["Anna": "anna"] }.contains("--member"))
    }

    @Test func anInvisibleNameIsASender() throws {
        #expect(try chat("20/02/2023, 10:00 - \u{200e}: x").history.people.map(\.name) == ["Unnamed"])
    }

    @Test func noticesFromRightToLeft() throws {
        let found = try chat(
            "[20/2/2023، 10:00:00] G: \u{200f}مشفرة تمامًا\n[20/2/2023، 10:00:01] A: \u{200f}مرحبا يا صديقي")
        #expect(found.texts == ["مرحبا يا صديقي"] && found.history.people.count == 1)
    }

    @Test func anEditedCaptionKeepsItsFile() throws {
        let found = try chat("[20.02.23, 10:00:00] A: hi \u{200e}<attached: IMG-1 (2).jpg> \u{200e}<edited>")
        #expect(found.history.fileCount == 1 && found.history.notes.isEmpty)
        #expect(try chat("[20.02.23, 10:00:00] A: hi").history.notes[0].contains("no message names"))
    }

    @Test func aNameOfOneLetterIsNoTimeOfDay() throws {
        #expect(try chat("25. 3. 2023. 15:04:00 a: m").texts == ["m"])
    }

    @Test func theHourThatComesTwice() throws {
        let found = try chat("29.10.23, 02:50 - A: x\n29.10.23, 02:10 - A: y") {
            $0.zone = TimeZone(identifier: "Europe/Berlin")
        }
        #expect(found.times == [1_698_540_600, 1_698_541_800] && found.texts == ["x", "y"])
    }

    @Test(arguments: [
        "look:\n[20/02/2023, 09:30:00] B: a\n[20/02/2023, 09:31:00] A: b",
        "[20/02/2023, 09:30:00] C: a\n[20/02/2023, 09:59:30] B: b", "see\n[20/02/2023, 09:30:00] C: a",
    ])
    func linesThatArePastedOnTheSameDayStayInTheirMessage(_ pasted: String) throws {
        let found = try chat(
            "[20/02/2023, 08:00:00] B: hi\n[20/02/2023, 10:00:00] A: \(pasted)\n[20/02/2023, 10:01:00] B: oh")
        #expect(found.texts == ["hi", pasted, "oh"])
    }

    @Test(arguments: ["<This message was edited>", "\u{200e}<Diese Nachricht wurde bearbeitet.>", "\u{200e}<編集済み>"])
    func theNoteOfAnEditMarksItsMessage(_ note: String) throws {
        let found = try chat("20/02/2023, 10:00 - A: at five \(note)\n20/02/2023, 10:01 - B: use <b>")
        #expect(found.texts == ["at five", "use <b>"])
        #expect(found.messages.map { $0["edited_at"] != .null } == [true, false])
    }

    @Test func pastedChatsStayInTheirMessage() throws {
        let pasted =
            "look:\n[13/01, 09:00] C: a\n[13/01/2023, 09:00:00] C: b\n14/01/2023, 09:00 - C: c\n14/01/2023, 09:01 - A: d"
        let found = try chat("20/02/2023, 10:00 - A: \(pasted)\n20/02/2023, 10:01 - B: oh")
        #expect(found.texts == [pasted, "oh"] && found.history.notes.joined().contains("pasted"))
    }

    @Test(arguments: [
        "\u{200e}<Anhang: IMG-1 (2).jpg>\nhi", "IMG-1 (2).jpg (ملف مرفق)\nIMG-1 (2).jpg\nhi", "hi <附件：IMG-1 (2).jpg>",
        "\u{200e}< IMG-1 (2).jpg eklendi >\nhi",
    ])
    func attachmentsInAnyLanguage(_ text: String) throws {
        let found = try chat("20/02/2023, 10:00 - A: \(text)")
        #expect(
            found.texts == ["hi"] && found.messages[0]["attachments"].items.map { $0["type"].text } == ["image/jpeg"])
    }

    @Test(arguments: ["Club", "Club: 2024", "家族"], ["You left", "Вы вышли", "退出しました"])
    func aGroupIsNoPerson(group: String, notice: String) throws {
        let found = try chat(
            """
            [14.08.2024, 21:01:00] \(group): \u{200e}\(notice)
            [14.08.2024, 21:02:00] Ann: hi
            [14.08.2024, 21:03:00] Ann: call: \u{200e}+49 1
            \u{200e}[14.08.2024, 21:03:30] Bo: \u{200e}image omitted
            [14.08.2024, 21:04:00] \(group): \u{200e}\(notice)
            """)
        #expect(found.history.people.map(\.name) == ["Ann", "Bo"] && found.texts.count == 3)
        #expect(found.history.notes.contains { $0.hasPrefix("notices, left out: 2") })
    }

    @Test(arguments: [" \u{200f}", "\u{a0}\u{200e}", "\u{202f}\u{200f}"], ["نادي", "نادي: 2024"])
    func aGroupIsNoPersonWithOtherMarksAndSpaces(mark: String, group: String) throws {
        let found = try chat(
            """
            [14.08.2024, 21:01:00] \(group):\(mark)مشفرة
            [14.08.2024, 21:02:00] Ann: \u{200f}مرحبا
            [14.08.2024, 21:03:00] Bo: hi
            [14.08.2024, 21:04:00] \(group):\(mark)غادرت
            """)
        #expect(found.history.people.map(\.name) == ["Ann", "Bo"] && found.texts == ["مرحبا", "hi"])
    }

    @Test(arguments: [
        ("\u{200f}", "علي", "السلام عليكم"), ("\u{200e}", "אמא", "אמא אוהבת אותך"),
        ("\u{200f}", "אמא", "אמא אוהבת אותך"), ("\u{200f}", "علي", "أنا علي وهذا رقمي."),
    ])
    func aMessageMayContainItsSendersName(mark: String, name: String, text: String) throws {
        let found = try chat(
            "[14.08.2024, 21:01:00] G: \(mark)مشفّرة\n[14.08.2024, 21:02:00] \(name): \u{200f}\(text)")
        #expect(found.texts == [text])
    }

    @Test(
        arguments: ["", "[14.08.2024, 21:00:00] G: \u{200e}x\n"],
        ["", "\n[14.08.2024, 21:05:00] Ann: \u{200e}Ann left"])
    func aWriterFromRightToLeftIsNoGroup(before: String, after: String) throws {
        let found = try chat(
            """
            \(before)[14.08.2024, 21:01:00] Ann: \u{200f}שלום
            [14.08.2024, 21:02:00] Bo: hi
            [14.08.2024, 21:03:00] Cy: ho
            [14.08.2024, 21:04:00] Ann: \u{200f}תודה\(after)
            """)
        #expect(found.texts == ["שלום", "hi", "ho", "תודה"])
    }

    @Test func aShortenedExportNamesItsGroupInTheTitle() throws {
        let file = """
            [14.08.2024, 21:01:00] أمل: \u{200f}مرحبا
            [14.08.2024, 21:02:00] Bo: hi
            [14.08.2024, 21:03:00] نادي أمل: \u{200f}غادرت
            """
        #expect(try Converted(.whatsapp, ["WhatsApp Chat - نادي أمل.txt": file]).texts == ["مرحبا", "hi"])
    }

    @Test func aNoticeFromRightToLeftMayStandUnderAPersonsName() throws {
        let found = try chat(
            """
            [14.08.2024, 21:01:00] G: \u{200f}مشفرة
            [14.08.2024, 21:02:00] علي: \u{200f}غادر علي المكتب
            [14.08.2024, 21:03:00] علي: \u{200f}غادر علي
            """)
        #expect(found.texts == ["غادر علي المكتب"])
    }

    @Test func noticesAreReported() throws {
        let found = try chat(
            """
            [20.02.23, 10:00:00] A: \u{200e}Nachrichten und Anrufe sind Ende-zu-Ende-verschlüsselt.
            [20.02.23, 10:00:01] A changed the subject to “Plan: B”
            \u{200e}[20.02.23, 10:00:02] A: \u{200e}Bild weggelassen
            """)
        #expect(found.texts == ["Bild weggelassen"] && found.history.notes[1].hasPrefix("notices, left out: 2"))
    }

    @Test func equalNamesInTwoChatsAreTwoPeople() throws {
        let senders = try ["x", "y"].map { try chat("20/02/2023, 10:00 - Anna: \($0)").messages[0]["sender_id"].text }
        #expect(Set(senders + ["anna"]).count == 3)
    }
}
