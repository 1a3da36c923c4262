internal import COpenSSL
internal import NIOCore

/// The algorithms of a connection, by OpenSSL's names.
struct CipherSuite {
    var cipher: String
    var hash: String
}

extension CipherSuite {
    init(of ssl: OpaquePointer?) {
        let suite = SSL_get_current_cipher(ssl)
        cipher = String(cString: OBJ_nid2sn(SSL_CIPHER_get_cipher_nid(suite)))
        hash = String(cString: OBJ_nid2sn(EVP_MD_get_type(SSL_CIPHER_get_handshake_digest(suite))))
    }
}

/// Seals or opens the records of one direction of TLS 1.3 (RFC 8446, sections 5.2, 5.3 and 7), with OpenSSL's ciphers.
final class TrafficKey {
    /// A record before it is sealed.
    struct Content {
        var type: UInt8
        var count: Int
    }

    private static let tagBytes: Int32 = 16
    private static let nonceBytes = 12

    /// Of the next record. With the key, it must never repeat.
    private(set) var sequence: UInt64
    private let cipher: OpaquePointer
    private let hash: OpaquePointer
    private var secret: [UInt8]
    private var iv: [UInt8] = []

    init(_ suite: CipherSuite, secret: [UInt8], sequence: UInt64, seals: Bool) throws(TLSError) {
        guard let hash = EVP_get_digestbyname(suite.hash), secret.count == EVP_MD_get_size(hash),
            let cipher = EVP_CIPHER_CTX_new()
        else { throw .failed("OpenSSL gives no keys for the connection") }
        (self.hash, self.cipher, self.secret, self.sequence) = (hash, cipher, secret, sequence)
        let kind = EVP_get_cipherbyname(suite.cipher)
        try Library.check(EVP_CipherInit_ex(cipher, kind, nil, nil, nil, seals ? 1 : 0))
        try deriveKey()
    }

    deinit {
        EVP_CIPHER_CTX_free(cipher)
        OPENSSL_cleanse(&secret, secret.count)
    }

    // MARK: Keys

    /// Follows a KeyUpdate.
    func update() throws(TLSError) {
        let next = try expand("traffic upd", count: secret.count)
        OPENSSL_cleanse(&secret, secret.count)
        secret = next
        try deriveKey()
        sequence = 0
    }

    private func deriveKey() throws(TLSError) {
        iv = try expand("iv", count: Self.nonceBytes)
        var key = try expand("key", count: Int(EVP_CIPHER_CTX_get_key_length(cipher)))
        defer { OPENSSL_cleanse(&key, key.count) }
        try Library.check(EVP_CipherInit_ex(cipher, nil, nil, key, nil, -1))
    }

    /// HKDF-Expand-Label without a context, for at most one block.
    private func expand(_ label: String, count: Int) throws(TLSError) -> [UInt8] {
        let name = Array("tls13 \(label)".utf8)
        let info = [0, UInt8(count), UInt8(name.count)] + name + [0, 1]
        var block = [UInt8](repeating: 0, count: secret.count)
        guard HMAC(hash, secret, Int32(secret.count), info, info.count, &block, nil) != nil else {
            throw Library.takeError()
        }
        block.removeLast(block.count - count)
        return block
    }

    // MARK: Records

    /// Appends one record to `output`.
    func seal(_ content: ByteBuffer, as type: UInt8, into output: inout ByteBuffer) throws(TLSError) {
        let start = output.writerIndex - output.readerIndex
        output.writeMultipleIntegers(
            TLSRecord.data, UInt16(TLS1_2_VERSION), UInt16(content.readableBytes + 1 + Int(Self.tagBytes)))
        output.writeImmutableBuffer(content)
        output.writeMultipleIntegers(type, UInt64(0), UInt64(0))
        let isSealed = output.withUnsafeMutableReadableBytes { bytes in
            let record = UnsafeMutableRawBufferPointer(rebasing: bytes[start...])
            let tag = record.baseAddress?.advanced(by: record.count - Int(Self.tagBytes))
            return run(
                on: UnsafeRawBufferPointer(record), into: record.baseAddress?.advanced(by: TLSRecord.headerBytes))
                && finish() && EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_GET_TAG, Self.tagBytes, tag) == 1
        }
        guard isSealed else {
            output.moveWriterIndex(to: output.readerIndex + start)
            throw Library.takeError()
        }
    }

    /// Appends what a whole record holds to `content`. Nil, and nothing is appended, unless the record is authentic.
    func open(_ record: ByteBuffer, into content: inout ByteBuffer) -> Content? {
        let count = record.readableBytes - TLSRecord.headerBytes - Int(Self.tagBytes)
        guard record.peekInteger() == TLSRecord.data, (1...TLSRecord.maxContent + 1).contains(count) else { return nil }
        var opened: Content?
        content.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { target in
            let isAuthentic = record.withUnsafeReadableBytes { bytes in
                let tag = UnsafeMutableRawPointer(
                    mutating: bytes.baseAddress?.advanced(by: TLSRecord.headerBytes + count))
                return run(on: bytes, into: target.baseAddress)
                    && EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_AEAD_SET_TAG, Self.tagBytes, tag) == 1 && finish()
            }
            // The type is the last byte before the padding.
            guard isAuthentic, let end = target.prefix(count).lastIndex(where: { $0 != 0 }) else { return 0 }
            opened = Content(type: target[end], count: end)
            return end
        }
        if opened == nil { ERR_clear_error() }
        return opened
    }

    /// Takes the next nonce, authenticates the header, and passes what is between header and tag through the cipher.
    private func run(on record: UnsafeRawBufferPointer, into target: UnsafeMutableRawPointer?) -> Bool {
        let number = sequence
        sequence += 1
        let hasNonce = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Self.nonceBytes) { nonce in
            for index in nonce.indices {
                nonce[index] = iv[index] ^ UInt8(truncatingIfNeeded: number >> (8 * (Self.nonceBytes - 1 - index)))
            }
            return EVP_CipherInit_ex(cipher, nil, nil, nil, nonce.baseAddress, -1) == 1
        }
        let (header, body) = (record.baseAddress, record.baseAddress?.advanced(by: TLSRecord.headerBytes))
        let count = Int32(record.count - TLSRecord.headerBytes) - Self.tagBytes
        var written: Int32 = 0
        return hasNonce && EVP_CipherUpdate(cipher, nil, &written, header, Int32(TLSRecord.headerBytes)) == 1
            && EVP_CipherUpdate(cipher, target, &written, body, count) == 1 && written == count
    }

    /// These ciphers have no last block to write.
    private func finish() -> Bool {
        var (nothing, written): (UInt8, Int32) = (0, 0)
        return EVP_CipherFinal_ex(cipher, &nothing, &written) == 1
    }
}
