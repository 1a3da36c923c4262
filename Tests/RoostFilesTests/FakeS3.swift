import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostNode

@testable import RoostAPI
@testable import RoostFiles
@testable import RoostServerTesting

/// A bucket whose other end is a script, with a clock that only its pauses and the test move.
final class FakeS3: Sendable {
    static let settings = S3Config(
        endpoint: "https://s3.example", bucket: "chat", prefix: "", region: "", accessKey: "id", secretKey: "secret")

    let outbound: FakeOutbound
    /// Microseconds since 1970. It starts at 2013-05-24T00:00:00Z.
    let clock = NIOLockedValueBox<Int64>(1_369_353_600_000_000)
    let pauses = NIOLockedValueBox<[Duration]>([])

    init(_ answer: @escaping @Sendable (OutboundRequest) throws -> OutboundResponse) {
        outbound = FakeOutbound { try answer($0) }
    }

    /// Gives these answers, and then the last one again and again.
    convenience init(answers: [Result<OutboundResponse, OutboundError>]) {
        let left = NIOLockedValueBox(answers)
        self.init { _ in try left.withLockedValue { $0.count > 1 ? $0.removeFirst() : $0[0] }.get() }
    }

    var requests: [OutboundRequest] { outbound.requests }

    func bucket(_ settings: S3Config = FakeS3.settings, environment: [String: String] = [:]) throws -> S3Bucket {
        try S3Bucket(
            settings, environment: environment, outbound: outbound, now: { self.clock.withLockedValue { $0 } },
            pause: { pause in self.pauses.withLockedValue { $0.append(pause) } })
    }
}

extension OutboundResponse {
    static func s3(_ text: String = "") -> Self {
        Self(status: 200, headers: ["etag": "\"tag\""], body: ByteBuffer(string: text))
    }

    static func s3(_ status: Int, _ code: String, _ more: String = "") -> Self {
        Self(status: status, body: ByteBuffer(string: "<Error><Code>\(code)</Code>\(more)</Error>"))
    }
}
