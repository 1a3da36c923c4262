import ArgumentParser
import Foundation
import RoostClient
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostCLI
@testable import RoostConfig

/// `cluster.json` as operators write it: with secrets from elsewhere, in any editor, for any network.
@Suite final class OperatorsFileTests {
    private static let token = "a-token-of-some-length"
    private let directory = NSTemporaryDirectory() + "roost-config-\(UUID().uuidString)"

    init() throws { try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true) }
    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func text(node: [String: String] = [:], _ rest: String = "") -> String {
        "{\"cluster\": \"dev\", \"replication\": 1,\n\"nodes\": [\(ConfigFileTests.node(1, node))]\(rest)}"
    }

    private func parse(
        node: [String: String] = [:], _ rest: String = "", _ environment: [String: String] = [:],
        for reader: ConfigFile.Reader = .node
    ) throws -> ClusterConfig {
        try ConfigFile.parse(
            Array(text(node: node, rest).utf8), name: "cluster.json", directory: directory, environment: environment,
            for: reader)
    }

    private func adminToken(_ value: String, _ environment: [String: String] = [:]) throws -> String? {
        try parse(#", "security": {"admin_token": "\#(value)"}"#, environment).security.adminToken
    }

    @discardableResult
    private func save(_ data: Data?, as name: String = "cluster.json") throws -> String {
        try #require(data).write(to: URL(fileURLWithPath: "\(directory)/\(name)"))
        return "\(directory)/\(name)"
    }

    private func complaint(_ body: () throws -> Any?) -> String {
        #expect(throws: ConfigError.self) { _ = try body() }?.description ?? ""
    }

    // MARK: Secrets

    @Test func everySecretCanComeFromElsewhere() throws {
        try save(Data("\u{feff}\(Self.token)\r\n".utf8), as: "tökén")
        let long = String(repeating: "k", count: 32)
        let config = try parse(
            """
            , "security": {"admin_token": "${file:tökén}", "admin_tokens": {"eve": "${TOKEN}"}},
            "hooks": [{"url": "https://${HOST}/hook", "secret": ["whsec_${LONG}"]}],
            "auth": {"issuers": [{"name": "a", "issuer": "b", "audience": "c", "secret": "${LONG}"}]},
            "files": {"s3": {"endpoint": "https://s3.example", "bucket": "b", "access_key": "${A}", "secret_key": "${B}"}}
            """, ["TOKEN": Self.token, "HOST": "shop.example", "LONG": long, "A": #"a"\b"#, "B": "${A}"])
        #expect(config.security.adminToken == Self.token && config.security.adminTokens.map(\.token) == [Self.token])
        #expect(config.features.hooks.first?.endpoint.url == "https://shop.example/hook")
        #expect(config.auth.issuers.first?.keys == .secrets([long]))
        // What a variable holds is neither JSON nor another reference.
        #expect(config.features.files.s3?.accessKey == #"a"\b"# && config.features.files.s3?.secretKey == "${A}")
    }

    @Test func aFilesPlaceMayComeFromAVariable() throws {
        try save(Data(Self.token.utf8), as: "token")
        #expect(try adminToken("${file:${CREDENTIALS}/token}", ["CREDENTIALS": directory]) == Self.token)
    }

    @Test func variablesMayStandBesideTheFileAsSystemdReadsThem() throws {
        let lines = #"""
            # A=comment
            OPTIONS=--log-format json
            ROOST_TEST_TOKEN = k3Yx$9fLq2mZ8vTn4wRb7c
            SINGLE='a\"b'
            DOUBLE="a\"b\n"
            """#
        #expect(
            ConfigReferences.variables(in: Array(lines.utf8)) == [
                "OPTIONS": "--log-format json", "ROOST_TEST_TOKEN": "k3Yx$9fLq2mZ8vTn4wRb7c", "SINGLE": #"a\"b"#,
                "DOUBLE": #"a"b\n"#,
            ])
        try save(Data(lines.utf8), as: "roost.env")
        let path = try save(Data(text(#", "security": {"admin_token": "${ROOST_TEST_TOKEN}"}"#).utf8))
        #expect(try ConfigFile.load(path: path).security.adminToken == "k3Yx$9fLq2mZ8vTn4wRb7c")
    }

    @Test func whatIsMissingIsNamed() {
        let key = "security.admin_token: "
        #expect(complaint { try adminToken("${ADMIN}") } == key + "the environment variable ADMIN is not set")
        #expect(complaint { try adminToken("${A}", ["A": ""]) } == key + "the environment variable A is empty")
        #expect(complaint { try adminToken("${file:no}") }.hasPrefix(key + "\(directory)/no can't be read: No such"))
    }

    @Test(arguments: [
        "$ROOST_ADMIN_TOKEN", "${ROOST_ADMIN_TOKEN:-fallback}", "${ ROOST_ADMIN_TOKEN }", "${ROOST_ADMIN_TOKEN",
        "${env:ROOST_ADMIN_TOKEN}", "$(cat</run/secrets/token)", "{{.Values.adminToken}}", "${{secrets.ADMIN_TOKEN}}",
        "%ROOST_ADMIN_TOKEN%", "<your-admin-token>", "$__env{ROOST_ADMIN_TOKEN}", "$__file{/run/secrets/admin}",
        "{env.ROOST_ADMIN_TOKEN}", "$env:ROOST_ADMIN_TOKEN", "file:///run/secrets/admin", "op://vault/roost/admin",
        "/run/secrets/admin_token",
    ])
    func aPlaceholderIsNeverASecret(_ value: String) {
        #expect(complaint { try adminToken(value, ["ROOST_ADMIN_TOKEN": Self.token]) }.contains("write ${NAME}"))
    }

    @Test(arguments: [
        (#""security": {"admin_tokens": {"eve": "PLACE"}}"#, "security.admin_tokens.eve"),
        (#""hooks": [{"url": "https://a.example", "secret": ["PLACE"]}]"#, "hooks[0].secret[0]"),
        (#""before_send": {"url": "https://a.example", "secret": "PLACE"}"#, "before_send.secret"),
        (#""files": {"s3": {"bucket": "b", "access_key": "a", "secret_key": "PLACE"}}"#, "files.s3.secret_key"),
        (
            #""auth": {"issuers": [{"name": "a", "issuer": "b", "audience": "c", "secret": "PLACE"}]}"#,
            "auth.issuers[0].secret"
        ),
    ])
    func thePlaceOfASecretIsNoSecret(_ part: String, _ key: String) throws {
        let rest = ", " + part.replacing("PLACE", with: "/run/secrets/a-name-that-is-long-enough")
        #expect(complaint { try parse(rest) }.hasPrefix("\(key): is a placeholder"))
        #expect(try parse(rest, for: .caller) == parse(), "a command does without that part")
    }

    @Test func noFolderIsNamedAfterAVariable() throws {
        let node = ["data_dir": "\"$HOME/data\""]
        #expect(complaint { try parse(node: node) }.contains("a variable in it was not expanded"))
        try FileManager.default.createDirectory(atPath: "\(directory)/$HOME/data", withIntermediateDirectories: true)
        #expect(try parse(node: node).nodes[0].dataDirectory == "\(directory)/$HOME/data")
    }

    @Test func otherDollarSignsStay() throws {
        for token in ["$argon2$v=19$abcdef", "pa$$word${!}0123456789", "x9${7#}<>%%{{}}abcdef"] {
            #expect(try adminToken(token) == token)
        }
        #expect(try adminToken("$${NOT_A_VARIABLE}") == "${NOT_A_VARIABLE}")
    }

    @Test func commandsNeedOnlyTheSecretsThatTheyUse() throws {
        func endpoints(_ adminHost: String, _ arguments: String...) throws -> [AdminEndpoint] {
            let rest = """
                , "security": {"admin_host": "\(adminHost)", "admin_token": "${ROOST_TEST_UNSET}"},
                "before_send": {"url": "https://shop.example", "secret": "${ROOST_TEST_UNSET}"}
                """
            return try AdminAccess.parse(["--config", try save(Data(text(rest).utf8))] + arguments).endpoints()
        }
        #expect(try endpoints("127.0.0.1") == [AdminEndpoint(url: "http://127.0.0.1:9001")])
        #expect(try endpoints("0.0.0.0", "--admin-token", "given").map(\.token) == ["given"])
        #expect(complaint { try endpoints("0.0.0.0") }.contains("ROOST_TEST_UNSET is not set"))
    }

    // MARK: Editors

    @Test func everyEditorsFileReadsTheSame() throws {
        let clean = text(node: ["data_dir": "\"данные/😀\""])
        let expected = try ConfigFile.load(path: try save(Data(clean.utf8)))
        for lineEnd in ["\n", "\r\n", "\r"] {
            for encoding in [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian] {
                for mark in encoding == .utf8 ? ["", "\u{feff}"] : ["\u{feff}"] {
                    let saved = (mark + clean.replacing("\n", with: lineEnd) + lineEnd).data(using: encoding)
                    #expect(try ConfigFile.load(path: try save(saved)) == expected)
                }
            }
        }
    }

    @Test func aSlipIsExplained() throws {
        for (rest, advice) in [
            (", // why\n", "JSON has no comments"), (",\n", "remove the comma before it"),
            (", “search”: “on”", "use straight double quotes (\")"), (",\u{a0}\"a\": 1", "remove the character U+A0"),
            (", \"search\": ${ON}", "put ${NAME} in double quotes"),
        ] {
            #expect(complaint { try parse(rest) }.hasSuffix("; " + advice), "\(rest)")
        }
        let latin = try save(text(node: ["zone": "\"Zürich\""]).data(using: .isoLatin1))
        #expect(complaint { try ConfigFile.load(path: latin) }.hasSuffix("save it as UTF-8"))
    }

    // MARK: Addresses

    @Test(arguments: [
        ["::1", "127.0.0.1", "[::1]", "127.0.0.1"], ["[::1]", "[::1]", "[::1]", "[::1]"],
        ["127.0.1.1", "127.0.0.1", "127.0.1.1", "127.0.0.1"], ["0.0.0.0", "0.0.0.0", "127.0.0.1", "127.0.0.1"],
        ["::", "::", "[::1]", "[::1]"], ["::1", "0.0.0.0", "[::1]", "127.0.0.1"],
        ["localhost", "127.0.0.1", "localhost", "localhost"], ["localhost", "127.0.0.2", "localhost", "127.0.0.2"],
        ["a.example", "0.0.0.0", "a.example", "a.example"], ["a.example", "10.0.0.9", "a.example", "10.0.0.9"],
    ])
    func portsAreLookedForWhereTheyAre(_ row: [String]) throws {
        let config = try parse(
            node: ["host": "\"\(row[0])\""],
            #", "security": {"admin_host": "\#(row[1])", "admin_token": "\#(Self.token)"}"#)
        #expect(config.clientURLs == ["http://\(row[2]):8001"])
        #expect(config.adminURLs == ["http://\(row[3]):9001"])
    }

    @Test func anAddressThatNobodyListensOnIsNamed() throws {
        let config = try parse(node: ["host": "\"fd00::1\"", "listen_host": "\"0.0.0.0\""])
        #expect(config.warnings.map { $0.hasPrefix("nodes[0].listen_host: 0.0.0.0 takes only IPv4") } == [true])
    }

    @Test func aClientURLMayHaveAPath() throws {
        func url(_ text: String) throws -> String? { try parse(node: ["client_url": "\"\(text)\""]).nodes[0].clientURL }
        #expect(try url("https://Example.org/") == "https://example.org")
        #expect(try url("https://example.org:8443/Team/chat/") == "https://example.org:8443/Team/chat")
        #expect(try url("http://[::1]/я") == "http://[::1]/%D1%8F")
        #expect(try url("http://[::1]/%d1%8f") == "http://[::1]/%D1%8F")
        for wrong in ["example.org", "ftp://a/b", "https://a/b?c", "https://a#b", "https://a/../b", "https://a/api/"] {
            #expect(complaint { try url(wrong) }.hasPrefix("nodes[0].client_url: must be"), "\(wrong)")
        }
    }

    @Test func everyOptionReadsAddressesAlike() throws {
        let urls = try ServerAddress.urls(in: ["localhost:1,[::1]:2", "https://a.example/chat/"], of: "--admin")
        #expect(urls == ["http://localhost:1", "http://[::1]:2", "https://a.example/chat/"])
        for wrong in ["", "localhost", "9001", "::1:9001", "a:1,", "ftp://a"] {
            #expect(throws: Failure.self, "\(wrong)") { try ServerAddress.urls(in: [wrong], of: "--admin") }
        }
    }
}
