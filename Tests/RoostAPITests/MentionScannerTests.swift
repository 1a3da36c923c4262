import Testing

@testable import RoostAPI

@Suite struct MentionScannerTests {
    private let members: [(username: String, name: String)] = [
        ("ann", "Annie"), ("lee", "Ann Lee"), ("sso:10A7", "Zoë O’Neil"), ("tanaka", "田中"), ("olga", "Ольга"),
        ("odysseas", "Οδυσσέας"), ("ali", "علي"), ("twin1", "Ann Twin"), ("twin2", "Ann Twin"), ("forger", "ann"),
        ("helper", "Helps @ann"), ("a_b", "Strauß"),
    ]

    private func mentioned(in text: String) -> String {
        MentionScanner(text).mentioned(
            usernames: members.map { ($0.username, $0.username) }, displayNames: members.map { ($0.name, $0.username) }
        ).joined(separator: " ")
    }

    @Test(arguments: [
        "@ann", "**@ann**", "_@ann_", "(@ann)", "@ann's", "@ANN.", "@ann @Annie", "@Ann Leek", "＠ａｎｎさん", "请@ann看",
        "> a\n@ann", "```\na\n```\r\n@ann", "a ` @ann", "`a` @ann `b`", "- a\n\n    - @ann",
        "[a](https://a.example) @ann",
    ])
    func signsAroundANameDoNotHideIt(text: String) { #expect(mentioned(in: text) == "ann") }

    @Test(arguments: [
        ("Tell @Ann Lee", "lee"), ("@zoe\u{308} o'neil,", "sso:10A7"), ("@sso:10A7", "sso:10A7"), ("@田中さん", "tanaka"),
        ("@ОЛЬГА/@ann", "olga ann"), ("@ΟΔΥΣΣΈΑΣ", "odysseas"), ("يا @علي،", "ali"), ("@Helps @ann", "helper"),
        (#"@a\_b"#, "a_b"), ("@STRAUSS", "a_b"),
    ])
    func theLongestNameCounts(text: String, expected: String) { #expect(mentioned(in: text) == expected) }

    @Test(arguments: [
        "@", "@anna", "@ann.lee", "@ann/app", "bob@ann", "ольга@ann", "@ann@example.org", "@Ann Twin", "`@ann`",
        "``a ` @ann``", "```js\n@ann", "~~~\n@ann\n~~~", "a\n\n    @ann", "> @ann", "- > @ann", "example.org/@ann",
        "https://a.example/?by=@ann", "[@ann](https://a.example)",
    ])
    func codeQuotationsAndAddressesMentionNobody(text: String) { #expect(mentioned(in: text) == "") }

    @Test func theNameOfAnOutsiderDoesNotMentionAMemberWithAShorterOne() {
        let scanner = MentionScanner("@Ann Kim's plan, @Bo Li and **@علي حسن**, @cy Do it, @Di please, @Ann Kim")
        #expect(scanner.fullNames == ["Ann Kim", "Bo Li", "علي حسن"])
        let found = scanner.mentioned(
            usernames: [("ann", 1), ("علي", 2), ("cy", 3)], displayNames: [("Bo Li", 4)], outsiders: scanner.fullNames)
        #expect(found == [4, 3])
    }

    @Test(arguments: [
        ("@ジョン スミス", [2]), ("@ジョン・スミスさん", [2]), ("@ジョンさん", [1]), ("@ジョン・レノン", []), ("@علیرضا", [4]),
        ("@ジョン・レノンさん", []), ("@علی\u{200c}رضا", [4]), ("@علی\u{200c}اکبر", []), ("@Marcel.la", [5]), ("@ג'ון", [6]),
    ])
    func aSignInANameMayBeWrittenEitherWay(text: String, expected: [Int]) {
        let scanner = MentionScanner(text)
        let names = [("ジョン", 1), ("ジョン・スミス", 2), ("علی", 3), ("علی\u{200c}رضا", 4), ("Marcel·la", 5), ("ג׳ון", 6)]
        let outsiders = ["ジョン・レノン"].filter { scanner.fullNames.contains(where: $0.hasPrefix) }
        #expect(scanner.mentioned(usernames: names, displayNames: [], outsiders: outsiders) == expected)
    }

    @Test(arguments: [
        ("@محمد حسین کریمی سلام", [2]), ("@محمد سلام", [1]), ("@محمد علی سلام", []), ("@田中太郎さん Hi", []),
        ("@田中様", [3]), ("@Ann\u{a0}Kim", []),
    ])
    func aLongerNameCountsHoweverItsPartsAreSeparated(text: String, expected: [Int]) {
        let scanner = MentionScanner(text)
        let names = [("محمد", 1), ("محمد\u{200c}حسین کریمی", 2), ("田中", 3), ("ann", 4)]
        let directory = ["محمد علی": "محمد\u{200c}علی", "田中太": "田中太郎", "Ann\u{a0}Kim": "Ann Kim"]
        let outsiders = scanner.fullNames.compactMap { directory[$0] }
        #expect(scanner.mentioned(usernames: [], displayNames: names, outsiders: outsiders) == expected)
    }

    @Test func aWordEndsWhereAUsernameCould() {
        #expect(MentionScanner("@Ann.Lee's (@bo)").words == ["ann.lee", "bo"])
    }
}
