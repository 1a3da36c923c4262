import RoostImport
import Testing

@Suite struct SlackPayloadTests {
    private func payload(_ body: String) -> SlackPayload? { SlackPayload(Array(body.utf8)) }

    @Test(arguments: [
        ("*bold* _slanted_ ~gone~ :tada:", "**bold** _slanted_ ~~gone~~ 🎉"),
        ("**Markdown** stays", "**Markdown** stays"), ("2*3*4", #"2\*3\*4"#), ("障害*復旧*です", "障害**復旧**です"),
        ("<https://ci.example/a_(1)?b&amp;c|build 7>", "[build 7](https://ci.example/a_%281%29?b&c)"),
        ("<javascript:alert(1)|x> &lt;b&gt;", "<javascript:alert(1)|x> <b>"),
        ("`*a* &amp; b`", "`*a* & b`"), ("log:```a *b*```end", "log:\n````\na *b*\n````\nend"),
        ("*see https://a.example/?m=__uid__&q=*&i=a-*&b*", "**see https://a.example/?m=__uid__&q=*&i=a-*&b**"),
        ("a raw\r\nline break", "a raw\nline break"), ("root:x:0 fe80::a:b:1", "root:x:0 fe80::a:b:1"),
        ("[Build]: https://a.example", #"\[Build]: https://a.example"#), (#" - a\nSource"#, "\u{a0}\\- a\nSource"),
        (#"&gt; quoted\nnot quoted"#, "> quoted\n\nnot quoted"),
    ])
    func mrkdwnBecomesMarkdown(text: String, expected: String) {
        #expect(payload(#"{"text":"\#(text)"}"#)?.text == expected)
    }

    @Test(arguments: [
        ("<!channel>", true), ("<!here|here>", true), ("@all @channel", false), ("&lt;!here&gt;", false),
        ("`<!here>`", false), ("```<!here>```", false),
    ])
    func onlySlacksOwnSignsMentionEverybody(text: String, mentionsAll: Bool) {
        #expect(payload(#"{"text":"\#(text)"}"#)?.mentionsAll == mentionsAll)
    }

    @Test(arguments: [
        #"{"text":"ж & +"}"#, "\u{feff}\r\n" + #"{"text":"ж & +"}"#, #"payload={"text":"ж & +"}"#,
        "a=b&payload=%7B%22text%22%3A%22%D0%B6+%26+%2B%22%7D",
    ])
    func aBodyIsJSONOrAForm(body: String) { #expect(payload(body)?.text == "ж & +") }

    @Test(arguments: [
        "", "hello", "[]", #"{"text":"a"} b"#, "payload=%", String(repeating: #"{"blocks":"#, count: 5_000),
    ])
    func anythingElseIsRefused(body: String) { #expect(payload(body) == nil) }

    @Test func theFieldsOfAnAttachmentMayStandAtTheTop() {
        let card = #""color":"good","fields":[{"title":"T","value":"v"}]"#
        #expect(payload(#"{"text":"a",\#(card)}"#) == payload(#"{"text":"a","attachments":[{\#(card)}]}"#))
    }

    @Test(arguments: [
        ("+ create db\n- destroy cache", "\\+ create db\n\\- destroy cache"), ("3. a\n7) b", "3\\. a\n7\\) b"),
        ("a\n-", "a\n\\-"), ("a\n===", "a\n\\==="), ("# Errors", "\\# Errors"), ("* a", "\\* a"),
        ("~~~", #"\~\~\~"#), ("***", #"\*\*\*"#), ("-5 is 3.5", "-5 is 3.5"),
        ("    https://a.example", "\u{a0}\u{a0}\u{a0}\u{a0}https://a.example"),
        ("*/5 * * * *", #"\*/5 \* \* \* \*"#), ("*/5,*/7\t*", "\\*/5,\\*/7\t\\*"),
    ])
    func thereAreNoListsHeadingsOrIndentedCode(text: String, expected: String) {
        #expect(payload(#"{"text":"\#(text)"}"#)?.text == expected)
        #expect(payload(#"{"text":"\#(text)","mrkdwn":false}"#)?.text == expected)
    }

    @Test(arguments: [
        (#"{"text":"a,}","blocks":[{},], }"#, "a,}"), (#"{'text':'it\'s "a"','mrkdwn':True}"#, #"it's "a""#),
        (#"{text:"it's",n:1e3}"#, "it's"), (#"{"text":"C:\users"}"#, #"C:\\users"#),
        (#"{"text":"a\ud83d"}"#, "a\u{fffd}"), ("payload=%7B'text':'Gr%FC%DFe+5%80+9%'}", "Grüße 5€ 9%"),
        ("payload=%7B'text':'caf%E9'}", "café"), ("payload=%7B'text':'%D0%B6%D0'}", "ж\u{fffd}"),
        ("payload=%7B'text':'a%F0%9F'}", "a\u{fffd}"), ("payload=%7B'text':'a%E9%81'}", "a\u{fffd}"),
        ("--b\r\nContent-Disposition: form-data; name=\"payload\"\r\n\r\n{\"text\":\"ж\"}\r\n--b--\r\n", "ж"),
    ])
    func aSlipLosesNoAlert(body: String, expected: String) { #expect(payload(body)?.text == expected) }

    @Test(arguments: [
        ("good danger warning", "#a30200"), ("good warning", "#daa038"), ("#00f good", "#00f"),
        ("#ffa500 #E01E5A #f00", "#e01e5a"), ("good DANGER", "#a30200"),
    ])
    func theMostAlarmingColourCounts(colors: String, expected: String) {
        let cards = colors.split(separator: " ").map { #"{"color":"\#($0)"}"# }.joined(separator: ",")
        #expect(payload(#"{"attachments":[\#(cards)]}"#)?.color == expected)
    }

    @Test func anAttachmentKeepsAllItsParts() {
        let card = payload(
            """
            {"attachments":[{"color":"danger","fallback":"unused","title":"Disk","title_link":"https://a.example",
             "text":"full","fields":[{"title":"Host","value":"db1"}],"footer":"monitor"},{"fallback":"only this"}]}
            """)
        #expect(card?.text == "**[Disk](https://a.example)**\nfull\n**Host:** db1\nmonitor\n\nonly this")
        #expect(card?.color == "#a30200")
        #expect(payload(#"{"attachments":[{"color":"red;x:url(a)","text":"a"}]}"#)?.color == nil)
    }
}
