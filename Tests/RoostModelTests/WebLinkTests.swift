import RoostModel
import Testing

@Suite struct WebLinkTests {
    @Test(arguments: [
        ("HTTPS://Shop.Example./A?b=c#d", "shop.example", "https://shop.example/A?b=c"),
        ("http://shop.example:8080?a=@other.example", "shop.example", "http://shop.example:8080?a=@other.example"),
        ("https://shop.example#@bank.example", "shop.example", "https://shop.example"),
        ("http://[2001:DB8::1]:81/", "[2001:db8::1]", "http://[2001:db8::1]:81/"),
        ("http://[2001:db8::1]/", "[2001:db8::1]", "http://[2001:db8::1]/"),
        ("http://192.0.2.1", "192.0.2.1", "http://192.0.2.1"),
        ("https://BÜCHER.example/é%20|%z", "xn--bcher-kva.example", "https://xn--bcher-kva.example/%C3%A9%20%7C%25z"),
        ("https://例え。テスト", "xn--r8jz45g.xn--zckzah", "https://xn--r8jz45g.xn--zckzah"),
        ("https://faß.example", "xn--fa-hia.example", "https://xn--fa-hia.example"),
        // The first letter is Cyrillic.
        ("https://\u{430}pple.example", "xn--pple-43d.example", "https://xn--pple-43d.example"),
    ])
    func aLinkHasOneHost(text: String, host: String, requestURL: String) {
        let link: WebLink? = WebLink(text)
        #expect(link?.text == text && link?.host == host && link?.requestURL == requestURL, "\(link as Any)")
    }

    @Test(arguments: [
        "", "shop.example", "javascript:alert(1)//https://a", "ftp://shop.example", "https://", "https:///shop.example",
        "https://bank.example@shop.example", "https://ada:secret@shop.example", #"https://shop.example\.bank.example"#,
        "https://shop%2eexample", "https://shop..example", "https://ｓhop.example", "https://shop.example／bank",
        "https://shop.example:0", "https://shop.example:65536", "https://shop.example:", "https://[shop]",
        "https://shop.example/a b", "https://shop.example/\r\nhost:a", "https://shop.example/\u{202e}fdp",
        "https://shop.example/" + String(repeating: "a", count: 2_028),
        "https://" + String(repeating: "a", count: 64) + ".example",
    ])
    func anythingElseIsRefused(text: String) { #expect(WebLink(text) == nil) }

    @Test func aTextHasALinkOnlyAsAWhole() throws {
        let link: WebLink = try #require(WebLink("https://www.shop.example/tea/"))
        for text in [
            "https://www.shop.example/tea", "see www.shop.example/tea.", "[tea](http://www.shop.example/tea/)s",
            "これhttps://www.shop.example/teaを見て", "www.shop.example/teapot or https://www.shop.example/tea/?",
        ] {
            #expect(link.appears(in: text), "\(text)")
        }
        for text in [
            "", "tea", "https://www.shop.example/teapot", "https://www.shop.example/tea/green",
            "www.shop.example/tea.php", "www.shop.example/tea_(green)", "www.shop.example/tea,2",
            "https://my.www.shop.example/tea", "https://archive.example/www.shop.example/tea",
            "https://www.shop.example",
        ] {
            #expect(!link.appears(in: text), "\(text)")
        }
    }
}
