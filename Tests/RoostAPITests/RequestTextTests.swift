import Foundation
import NIOHTTP1
import RoostHTTPServer
import Testing

@testable import RoostAPI
@testable import RoostSystem

/// The parsers of a request's bytes. Where Foundation or NIO can do the same, they must agree.
@Suite struct RequestTextTests {
    @Test func base64IsThatOfFoundation() {
        for count in 0...70 {
            let bytes: [UInt8] = (0..<count).map { UInt8(truncatingIfNeeded: 255 - $0 * count * 7) }
            let expected: String = Data(bytes).base64EncodedString()
                .replacing("+", with: "-").replacing("/", with: "_").replacing("=", with: "")
            #expect(Base64URL.encode(bytes) == expected)
            #expect(Base64URL.decode(expected.utf8) == Data(bytes))
        }
    }

    @Test(arguments: ["A", "AAAAA", "AB", "AAB", "AA==", "AA=", "+A", "/A", "AA A", "AA\n", "äA", "AAAA\u{0}"])
    func base64HasOneSpelling(_ text: String) { #expect(Base64URL.decode(text.utf8) == nil) }

    @Test(arguments: [
        "", "a", "a+b", "a%20b", "%2B+", "%2c%2C", "%E6%97%A5%F0%9F%98%80", "日本%21", "%", "%2", "a+%zz", "%FF", "%C3",
        "%ED%A0%80", "%C0%AF", "%25%32", "a=b", "%00",
    ])
    func aQueryIsDecodedAsFoundationDoes(_ value: String) {
        let spaced: String = value.replacing("+", with: " ")
        #expect(QueryItems("/?other=1&q=\(value)&q=2")["q"] == spaced.removingPercentEncoding ?? spaced)
    }

    @Test func aQueryMayLackParts() {
        let items: QueryItems = QueryItems("/a?&&flag&=1&b=?&")
        #expect(["flag", "", "b", "a"].map { items[$0] } == ["", "1", "?", nil])
        #expect(QueryItems("/a=1")["/a"] == nil)
    }

    @Test(arguments: ["", "a", "a,b", " a ,\tb\t, c d", ",,a,", "a, ,b"])
    func aListHeaderIsSplitAsNIODoes(_ value: String) {
        let headers: HTTPHeaders = ["List": value, "other": "x", "list": "last"]
        #expect(headers.items("list") == headers[canonicalForm: "list"])
    }

    @Test func aBearerTokenFollowsItsScheme() {
        #expect(["Bearer a", "bEARER   a", " bearer a"].map(bearerToken(in:)) == ["a", "a", "a"])
        #expect(bearerToken(in: "Bearer a, Bearer b") == "a, Bearer b")
        #expect(["", "Bearer", "Bearer  ", "Bearera", "Basic a"].compactMap(bearerToken(in:)).isEmpty)
    }
}
