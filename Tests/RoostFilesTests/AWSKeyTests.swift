import Foundation
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostFiles
@testable import RoostSystem

/// Where the keys for S3 come from, and how they are renewed.
@Suite final class AWSKeyTests: Sendable {
    private let home = NSTemporaryDirectory() + "roost-keys-\(UUID())"
    private let settings = S3Config(
        endpoint: "https://s3.example", bucket: "chat", prefix: "", region: "", accessKey: "", secretKey: "")

    init() throws { try FileManager.default.createDirectory(atPath: home + "/.aws", withIntermediateDirectories: true) }
    deinit { try? FileManager.default.removeItem(atPath: home) }

    @discardableResult
    private func write(_ text: String, to name: String = ".aws/credentials") throws -> String {
        try Data(text.utf8).write(to: URL(fileURLWithPath: "\(home)/\(name)"))
        return "\(home)/\(name)"
    }

    private func profile(_ id: String) -> String { "[default]\naws_access_key_id=\(id)\naws_secret_access_key=s" }

    /// Makes a request some seconds later, and returns the id of its key and its token.
    private func signer(_ bucket: S3Bucket, _ s3: FakeS3, after seconds: Int64 = 0) async throws -> String {
        s3.clock.withLockedValue { $0 += seconds * 1_000_000 }
        try await bucket.put("key", ByteBuffer())
        let headers = try #require(s3.requests.last).headers
        let id = headers.first(name: "authorization")?.firstMatch(of: /Credential=(\w+)/).map { String($0.1) }
        return ([id ?? ""] + headers["x-amz-security-token"]).joined(separator: " ")
    }

    @Test func variablesComeBeforeTheFileAndSettingsBeforeBoth() async throws {
        try write(profile("file"))
        let variables = [
            "HOME": home, "AWS_ACCESS_KEY_ID": "variable", "AWS_SECRET_ACCESS_KEY": "s", "AWS_SESSION_TOKEN": "token\n",
        ]
        let s3 = FakeS3 { _ in .s3() }
        #expect(try await signer(s3.bucket(settings, environment: variables), s3) == "variable token")
        #expect(s3.requests.last?.headers.first(name: "authorization")?.contains(";x-amz-security-token,") == true)
        #expect(try await signer(s3.bucket(environment: variables), s3) == "id")
        #expect(
            try await signer(s3.bucket(settings, environment: ["HOME": home, "AWS_ACCESS_KEY_ID": ""]), s3) == "file")
    }

    @Test func whatIsMissingIsNamed() async throws {
        try write(profile("file"))
        let cases: [([String: String], String)] = [
            ([:], "set AWS_ACCESS_KEY_ID"), (["HOME": home, "AWS_ACCESS_KEY_ID": "id"], "not only one"),
            (["AWS_WEB_IDENTITY_TOKEN_FILE": home], "AWS_ROLE_ARN"),
            (["HOME": home, "AWS_PROFILE": "sso"], "under [sso]"),
            (["AWS_SHARED_CREDENTIALS_FILE": home], "must be a file"),
        ]
        let s3 = FakeS3 { _ in .s3() }
        for (variables, words) in cases {
            let failure = await #expect(throws: S3Failure.self) {
                try await self.signer(s3.bucket(self.settings, environment: variables), s3)
            }
            #expect(failure?.kind == .setup && failure?.description.contains(words) == true, "\(words)")
        }
        #expect(s3.requests.isEmpty)
    }

    @Test func theFileIsReadHoweverItWasSaved() async throws {
        let text = """
            [ work ] ; a comment
            # aws_access_key_id = old
            AWS_ACCESS_KEY_ID = "new"\t
              aws_secret_access_key: s
            aws_session_token=a+b/c== # until noon

            \(profile("other"))
            """
        let s3 = FakeS3 { _ in .s3() }
        for form in [text, "\u{feff}" + text.replacing("\n", with: "\r\n")] {
            let variables = ["AWS_SHARED_CREDENTIALS_FILE": try write(form), "AWS_PROFILE": "work"]
            #expect(try await signer(s3.bucket(settings, environment: variables), s3) == "new a+b/c==")
        }
    }

    @Test func theFileIsReadAgainEachMinuteAndWhenItsKeysHaveExpired() async throws {
        let expired = NIOLockedValueBox("none")
        let s3 = FakeS3 { request in
            let key = "Credential=" + expired.withLockedValue { $0 }
            return request.headers["authorization"].joined().contains(key) ? .s3(400, "ExpiredToken") : .s3()
        }
        try write(profile("first"))
        let bucket = try s3.bucket(settings, environment: ["HOME": home])
        #expect(try await signer(bucket, s3) == "first")
        try write(profile("second"))
        #expect(try await signer(bucket, s3, after: 59) == "first")
        #expect(try await signer(bucket, s3, after: 1) == "second")
        // Caught while it is being written.
        try write("")
        #expect(try await signer(bucket, s3, after: 60) == "second")
        try write(profile("third"))
        expired.withLockedValue { $0 = "second" }
        #expect(try await signer(bucket, s3) == "third")
        expired.withLockedValue { $0 = "third" }
        let failure = await #expect(throws: S3Failure.self) { try await self.signer(bucket, s3) }
        #expect(failure?.code == "ExpiredToken")
    }

    @Test func aWebIdentityIsExchangedAgainHalfWayToTheExpiry() async throws {
        let s3 = FakeS3 { request in
            guard request.url == "https://sts.example" else { return .s3() }
            let form = String(buffer: request.body ?? ByteBuffer())
            guard form.contains("&RoleArn=arn%3Arole%2Fchat&"), let token = form.firstMatch(of: /Token=(\w+)$/)?.1,
                token != "wrong"
            else { return .s3(400, "InvalidIdentityToken") }
            return .s3(
                "<AccessKeyId>\(token)</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>"
                    + "<Expiration>2013-05-24T01:00:00.000Z</Expiration>")
        }
        let variables = [
            "AWS_WEB_IDENTITY_TOKEN_FILE": try write("first\n", to: "token"), "AWS_ROLE_ARN": "arn:role/chat",
            "AWS_ENDPOINT_URL_STS": "https://sts.example",
        ]
        let bucket = try s3.bucket(settings, environment: variables)
        #expect(try await signer(bucket, s3) == "first t")
        try write("second", to: "token")
        #expect(try await signer(bucket, s3, after: 1_799) == "first t")
        #expect(try await signer(bucket, s3, after: 1) == "second t")
        // Keys that cannot be renewed serve to their end.
        try write("wrong", to: "token")
        #expect(try await signer(bucket, s3, after: 1_700) == "second t")
        let failure = await #expect(throws: S3Failure.self) { try await self.signer(bucket, s3, after: 100) }
        #expect(failure?.description == "asking STS for keys: 400 InvalidIdentityToken")
    }

    @Test func aContainersAgentIsAskedOnceForManyRequests() async throws {
        let s3 = FakeS3 { request in
            guard request.url == "https://agent.example/keys", request.headers["authorization"] == ["pass"] else {
                return .s3()
            }
            return .s3(#"{"AccessKeyId":"role","SecretAccessKey":"s","Token":"t","Expiration":"2013-05-24T06:00:00Z"}"#)
        }
        let variables = [
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": "https://agent.example/keys",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": try write("pass\n", to: "token"),
        ]
        let bucket = try s3.bucket(settings, environment: variables)
        _ = try await concurrently(0..<8) { try await bucket.put("\($0)", ByteBuffer()) }
        #expect(try await signer(bucket, s3, after: 3_600) == "role t")
        #expect(s3.requests.count == 10)
    }
}
