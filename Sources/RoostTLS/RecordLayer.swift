internal import COpenSSL
internal import NIOCore

/// A server's end of TLS 1.3 after the handshake. It takes over the keys, as a kernel's TLS does, so that what
/// OpenSSL keeps of a connection, 14 to 28 kB, can be freed. A client may then send only data, alerts and key updates.
final class RecordLayer {
    /// The secrets of a connection's first keys, which OpenSSL tells only its key log.
    struct Secrets {
        var client: [UInt8] = []
        var server: [UInt8] = []

        /// A line is a label, the client's random bytes and a secret, both in hex.
        mutating func note(_ line: UnsafePointer<CChar>) {
            guard let hex = strrchr(line, Int32(UInt8(ascii: " ")))?.successor() else { return }
            func secret() -> [UInt8] {
                var bytes = [UInt8](repeating: 0, count: strlen(hex) / 2)
                return OPENSSL_hexstr2buf_ex(&bytes, bytes.count, nil, hex, 0) == 1 ? bytes : []
            }
            if strstr(line, "CLIENT_TRAFFIC_SECRET_0 ") != nil { client = secret() }
            if strstr(line, "SERVER_TRAFFIC_SECRET_0 ") != nil { server = secret() }
        }
    }

    /// AES-GCM is safe for 2^24.5 (RFC 8446, section 5.5).
    static let recordsPerKey: UInt64 = 1 << 24
    private static let keyUpdate: [UInt8] = [24, 0, 0, 1, 0]
    private static let keyUpdateRequest: [UInt8] = [24, 0, 0, 1, 1]
    private static let (closeNotify, unexpectedMessage, badRecord, userCanceled): (UInt8, UInt8, UInt8, UInt8) = (
        0, 10, 20, 90
    )

    private let incoming: TrafficKey
    private let outgoing: TrafficKey
    private var owesKeyUpdate = false
    private var hasEnded = false

    /// - Parameter sent: records that OpenSSL has sent with the server's key, which hold its tickets.
    init(_ suite: CipherSuite, _ secrets: Secrets, sent: UInt64) throws(TLSError) {
        incoming = try TrafficKey(suite, secret: secrets.client, sequence: 0, seals: false)
        outgoing = try TrafficKey(suite, secret: secrets.server, sequence: sent, seals: true)
    }

    /// Returns false for `close_notify`. Before it throws, it writes an alert to `output`.
    func read(_ record: ByteBuffer, into content: inout ByteBuffer, output: inout ByteBuffer) throws(TLSError) -> Bool {
        guard let opened = incoming.open(record, into: &content) else {
            end(with: Self.badRecord, into: &output)
            throw .failed("a TLS record is damaged")
        }
        if opened.type == TLSRecord.data { return true }
        let message = Array(content.readableBytesView.suffix(opened.count))
        content.moveWriterIndex(to: content.writerIndex - opened.count)
        switch (opened.type, message) {
        case (TLSRecord.handshake, Self.keyUpdate), (TLSRecord.handshake, Self.keyUpdateRequest):
            try incoming.update()
            if message == Self.keyUpdateRequest { owesKeyUpdate = true }
            return true
        case (TLSRecord.alert, _) where message.count == 2:
            if message[1] == Self.closeNotify || message[1] == Self.userCanceled {
                return message[1] != Self.closeNotify
            }
            throw TLSError.Alert(rawValue: message[1]).map { .alert($0) } ?? .failed("it sends TLS alert \(message[1])")
        default:
            end(with: Self.unexpectedMessage, into: &output)
            throw .failed("it sends an unexpected TLS message")
        }
    }

    func write(_ content: ByteBuffer, into output: inout ByteBuffer) throws(TLSError) {
        var rest = content
        while rest.readableBytes > 0, let part = rest.readSlice(length: min(rest.readableBytes, TLSRecord.maxContent)) {
            if owesKeyUpdate || outgoing.sequence >= Self.recordsPerKey {
                try outgoing.seal(ByteBuffer(bytes: Self.keyUpdate), as: TLSRecord.handshake, into: &output)
                try outgoing.update()
                owesKeyUpdate = false
            }
            try outgoing.seal(part, as: TLSRecord.data, into: &output)
        }
    }

    /// Writes the last record, unless it has done so.
    func end(with alert: UInt8 = closeNotify, into output: inout ByteBuffer) {
        guard !exchange(&hasEnded, with: true) else { return }
        let level: UInt8 = alert == Self.closeNotify ? 1 : 2
        try? outgoing.seal(ByteBuffer(bytes: [level, alert]), as: TLSRecord.alert, into: &output)
    }
}
