import Foundation
import RoostModel
import Testing

@testable import RoostImport

@Suite("Who has left an exported chat")
struct DepartureTests {
    /// Makes an Android export whose entries all have the same minute, so that only their order counts.
    private func android(_ entries: String..., change: (inout History.Options) -> Void = { _ in }) throws -> History {
        let text = entries.map { "20/02/2023, 10:00 - \($0)\n" }.joined()
        return try Converted(.whatsapp, ["_chat.txt": text], change).history
    }

    private func telegram(_ entries: String..., change: (inout History.Options) -> Void = { _ in }) throws -> History {
        let list = entries.enumerated().map { #"{"id":\#($0 + 1),"date_unixtime":\#(1_600_000_000 + $0),\#($1)}"# }
        let file = #"{"id":1,"type":"private_group","messages":[\#(list.joined(separator: ","))]}"#
        return try Converted(.telegram, ["result.json": file], change).history
    }

    private func message(_ id: Int, _ name: String) -> String {
        #""from":"\#(name)","from_id":"user\#(id)","text":"x""#
    }

    private func service(_ action: String, by id: Int, _ actor: String, _ members: String = "") -> String {
        #""type":"service","action":"\#(action)","actor":\#(actor),"actor_id":"user\#(id)","members":[\#(members)]"#
    }

    /// Spells each move as the person, "-" or "+", and the number of messages before it.
    private func moves(_ history: History) -> [String] {
        history.chats[0].moves.map { "\($0.person.key)\($0.isReturn ? "+" : "-")\($0.position)" }
    }

    @Test(arguments: [
        "Bo left", "Ann removed Bo", "You removed Bo.", "Bo was removed", "Ann removed Cy, Bo and Di",
        "Ann removed \u{202a}Bo\u{202c}", "Bo hat die Gruppe verlassen.", "Ann hat Cy und Bo entfernt",
        "Ann eliminó a Bo", "Bo saiu", "Ann a retiré Bo", "Ann ha rimosso Bo", "Ann heeft Bo verwijderd",
        "Bo покинул(-а) группу",
    ])
    func aNoticeEndsAMembership(_ notice: String) throws {
        let history = try android("Bo: hi", notice, "Ann: secret")
        #expect(moves(history) == ["Bo-1"] && history.openQuestion == nil)
        #expect(history.notes.contains { $0.hasPrefix(#"people who left or were removed: 1 ("Bo""#) })
    }

    @Test(arguments: ["Bo", "Club", "Ann"], ["Bo", "~\u{202f}Bo", "+49\u{a0}171\u{2011}5", "李雷", "Left, Bo and Ann"])
    func anIPhoneWritesItUnderAnyName(under: String, name: String) throws {
        let text = """
            [20.02.23, 10:00:00] \(name): hi
            [20.02.23, 10:00:01] \(under == "Bo" ? name : under): \u{200e}Ann removed \(name)
            [20.02.23, 10:00:02] Ann: secret
            """
        #expect(moves(try Converted(.whatsapp, ["_chat.txt": text]).history) == ["\(name.visible)-1"])
    }

    @Test(arguments: [
        "Bob left", "Bo Berg left", "Bo removed Cy", "Ann: Bo left", "Ann changed the subject to “Cy removed Bo, Di”",
        "Your security code with Bo changed. Tap to learn more.",
    ])
    func otherLinesEndNone(_ line: String) throws {
        let history = try android("Bo: hi", line, "Ann: ho")
        #expect(moves(history).isEmpty && history.openQuestion == nil)
    }

    @Test func aReturnBeginsAtItsNoticeOrMessage() throws {
        #expect(moves(try android("Bo: a", "Bo left", "Ann: b", "Ann added Bo", "Ann: c")) == ["Bo-1", "Bo+2"])
        #expect(moves(try android("Bo: a", "Bo left", "Ann: b", "Ann: c", "Bo: d")) == ["Bo-1", "Bo+3"])
        #expect(moves(try android("Bo: a", "Bo left", "Bo joined using this group's invite link")) == ["Bo+1"])
    }

    @Test(arguments: ["AnnがBoを退出させました", "Bo님이 나갔습니다", "Bo poistui", "غادر Bo", "Ann removed Bo from the community"])
    func aNoticeThatIsNotUnderstoodNeedsAnAnswer(_ notice: String) throws {
        let question = try #require(try android("Bo: hi", notice, "Ann: secret").openQuestion?.message)
        #expect(question.contains(#""Bo" (line 2)"#) && question.contains("--still-in") && !question.contains("Ann"))
        let left = try android("Bo: hi", notice, "Ann: secret") { $0.left = ["Bo"] }
        #expect(moves(left) == ["Bo-1"] && left.openQuestion == nil && left.unknownLeaver == nil)
        for name in ["Bo", "all"] {
            let stays = try android("Bo: hi", notice, "Ann: secret") { $0.stillIn = [name] }
            #expect(moves(stays).isEmpty && stays.openQuestion == nil)
        }
    }

    @Test func aLaterMessageAnswersUnlessTwoNoticesMayEncloseAnAbsence() throws {
        #expect(try android("Bo liittyi", "Ann: a", "Bo: b").openQuestion == nil)
        #expect(try android("Bo poistui", "Ann: a", "Bo liittyi", "Bo: b").openQuestion != nil)
        let history = try android("Bo poistui", "Ann: a", "Bo liittyi", "Bo: b") { $0.left = ["Bo"] }
        #expect(moves(history) == ["Bo-0", "Bo+1"])
    }

    @Test(arguments: ["أزال أحمد علي", "أخرج أحمد علي."])
    func aRemovalFromRightToLeftLooksLikeAMessage(_ notice: String) throws {
        let text = """
            [14.08.2024, 21:01:00] G: \u{200f}مشفرة
            [14.08.2024, 21:02:00] علي: \u{200f}مرحبا
            [14.08.2024, 21:03:00] علي: \u{200f}\(notice)
            """
        #expect(try Converted(.whatsapp, ["_chat.txt": text]).history.openQuestion?.message.contains("علي") == true)
    }

    @Test func theExportDoesNotNameWhoMadeIt() throws {
        #expect(try android("Bo: a", "Ann: b", "Ann removed you").openQuestion != nil)
        #expect(try android("Bo: a", "You left", "Ann added you", "Ann: b").openQuestion == nil)
    }

    @Test func withoutANoticeAMembershipEndsAtTheLastMessage() throws {
        #expect(moves(try android("Ann: a", "Bo: b", "Ann: c") { $0.left = ["Bo"] }) == ["Bo-2"])
        #expect(try android("Ann: a") { $0.left = ["Bo"] }.unknownLeaver != nil)
    }

    @Test func telegramNamesThoseWhoLeaveAndJoin() throws {
        let history = try telegram(
            message(2, "Боб"), service("remove_members", by: 1, #""Ann""#, #""Боб""#), message(1, "Ann"),
            service("join_group_by_link", by: 2, #""Боб""#), message(1, "Ann"),
            service("remove_members", by: 2, #""Боб""#, #""Боб""#), message(1, "Ann"),
            service("join_group_by_link", by: 3, #""Боб""#))
        #expect(moves(history) == ["user2-1", "user2+2", "user2-3"] && history.openQuestion == nil)
    }

    @Test func namesakesInTelegramAreToldApartByTheirIDs() throws {
        let removal = service("remove_members", by: 1, #""Ann""#, #""Bo""#)
        #expect(
            try telegram(message(2, "Bo"), message(3, "Bo"), removal).openQuestion?.message.contains("user3") == true)
        let history = try telegram(message(2, "Bo"), message(3, "Bo"), removal) {
            $0.left = ["user3"]
            $0.stillIn = ["all"]
        }
        #expect(moves(history) == ["user3-2"] && history.openQuestion == nil)
        let deleted = try telegram(message(2, ""), message(3, ""), service("remove_members", by: 2, "null", "null"))
        #expect(moves(deleted) == ["user2-2"] && deleted.openQuestion == nil)
    }
}
