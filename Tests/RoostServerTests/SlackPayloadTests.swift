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
        ("[Build]: https://a.example", #"\[Build]: https://a.example"#), (#" - a\nSource"#, " - a\n\nSource"),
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
