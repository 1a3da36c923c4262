internal import NIOCore

/// Splits a stream into TLS records (RFC 8446, section 5.1). OpenSSL is given only whole records, so it needs no buffer
/// between reads.
enum TLSRecord {
    static let maxContent = 16_384
    /// The most bytes that encryption adds to a record's content: a header, a nonce and an authentication tag.
    static let maxOverhead = 29
    private static let headerBytes = 5
    private static let maxBody = maxContent + 2_048
    /// The largest ClientHello, in bytes. A larger one closes the connection.
    private static let maxHello = 16_384
    private static let types: ClosedRange<UInt8> = 20...23
    private static let alert: UInt8 = 21
    private static let handshake: UInt8 = 22

    /// Returns the length of the first record in `bytes`, or nil if the record is not complete yet.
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

    /// Throws if a record begins a ClientHello that claims to be too large. OpenSSL would allocate up to 128 KiB merely
    /// because the first bytes announce that size.
    static func checkHello(_ record: ByteBuffer) throws(TLSError) {
        guard record.peekInteger(as: UInt8.self) == handshake else { return }
        guard let header = record.getInteger(at: record.readerIndex + headerBytes, as: UInt32.self),
            header & 0xff_ffff <= maxHello
        else { throw .failed("its ClientHello is larger than 16 KiB") }
    }

    /// Returns an unencrypted record with a fatal alert, for a connection that has no keys yet.
    static func fatal(_ reason: TLSError.Alert) -> ByteBuffer {
        ByteBuffer(bytes: [alert, 3, 3, 0, 2, 2, reason.rawValue])
    }
}
