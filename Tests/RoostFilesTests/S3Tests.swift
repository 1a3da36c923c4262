import InMemoryLogging
import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostFiles
@testable import RoostServerTesting

@Suite struct S3Tests {
    private let file = FileID(.zero)
    private let bytes = ByteBuffer(string: "abc")

    // MARK: Requests

    @Test func listsKeysPageByPage() async throws {
        func page(_ key: String, _ end: String) -> Result<OutboundResponse, OutboundError> {
            .success(.s3("<ListBucketResult>\(end)<Contents><Key>\(key)</Key></Contents></ListBucketResult>"))
        }
        let s3 = FakeS3(answers: [
            page("p/a/1", "<IsTruncated>true</IsTruncated><NextContinuationToken>x/=</NextContinuationToken>"),
            page("p/a/2", "<IsTruncated>false</IsTruncated>"), .success(.s3("<html>")),
        ])
        var (settings, keys) = (FakeS3.settings, [String]())
        settings.prefix = "p/"
        try await s3.bucket(settings).list("a/") { keys += $0 }
        #expect(keys == ["a/1", "a/2"])
        #expect(s3.requests.last?.url.hasSuffix("?continuation-token=x%2F%3D&list-type=2&prefix=p%2Fa%2F") == true)
        await #expect(throws: S3Failure.self) { try await s3.bucket(settings).list("a/") { _ in } }
    }

