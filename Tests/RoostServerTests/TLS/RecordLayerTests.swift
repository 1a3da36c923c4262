import NIOCore
import Testing

@testable import RoostTLS

/// What clients rarely send. `TLSHandlerTests` and `ListenerTLSTests` have OpenSSL at the other end.
@Suite struct RecordLayerTests {
    private static let suite = CipherSuite(cipher: "id-aes128-GCM", hash: "SHA256")
    private let secrets = RecordLayer.Secrets(client: Array(0..<32), server: Array(32..<64))

    private func sealed(_ bytes: [UInt8], as type: UInt8, by key: TrafficKey) throws -> ByteBuffer {
        var record = ByteBuffer()
        try key.seal(ByteBuffer(bytes: bytes), as: type, into: &record)
        return record
    }

    /// Each record's type and content, as a client reads them.
    private func opened(_ output: inout ByteBuffer, from sequence: UInt64 = 0) throws -> [[UInt8]] {
        let key = try TrafficKey(Self.suite, secret: secrets.server, sequence: sequence, seals: false)
        var all: [[UInt8]] = []
        while let record = try TLSRecord.take(from: &output) {
            var content = ByteBuffer()
            let type = try #require(key.open(record, into: &content)).type
            all.append([type] + content.readableBytesView)
            if type == TLSRecord.handshake { try key.update() }
        }
        return all
    }

    private func client() throws -> TrafficKey {
        try TrafficKey(Self.suite, secret: secrets.client, sequence: 0, seals: true)
    }

    @Test(arguments: [UInt8(0), 1])
    func aKeyUpdateIsFollowedAndAnsweredOnce(isRequest: UInt8) throws {
        let (server, client) = try (RecordLayer(Self.suite, secrets, sent: 0), client())
        var (content, output) = (ByteBuffer(), ByteBuffer())
        for _ in 1...3 {
            #expect(
                try server.read(sealed([24, 0, 0, 1, isRequest], as: 22, by: client), into: &content, output: &output))
            try client.update()
        }
        #expect(try server.read(sealed([7, 0], as: 23, by: client), into: &content, output: &output))
        try server.write(content, into: &output)
        #expect(try opened(&output) == (isRequest == 1 ? [[22, 24, 0, 0, 1, 0]] : []) + [[23, 7, 0]])
    }

    @Test func aKeyIsReplacedBeforeItWearsOut() throws {
        let server = try RecordLayer(Self.suite, secrets, sent: RecordLayer.recordsPerKey - 1)
        var output = ByteBuffer()
        for byte: UInt8 in 1...3 { try server.write(ByteBuffer(bytes: [byte]), into: &output) }
        let records = try opened(&output, from: RecordLayer.recordsPerKey - 1)
        #expect(records == [[23, 1], [22, 24, 0, 0, 1, 0], [23, 2], [23, 3]])
    }

    @Test(
        arguments: [
            (22, [1, 0, 0, 0], 10), (22, [24, 0, 0, 1, 2], 10), (22, [], 10), (21, [1], 10), (20, [1], 10),
            (0, [0, 0], 20), (23, Array(repeating: 1, count: 16_385), 20),
        ] as [(UInt8, [UInt8], UInt8)])
    func anythingElseGetsAFatalAlert(type: UInt8, bytes: [UInt8], alert: UInt8) throws {
        let server = try RecordLayer(Self.suite, secrets, sent: 0)
        let record = try sealed(bytes, as: type, by: client())
        var (content, output) = (ByteBuffer(), ByteBuffer())
        #expect(throws: TLSError.self) { try server.read(record, into: &content, output: &output) }
        server.end(into: &output)
        #expect(content.readableBytes == 0)
        #expect(try opened(&output) == [[21, 2, alert]])
    }
}
