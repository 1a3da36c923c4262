import NIOCore
import RoostModel
import Testing

@testable import RoostPreviews

/// Reading what strangers' servers send for a link preview.
@Suite(.timeLimit(.minutes(5))) struct PageSummaryTests {
    private static let tag: String = #"<meta property="og:title" content="Tea">"#

    private func summary(_ page: String, type: String = "text/html") -> PageSummary? {
        PageSummary(Array(page.utf8), contentType: type)
    }

    @Test func openGraphComesFirst() {
        let plain: String =
            #"<title>A</title><meta name="description" content="a"><meta property="og:type" content="">"#
        let twitter: String = #"<meta name="twitter:title" content="B"><meta name="twitter:image" content="b.png">"#
        let graph: String =
            Self.tag + #"<meta property="og:image" content="c.png"><meta property="og:image" content=d>"#
        let found: [[String?]] = [plain, plain + twitter, plain + twitter + graph].map { summary($0) }.map {
            [$0?.title, $0?.description, $0?.image]
        }
        #expect(found == [["A", "a", nil], ["B", "a", "b.png"], ["Tea", "a", "c.png"]])
    }

    @Test(arguments: [
        #"<META CONTENT='Tea' PROPERTY='OG:Title'>"#, "<meta\nname = og:title\ncontent = Tea>",
        #"<meta data-a="<b>"property="og:title"content="Tea"content="No"/>"#,
        #"<!-- <meta property="og:title" content="No"> --><!-->"# + tag,
        #"<script>'</scripts><meta property="og:title" content="No">'</SCRIPT >"# + tag,
        #"<!doctype html>1 < 2 <a title='<meta property="og:title" content="No">'>"# + tag,
        "<head></head><body><p>Late" + tag + #"<meta property="og:description" content="cut off"#,
        #"<meta property="og:title" content=" "><title>\#n Tea </title><svg><title>No</title></svg>"#,
    ])
    func tagsAreFoundHoweverTheyAreWritten(page: String) {
        #expect(summary(page)?.title == "Tea" && summary(page)?.description == nil)
    }

    @Test func characterReferencesAreReplacedOnce() {
        let title: String =
            "Tom &amp; Jerry&#8217;s &#x1F375; caf&eacute; &#150; &amp;lt; &quot;R&D&quot; &unknown;&#xD800;"
        #expect(
            summary(#"<meta property="og:title" content="\#(title)">"#)?.title
                == #"Tom & Jerry’s 🍵 café – &lt; "R&D" &unknown;"#)
    }

    @Test(arguments: ["", "<p>Tea", #"<meta property="og:type" content="a">"#, "<!--" + tag, "<script>" + tag])
    func otherPagesGiveNothing(page: String) { #expect(summary(page) == nil) }

    @Test(arguments: ["<title>Tea</title>", #"<meta name="twitter:title" content="Tea">"#])
    func openGraphIsNotNeeded(page: String) { #expect(summary(page)?.title == "Tea") }

    private static let encoded: [(String, [UInt8], String)] = [
        ("windows-1251", [0xd7, 0xe0, 0xe9], "Чай"), ("Shift_JIS", [0x82, 0xa8, 0x92, 0x83, 0x95, 0x5c], "お茶表"),
        ("ISO-8859-1", [0x54, 0x68, 0xe9, 0x92, 0x73, 0x81], "Thé’s"), ("gb2312", [0xb2, 0xe8], "茶"),
        ("euc-kr", [0xc2, 0xf7], "차"), ("iso-8859-2", [0xa3], "Ł"), ("Shift_JIS", Array("Tea".utf8), "Tea"),
        ("utf-8", Array("Thé".utf8), "Thé"), ("unknown", Array("Thé".utf8), "Thé"),
        // A page that can say this in ASCII is not UTF-16.
        ("UTF-16", Array("Thé".utf8), "Thé"),
    ]

    @Test(arguments: encoded)
    func anEncodingIsNamedInTheHeaderOrInThePage(label: String, bytes: [UInt8], title: String) {
        let page = Array("<title>".utf8) + bytes + Array("</title>".utf8)
        #expect(PageSummary(page, contentType: #"text/html;charset="\#(label)""#)?.title == title)
        for tag in ["<meta charset=\(label)>", "<meta http-equiv=Content-Type content='text/html; charset=\(label)'>"] {
            #expect(PageSummary(Array(tag.utf8) + page, contentType: "text/html")?.title == title)
        }
    }

    @Test func oddEncodings() {
        let wide: [UInt8] = [0xff, 0xfe] + Self.tag.utf8.flatMap { [$0, 0] }
        #expect(PageSummary(wide, contentType: "text/html")?.title == "Tea")
        let marked = Array("\u{feff}<title>Thé</title>".utf8)
        #expect(PageSummary(marked, contentType: "text/html; charset=iso-8859-1")?.title == "Thé")
        let undeclared = Array("<title>Th".utf8) + [0xe9] + Array("</title>".utf8)
        #expect(PageSummary(undeclared, contentType: "text/html") == nil)
        let cut = Array("<title>Чай</title><meta name=description content='Ч".utf8).dropLast() + Array("'>".utf8)
        #expect(PageSummary(Array(cut), contentType: "text/html")?.title == "Чай")
        #expect(PageEncoding.utf8(of: [0xe9], labelled: "iso-2022-cn-ext") == nil)
    }

    @Test func aTextIsOneShortLine() throws {
        #expect(PreviewRoutes.shown("a\u{1b}[2J\u{202e}b\u{0}c") == "a [2Jb c")
        #expect(PreviewRoutes.shown("\u{200f}\u{200b}") == nil)
        #expect(PreviewRoutes.shown("می\u{200c}خواهم 👩‍👩‍👧") == "می\u{200c}خواهم 👩‍👩‍👧")
        for unit in ["茶", "👩‍👩‍👧", "\u{301}"] {
            let page: String = #"<meta property="og:title" content="a\#(String(repeating: unit, count: 5_000))">"#
            let title: String = try #require(PreviewRoutes.shown(summary(page)?.title))
            #expect(title.count <= 250 && title.utf8.count <= LinkPreview.maxTextBytes)
            #expect(title.hasSuffix("…") == (unit == "茶"))
        }
    }

    @Test func referencesAreResolved() throws {
        let page: WebLink = try #require(WebLink("https://bücher.example/a/b?c#d"))
        let expected: [(reference: String, url: String?)] = [
            ("../お 茶%21.png", "https://xn--bcher-kva.example/%E3%81%8A%20%E8%8C%B6%21.png"),
            ("e.png?f=1#g", "https://xn--bcher-kva.example/a/e.png?f=1"),
            ("//é.example/e", "https://xn--9ca.example/e"),
            ("http://cdn.example/a b", "http://cdn.example/a%20b"), ("data:image/png;base64,AAAA", nil),
            ("file:///a.png", nil), ("//ada:secret@cdn.example/", nil),
        ]
        for (reference, url) in expected { #expect(page.resolving(reference)?.requestURL == url) }
    }

    private func image(_ latin1: String) -> String? {
        RasterImage(ByteBuffer(bytes: latin1.unicodeScalars.map { UInt8($0.value) })).map {
            "\($0.format) \($0.width)x\($0.height)"
        }
    }

    @Test func picturesAreKnownByTheirBytes() {
        let png: String = "\u{89}PNG\r\n\u{1a}\n\0\0\0\rIHDR"
        let webp: String = "RIFF\0\0\0\0WEBP"
        #expect(image(png + "\0\0\u{1}A\0\0\0B") == "png 321x66")
        #expect(image("GIF89aA\u{1}B\0") == "gif 321x66")
        #expect(image("\u{ff}\u{d8}\u{ff}\u{e0}\0\u{4}ab\u{ff}\u{ff}\u{c2}\0\u{11}\u{8}\0B\u{1}A") == "jpeg 321x66")
        #expect(image(webp + "VP8 \0\0\0\0\0\0\0\u{9d}\u{1}*A\u{1}B\0") == "webp 321x66")
        #expect(image(webp + "VP8L\0\0\0\0/@A\u{10}\0\0\0\0\0\0") == "webp 321x66")
        #expect(image(webp + "VP8X\0\0\0\0\0\0\0\0@\u{1}\0A\0\0") == "webp 321x66")
        for other in ["", "<svg></svg>", png, png + "\0\u{1}\0\0\0\u{1}\0\0", "\u{ff}\u{d8}\u{ff}\u{e0}\0\0", webp] {
            #expect(image(other) == nil)
        }
    }
}
