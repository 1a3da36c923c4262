import Foundation
import RoostPeers
import RoostTLS
import Testing

@testable import RoostHTTPClient
@testable import RoostServerTesting

/// How the variables for proxies and CAs are read. Nothing here connects.
@Suite struct OutboundEnvironmentTests {
    private func proxy(for url: String, _ environment: [String: String]) throws -> String? {
        try ProxySettings(environment: environment).proxy(for: #require(HTTPURL(url)).origin)?.origin.authority
    }

    @Test func eachSchemeHasItsVariableAndLowerCaseGoesFirst() throws {
        let both = [
            "https_proxy": " a:1\r\n", "HTTPS_PROXY": "b:2", "http_proxy": "", "HTTP_PROXY": "HTTP://[fd00::1]",
        ]
        #expect(try proxy(for: "https://shop.example", both) == "a:1")
        #expect(try proxy(for: "http://shop.example", both) == "[fd00::1]:80")
        #expect(try proxy(for: "https://shop.example", ["HTTP_PROXY": "a:1"]) == nil)
    }

    @Test(
        arguments: [
            (
                "", ["localhost:1", "a.localhost", "127.0.1.1", "[::1]", "169.254.0.1"],
                ["10.0.0.1", "localhost.example"]
            ),
            ("*", ["shop.example", "10.0.0.1"], []),
            (
                "Shop.example", ["shop.example", "a.b.SHOP.example.:8"],
                ["myshop.example", "shop.example.org", "example"]
            ),
            (
                ".a.example, *.b.example c.example.,", ["a.example", "x.a.example", "x.b.example", "c.example"],
                ["example"]
            ),
            ("a.example:443,b.example:80", ["a.example", "b.example:80"], ["a.example:80", "b.example"]),
            (
                "10.1.2.3,10.1.2.4:9000", ["10.1.2.3:1", "10.1.2.4:9000"],
                ["10.1.2.4", "10.1.2.30", "a.10.1.2.3.example"]
            ),
            ("172.16.0.0/12", ["172.31.255.1", "[::ffff:172.16.0.1]"], ["172.32.0.1", "shop.example"]),
            ("0.0.0.0/0", ["192.0.2.1"], ["[fd00::1]"]),
            (
                "fd00::/8,2001:db8::1,[2001:db8::2]:8", ["[fd12::1]", "[2001:DB8:0::1]", "[2001:db8::2]:8"],
                ["[2001:db8::2]"]
            ),
        ] as [(String, [String], [String])])
    func exceptionsGoDirect(list: String, direct: [String], proxied: [String]) throws {
        let environment = ["HTTPS_PROXY": "proxy:1", "NO_PROXY": list]
        #expect(try (direct + proxied).filter { try proxy(for: "https://\($0)", environment) == nil } == direct)
    }

    @Test func exceptionsThatMatchNothingAreListed() throws {
        let junk = ["10.0.0.0/33", "192.168.*", "<local>", "a:b", "http://a", ".", "10.1", "/"]
        let settings = try ProxySettings(environment: [
            "http_proxy": "a", "no_proxy": junk.joined(separator: ",") + ",b",
        ])
        #expect(settings.ignored == junk)
    }

    @Test(arguments: [
        "socks5://me:secret@a:1080", "ftp://me:secret@a", "http://", "a:99999", "a:b", "http://me:secret@a/proxy.pac",
        "http://me:1#secret@a:1", "http://me:se/secret@a:1", "a b", "\"http://a:1\"", "http:/a:1",
    ])
    func aProxyThatCannotBeUsedIsAnError(value: String) throws {
        let error = try #require(throws: EnvironmentError.self) {
            try ProxySettings(environment: ["HTTP_PROXY": value])
        }
        #expect(error.description.hasPrefix("HTTP_PROXY") && !error.description.contains("secret"))
    }

    @Test func aCAFileReadsTheSameHoweverItIsSaved() throws {
        let ca = try TestAuthority()
        let pem = try String(contentsOfFile: ca.local.certificate, encoding: .utf8)
        let windows = "\u{feff}" + pem.replacingOccurrences(of: "\n", with: "\r\n")
        let certificates = try TLSCertificate.all(inPEM: Array((pem + pem).utf8)).map(\.der)
        let mac = Data((pem + pem).replacingOccurrences(of: "\n", with: "\r").utf8)
        for bytes in [Data((windows + windows).utf8), mac, Data("# Büro\n\(pem)\n\(pem.dropLast())".utf8)] {
            try bytes.write(to: URL(fileURLWithPath: ca.directory + "/saved"))
            let trusted = try TrustedCAs(environment: ["SSL_CERT_FILE": ca.directory + "/saved"])
            #expect(trusted.added.map(\.der) == certificates && certificates.count == 2)
        }
    }

    @Test(arguments: [
        ("SSL_CERT_FILE", "/missing", "No such file or directory"), ("SSL_CERT_FILE", "/a", "it is not a file"),
        ("SSL_CERT_FILE", "/a/a.key", "no certificate in PEM"), ("SSL_CERT_FILE", "/empty", "no certificate in PEM"),
        ("SSL_CERT_DIR", "/missing", "No such file or directory"), ("SSL_CERT_DIR", "/empty", "it is not a directory"),
    ])
    func caFilesThatCannotBeUsedAreNamed(variable: String, name: String, reason: String) throws {
        let ca = try TestAuthority()
        defer { withExtendedLifetime(ca) {} }
        try ca.issue("a")
        try Data().write(to: URL(fileURLWithPath: ca.directory + "/empty"))
        let path = ca.directory + name
        let error = try #require(throws: EnvironmentError.self) { try TrustedCAs(environment: [variable: path]) }
        #expect(error.description.hasPrefix("\(variable): \(path)") && error.description.hasSuffix(reason), "\(error)")
    }
}