    /// The example "GET Object" in Amazon's description of Signature Version 4.
    @Test func signsAsAmazonDoes() async throws {
        var settings = S3Config(
            endpoint: "https://s3.amazonaws.com", bucket: "examplebucket", prefix: "", region: "",
            accessKey: "AKIAIOSFODNN7EXAMPLE", secretKey: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY")
        settings.bucketInHost = true
        let s3 = FakeS3 { _ in .s3() }
        try await s3.bucket(settings).client.send(
            S3Request(method: .GET, key: "test.txt", headers: ["range": "bytes=0-9"]))
        let request = try #require(s3.requests.first)
        #expect(request.url == "https://examplebucket.s3.amazonaws.com/test.txt")
        let signature = request.headers.first(name: "authorization")?.suffix(64)
        #expect(signature == "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41")
    }

    @Test func aPutHasAChecksumAndTheEndpointsPath() async throws {
        var settings = FakeS3.settings
        (settings.endpoint, settings.prefix) = ("https://example.com:8443/storage/v1/s3/", "a/")
        let s3 = FakeS3 { _ in .s3() }
        try await s3.bucket(settings).put("key", bytes)
        let request = try #require(s3.requests.first)
        #expect(request.url == "https://example.com:8443/storage/v1/s3/chat/a/key")
        #expect(request.headers["host"] == ["example.com:8443"])
        #expect(request.headers["content-md5"] == ["kAFQmDzST7DWlj99KOF/cg=="])
    }

    @Test func theEnvironmentSuppliesWhatTheSettingsLeaveOut() throws {
        func address(_ variables: [String: String], endpoint: String = "", key: String = "") throws -> String {
            var settings = FakeS3.settings
            (settings.endpoint, settings.accessKey) = (endpoint, key)
            let address = try S3Address(settings, AWSEnvironment(variables))
            return "\(address.host) \(address.region)"
        }
        #expect(try address([:]) == "s3.us-east-1.amazonaws.com us-east-1")
        #expect(try address(["AWS_REGION": "", "AWS_DEFAULT_REGION": "a-1"]) == "s3.a-1.amazonaws.com a-1")
        #expect(try address(["AWS_REGION": "cn-1", "AWS_DEFAULT_REGION": "a-1"]) == "s3.cn-1.amazonaws.com.cn cn-1")
        let all = ["AWS_ENDPOINT_URL": "https://all.example", "AWS_REGION": "auto"]
        #expect(try address(all) == "all.example auto")
        #expect(try address(all.merging(["AWS_ENDPOINT_URL_S3": "http://s3.example/"]) { $1 }) == "s3.example auto")
        #expect(try address(all, endpoint: "https://own.example") == "own.example auto")
        #expect(try address(all, endpoint: "https://own.example", key: "id") == "own.example us-east-1")
        #expect(try address([:], endpoint: "https://s3.us-gov-west-1.amazonaws.com").hasSuffix(" us-gov-west-1"))
        for wrong in ["s3.example", "ftp://s3.example", "https://a:b@s3.example", "https://s3.example/a?b"] {
            #expect(throws: S3Failure.self) { try address(["AWS_ENDPOINT_URL": wrong]) }
        }
    }

    // MARK: Failures

    @Test func aWrongEndpointStoresNothing() async throws {
        let page = FakeS3 { _ in OutboundResponse(status: 200, body: ByteBuffer(string: "<html>")) }
        await #expect(throws: S3Failure.self) { try await page.bucket().put("key", bytes) }
        var settings = FakeS3.settings
        settings.endpoint = "https://s3.example/\(settings.bucket)/"
        #expect(throws: S3Failure.self) { try S3Address(settings, AWSEnvironment([:])) }
    }

    @Test func triesAgainAfterWhatMayPass() async throws {
        let troubles: [Result<OutboundResponse, OutboundError>] = [
            .success(.s3(503, "SlowDown")), .success(.s3(500, "InternalError")), .success(.init(status: 502)),
            .success(.init(status: 504)), .success(.init(status: 429)), .success(.s3(400, "RequestTimeout")),
            .failure(.timedOut), .failure(.failed("connection reset")),
        ]
        for trouble in troubles {
            let s3 = FakeS3(answers: [trouble, trouble, .success(.s3("abc"))])
            #expect(try await s3.bucket().get(0..<3, of: file) == bytes, "\(trouble)")
        }
    }

    @Test func givesUpAfterSevenAttemptsAndGrowingPauses() async throws {
        let s3 = FakeS3 { _ in .s3(503, "SlowDown") }
        let failure = await #expect(throws: S3Failure.self) { try await s3.bucket().put("key", bytes) }
        #expect(failure?.description == "S3 PUT at s3.example: 503 SlowDown" && s3.requests.count == 7)
        let pauses = s3.pauses.withLockedValue { $0 }
        try #require(pauses.count == 6)
        #expect(pauses[5] > pauses[0] * 10 && pauses.reduce(Duration.zero, +) < .seconds(10))
    }

    @Test func givesUpAfterTwoTimeouts() async throws {
        let clock = NIOLockedValueBox<Int64>(0)
        let outbound = FakeOutbound { request in
            clock.withLockedValue { $0 += Int64(request.timeoutMilliseconds) * 1_000 }
            throw OutboundError.timedOut
        }
        let bucket = try S3Bucket(
            FakeS3.settings, environment: [:], outbound: outbound, now: { clock.withLockedValue { $0 } },
            pause: { _ in })
        await #expect(throws: S3Failure.self) { try await bucket.delete(file) }
        #expect(outbound.requests.count == 2)
    }

    @Test func aRefusalIsFinalAndQuotesS3() async throws {
        let more = "<Message>expecting\n&#39;eu-west-1&#39;</Message><Region>eu-west-1</Region>"
        let s3 = FakeS3 { _ in .s3(400, "AuthorizationHeaderMalformed", more) }
        let failure = await #expect(throws: S3Failure.self) { try await s3.bucket().delete(file) }
        let expected =
            "400 AuthorizationHeaderMalformed: expecting 'eu-west-1' (set the region to eu-west-1, not us-east-1)"
        #expect(failure?.description == "S3 DELETE at s3.example: " + expected)
        #expect(s3.requests.count == 1)
    }

    @Test func aMultipartUploadOutlivesFailuresAtEachStep() async throws {
        let (busy, fine) = (OutboundResponse.s3(500, "InternalError"), OutboundResponse.s3())
        let begin: [OutboundResponse] = [busy, .s3("<UploadId>1</UploadId>"), fine, busy, fine]
        func upload(endingWith end: [OutboundResponse]) async throws {
            let s3 = FakeS3(answers: (begin + end).map { .success($0) })
            try await s3.bucket().put(file, size: (5 << 20) + 1, for: .everybody) { _ in bytes }
            #expect(s3.requests.count == begin.count + end.count)
        }
        try await upload(endingWith: [.s3(200, "InternalError"), fine])
        // The attempt that seemed to fail had completed it, or it is really gone.
        try await upload(endingWith: [busy, .s3(404, "NoSuchUpload"), .s3("c")])
        await #expect(throws: S3Failure.self) {
            try await upload(endingWith: [.s3(404, "NoSuchUpload"), .s3(404, "NoSuchKey")])
        }
    }

