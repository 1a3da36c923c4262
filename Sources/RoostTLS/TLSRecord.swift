internal import NIOCore

/// The framing of TLS (RFC 8446, section 5.1). OpenSSL gets whole records only, so it needs no buffer between reads.
enum TLSRecord {
    static let maxContent = 16_384
    /// A header, a nonce and a tag.
    static let maxOverhead = 29
    private static let headerBytes = 5
    private static let maxBody = maxContent + 2_048
    private static let maxHello = 16_384
    private static let types: ClosedRange<UInt8> = 20...23
    private static let (alert, handshake): (UInt8, UInt8) = (21, 22)

    /// The length of the first record, if all of it is there.
    static func length(in bytes: ByteBuffer) throws(TLSError) -> Int? {
        guard let (type, version, length) = bytes.peekMultipleIntegers(as: (UInt8, UInt16, UInt16).self) else {
            return nil
        }
        guard types.contains(type), version >> 8 == 3, length <= maxBody else {
            throw .notTLS(isHTTP: bytes.readableBytesView.starts(with: "HTTP/".utf8))
        }
        return bytes.readableBytes >= headerBytes + Int(length) ? headerBytes + Int(length) : nil
    }

    static func take(from bytes: inout ByteBuffer) throws(TLSError) -> ByteBuffer? {
        try length(in: bytes).flatMap { bytes.readSlice(length: $0) }
    }

    /// For a record that may begin a ClientHello. OpenSSL would set aside up to 128 KiB on the word of its first bytes.
    static func checkHello(_ record: ByteBuffer) throws(TLSError) {
        guard record.peekInteger(as: UInt8.self) == handshake else { return }
        guard let header = record.getInteger(at: record.readerIndex + headerBytes, as: UInt32.self),
            header & 0xff_ffff <= maxHello
        else { throw .failed("its ClientHello is larger than 16 KiB") }
    }

    /// A fatal alert, for a connection that has no keys yet.
    static func fatal(_ reason: TLSError.Alert) -> ByteBuffer {
        ByteBuffer(bytes: [alert, 3, 3, 0, 2, 2, reason.rawValue])
    }
}
