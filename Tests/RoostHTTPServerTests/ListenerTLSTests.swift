import Foundation
import NIOCore
import RoostTLS
import RoostTesting
import Testing

@testable import RoostCertificates
@testable import RoostHTTPServer
@testable import RoostPeers
@testable import RoostServerTesting

/// The client port's TLS, as OpenSSL's own client sees it.
@Suite("TLS for clients", .timeLimit(.minutes(2)), .needs(.openssl)) struct ListenerTLSTests {
    private func serving(_ body: (_ port: Int, _ ca: TestAuthority, _ tls: ListenerTLS) async throws -> Void)
        async throws
    {
        let ca = try TestAuthority()
        let files = try ca.issue("127.0.0.1")
        let tls = try ListenerTLS(certificate: files.certificate, key: files.key)
        try await TestServer.run(tls: tls) { try await body($0.client.port, ca, tls) }
    }

    private func connect(_ port: Int, _ ca: LocalAuthority, _ options: [String]) async throws -> OpenSSL.Result {
        try await OpenSSL.run(
            [
                "s_client", "-connect", "127.0.0.1:\(port)", "-CAfile", ca.certificate, "-verify_return_error",
                "-verify_ip", "127.0.0.1", "-ign_eof",
            ] + options, input: "GET /api/nothing HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n")
    }

    @Test(arguments: [
        (["-tls1_3"], "TLSv1.3, Cipher is TLS_AES_"), (["-tls1_2"], "TLSv1.2, Cipher is ECDHE-ECDSA-"),
        (["-tls1_2", "-cipher", "ECDHE-ECDSA-AES128-GCM-SHA256"], "ECDHE-ECDSA-AES128-GCM-SHA256"),
        (["-tls1_2", "-cipher", "ECDHE-ECDSA-CHACHA20-POLY1305"], "ECDHE-ECDSA-CHACHA20-POLY1305"),
        (["-ciphersuites", "TLS_AES_128_GCM_SHA256"], "TLS_AES_128_GCM_SHA256"),
        (["-ciphersuites", "TLS_AES_256_GCM_SHA384"], "TLS_AES_256_GCM_SHA384"),
        (["-ciphersuites", "TLS_CHACHA20_POLY1305_SHA256"], "TLS_CHACHA20_POLY1305_SHA256"),
        (["-record_padding", "512"], "TLSv1.3"), (["-maxfraglen", "512"], "TLSv1.3"),
        // The first group takes a HelloRetryRequest.
        (["-groups", "X448:P-256"], "TLSv1.3"),
    ])
    func whatIsGood(_ options: [String], _ cipher: String) async throws {
        try await serving { port, ca, _ in
            let result = try await connect(port, ca.local, options)
            #expect(result.status == 0)
            #expect(result.text.contains(cipher))
            #expect(result.text.contains("Verify return code: 0 (ok)"))
            #expect(result.text.contains("HTTP/1.1 404"))
            #expect(result.text.contains("not_found"))
        }
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"])
    func aCertificateSignedWithSHA1IsShownButNotBelieved(_ version: String) async throws {
        let ca = try TestAuthority()
        let files = try ca.issue("127.0.0.1")
        let (old, key) = (ca.directory + "/old.pem", ca.directory + "/old.key")
        _ = try await OpenSSL.run(
            ["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=old", "-keyout", key, "-out", old],
            input: "")
        let (signed, sha1) = (ca.directory + "/signed.pem", ["-sha1", "-CA", old, "-CAkey", key, "-set_serial", "2"])
        _ = try await OpenSSL.run(
            [
                "req", "-x509", "-key", files.key, "-subj", "/CN=own", "-addext", "subjectAltName=IP:127.0.0.1", "-out",
                signed,
            ] + sha1, input: "")
        try await TestServer.run(tls: ListenerTLS(certificate: signed, key: files.key)) { server in
            let lenient = [version, "-CAfile", old, "-cipher", "ALL:@SECLEVEL=0"]
            let result = try await connect(server.client.port, ca.local, lenient)
            #expect(result.text.contains("HTTP/1.1 404"))
        }
        let identity = try TLSIdentity(chain: TLSCertificate.readAll(signed), keyPEM: PrivateFile.read(files.key))
        let server = try TLSContext(identity: identity, trust: .nobody)
        let client = try TLSContext(trust: .only(TLSCertificate.readAll(old)))
        let pair = try TLSPair(client: client.dialling(host: "127.0.0.1"), server: server.accepting())
        try pair.talk()
        #expect("\(pair.client.events)".contains("too weak"))
    }

    /// Old versions, and ciphers without forward secrecy or authentication.
    @Test(arguments: [
        ["-tls1_1", "-cipher", "ALL:@SECLEVEL=0"], ["-tls1", "-cipher", "ALL:@SECLEVEL=0"],
        ["-tls1_2", "-cipher", "ECDHE-ECDSA-AES128-SHA:@SECLEVEL=0"],
        ["-tls1_2", "-cipher", "ECDHE-ECDSA-AES256-SHA384:@SECLEVEL=0"],
        ["-tls1_2", "-cipher", "AES128-GCM-SHA256:AES128-SHA:AES256-SHA:@SECLEVEL=0"],
        ["-tls1_2", "-cipher", "aNULL:eNULL:@SECLEVEL=0"], ["-groups", "ffdhe8192"],
    ])
    func whatIsOldIsRefused(_ options: [String]) async throws {
        try await serving { port, ca, _ in
            let result = try await connect(port, ca.local, options)
            #expect(result.status != 0)
            #expect(!result.text.contains("HTTP/1.1"))
        }
    }

    @Test(arguments: [("-tls1_3", "Reused, TLSv1.3"), ("-tls1_2", "New, TLSv1.2")])
    func onlyTLS13IsResumed(_ version: String, _ expected: String) async throws {
        try await serving { port, ca, _ in
            let session = ca.directory + "/session"
            _ = try await connect(port, ca.local, [version, "-sess_out", session])
            let offer = FileManager.default.fileExists(atPath: session) ? ["-sess_in", session] : []
            let second = try await connect(port, ca.local, [version] + offer)
            #expect(second.text.contains(expected) && second.text.contains("HTTP/1.1 404"))
        }
    }

    @Test func theChainIsWhatItIs() async throws {
        try await serving { port, ca, _ in
            let stranger = try TestAuthority()
            let result = try await connect(port, stranger.local, [])
            #expect(result.status != 0 && result.text.contains("verif"))
            let wrongName = try await OpenSSL.run(
                [
                    "s_client", "-connect", "127.0.0.1:\(port)", "-CAfile", ca.local.certificate,
                    "-verify_return_error", "-verify_hostname", "roost.example",
                ], input: "")
            #expect(wrongName.status != 0 && wrongName.text.contains("ostname mismatch"))
        }
    }

    @Test func plainTextIsNotAnswered() async throws {
        try await serving { port, _, _ in
            let plain = try await TestConnection.connect(port: port)
            try await plain.send("GET /api/nothing HTTP/1.1\r\nhost: x\r\n\r\n")
            let answer = String(buffer: await plain.readToEnd())
            #expect(!answer.contains("HTTP/1.1"))
        }
    }

    @Test func aNewCertificateIsShownToNewConnections() async throws {
        try await serving { port, ca, tls in
            let old = try await connect(port, ca.local, ["-showcerts"])
            let before = tls.leaf.expires
            try ca.issue("127.0.0.1")
            #expect(tls.look(TestAuthority.logger) && tls.leaf.expires >= before)
            let new = try await connect(port, ca.local, ["-showcerts"])
            func certificate(_ text: String) -> Substring? {
                text.firstMatch(of: /-----BEGIN CERTIFICATE-----[^-]+-----END/)?.0
            }
            #expect(old.status == 0 && new.status == 0)
            #expect(certificate(old.text) != nil && certificate(old.text) != certificate(new.text))
        }
    }

    private func serving(
        headMilliseconds: Int, maxConnections: Int, refusals: Int = 64,
        _ body: (TestServer, TestAuthority) async throws -> Void
    ) async throws {
        let ca = try TestAuthority()
        let files = try ca.issue("127.0.0.1")
        let tls = try ListenerTLS(certificate: files.certificate, key: files.key)
        var limits = HTTPLimits.patient()
        limits.headMilliseconds = headMilliseconds
        try await TestServer.run(
            limits: limits, maxConnections: maxConnections, refusals: refusals, tls: tls
        ) { try await body($0, ca) }
    }

    @Test func oneTooManyIsToldWhenToComeAgain() async throws {
        try await serving(headMilliseconds: 100_000, maxConnections: 0) { server, ca in
            let refused = try await connect(server.client.port, ca.local, [])
            #expect(refused.text.contains("HTTP/1.1 503") && refused.text.contains("retry-after: "))
            #expect(server.client.openConnections == 0)
        }
    }

    @Test func ofThoseToldOnlySoManyAreThereAtOnce() async throws {
        try await serving(headMilliseconds: 100_000, maxConnections: 0, refusals: 2) { server, _ in
            let silent = [try await server.connect(), try await server.connect()]
            let beyond = try await server.connect()
            #expect(await beyond.readToEnd().readableBytes == 0)
            for connection in silent { await connection.close() }
        }
    }

    @Test func whoIsToldShakesHandsInTime() async throws {
        try await serving(headMilliseconds: 300, maxConnections: 0) { server, _ in
            let silent = try await server.connect()
            #expect(await silent.readToEnd().readableBytes == 0)
        }
    }

    @Test func whoShakesNoHandsIsNotWaitedFor() async throws {
        try await serving(headMilliseconds: 300, maxConnections: 10) { server, _ in
            let silent = try await server.connect()
            #expect(await silent.readToEnd().readableBytes == 0)
        }
    }
}

enum OpenSSL {
    struct Result: Sendable {
        var status: Int32
        /// Both outputs.
        var text: String
    }

    private static let path = "/usr/bin/openssl"

    static func run(_ arguments: [String], input: String) async throws -> Result {
        try await withCheckedThrowingContinuation { continuation in
            Thread.detachNewThread {
                continuation.resume(with: Swift.Result { try runNow(arguments, input) })
            }
        }
    }

    /// By way of a shell: Foundation's `Process` reads beyond a buffer when it starts, which ends the tests now and then.
    private static func runNow(_ arguments: [String], _ input: String) throws -> Result {
        func quoted(_ text: String) -> String { "'" + text.replacingOccurrences(of: "'", with: "'\\''") + "'" }
        let command = ([path] + arguments).map(quoted).joined(separator: " ")
        guard let output = popen("printf %s \(quoted(input)) | \(command) 2>&1", "r") else {
            throw POSIXError(.init(rawValue: errno) ?? .EIO)
        }
        var text = Data()
        var part = [UInt8](repeating: 0, count: 4_096)
        while case let count = fread(&part, 1, part.count, output), count > 0 {
            text.append(contentsOf: part[..<count])
        }
        return Result(status: pclose(output) >> 8, text: String(decoding: text, as: UTF8.self))
    }
}