    // MARK: The check

    @Test func theCheckSaysWhatIsWrong() async throws {
        func check(_ answers: OutboundResponse...) async throws -> BucketCheck {
            await BucketCheck.run(try FakeS3(answers: answers.map { .success($0) }).bucket())
        }
        func rule(_ status: String = "Enabled", prefix: String = "") -> OutboundResponse {
            .s3(
                "<Rule><Status>Enabled</Status></Rule><Rule><Status>\(status)</Status><Prefix>\(prefix)</Prefix>"
                    + "<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></Rule>")
        }
        let (none, denied) = (OutboundResponse.s3(404, "NoSuchKey"), OutboundResponse.s3(403, "AccessDenied"))
        let versions = OutboundResponse.s3("<Status>Enabled</Status>")
        let page = OutboundResponse(status: 404, body: ByteBuffer(string: "<html>"))
        for wrong in [.s3(404, "NoSuchBucket"), denied, .s3("<html>"), page, .s3(503, "SlowDown")] {
            #expect(try await check(wrong).severity == .failure)
        }
        #expect(try await check(none, .s3("<VersioningConfiguration/>")).severity == .ok)
        #expect(try await check(none, denied).finding.hasSuffix("is not known"))
        #expect(try await check(none, versions, rule()).severity == .ok)
        for lifecycle in [.s3(404, "NoSuchLifecycleConfiguration"), denied, rule("Disabled"), rule(prefix: "other/")] {
            #expect(try await check(none, versions, lifecycle).severity == .warning)
        }
    }

    // MARK: Downloads

    private func download(from s3: FakeS3, memory: CallMemory, log: InMemoryLogHandler = InMemoryLogHandler()) throws
        -> FileDownload
    {
        let store = FileStore(
            node: FakeNode { $0.features.files.bytesPerSecond = 1 << 32 }, dataDirectory: "/nonexistent",
            core: MultiThreadedEventLoopGroup.singleton.next(), bucket: try s3.bucket(),
            logger: Logger(label: "test") { _ in log })
        let ticket = FileTicket(purpose: .download, file: file, user: .everybody)
        return FileDownload(ticket: ticket, store: store, memory: memory)
    }

    @Test(arguments: [(64 << 20, 3), (0, 19)])
    func aDownloadReadsAheadWhileThereIsMemory(_ memory: Int, _ requests: Int) async throws {
        var numbers = ByteBuffer()
        for number in 0..<4_700 { numbers.writeRepeatingByte(UInt8(number % 251), count: 1_024) }
        let whole = numbers
        let s3 = FakeS3 { request in
            let range = try TransferRoutes.range(request.headers.first(name: "range"), of: whole.readableBytes) ?? 0..<0
            return OutboundResponse(
                status: 206, body: whole.getSlice(at: range.lowerBound, length: range.count) ?? whole)
        }
        let download = try self.download(from: s3, memory: CallMemory(memory))
        var received = ByteBuffer()
        while received.readableBytes < whole.readableBytes {
            let part = try await download.next(received.readableBytes..<whole.readableBytes)
            try #require((1...S3Bucket.readSize).contains(part.readableBytes))
            received.writeImmutableBuffer(part)
        }
        let isWhole = received == whole
        #expect(isWhole && s3.requests.count == requests)
    }

    @Test func aBrokenDownloadIsLogged() async throws {
        let log = InMemoryLogHandler()
        let download = try self.download(from: FakeS3 { _ in .s3(503, "SlowDown") }, memory: CallMemory(0), log: log)
        await #expect(throws: S3Failure.self) { try await download.next(7..<9) }
        #expect(
            log.entries.map(\.message.description) == [
                "file \(file): a download broke off at byte 7: S3 GET at s3.example: 503 SlowDown"
            ])
    }
}
