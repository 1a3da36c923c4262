internal import COpenSSL
internal import Foundation
internal import NIOCore

/// An X.509 certificate. It never changes, so threads can share it.
package final class TLSCertificate: @unchecked Sendable {
    let x509: OpaquePointer

    /// Wraps an OpenSSL certificate, or returns nil for a null pointer. The reference count is raised, so the caller
    /// keeps its own reference.
    init?(sharing x509: OpaquePointer?) {
        guard let x509, X509_up_ref(x509) == 1 else { return nil }
        self.x509 = x509
    }

    deinit { X509_free(x509) }

    /// Returns all certificates of a PEM file, which must have at least one. Keys and text between them are skipped.
    /// - Throws: an error whose text continues a sentence that begins with the file's name.
    package static func all(inPEM bytes: [UInt8]) throws(TLSError) -> [TLSCertificate] {
        try PEM(bytes).read { source throws(TLSError) in
            var all: [TLSCertificate] = []
            while let x509 = PEM_read_bio_X509_AUX(source, nil, PEM.noPassword, nil) {
                if let certificate = TLSCertificate(sharing: x509) { all.append(certificate) }
                X509_free(x509)
            }
            guard ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE else {
                throw .failed("holds a damaged certificate")
            }
            guard !all.isEmpty else { throw .failed("holds no certificate in PEM") }
            return all
        }
    }

    package var der: [UInt8] {
        var bytes: UnsafeMutablePointer<UInt8>?
        let count = i2d_X509(x509, &bytes)
        defer { CRYPTO_free(bytes, nil, 0) }
        return Array(UnsafeBufferPointer(start: bytes, count: max(0, Int(count))))
    }

    /// Translates the code with which OpenSSL's verification of a chain has refused this certificate.
    func refusal(_ code: Int32) -> TLSError.Refusal {
        switch code {
        case X509_V_ERR_HOSTNAME_MISMATCH, X509_V_ERR_IP_ADDRESS_MISMATCH: .otherHost(hosts)
        case X509_V_ERR_CERT_HAS_EXPIRED: .expired(Self.date(X509_get0_notAfter(x509)))
        case X509_V_ERR_CERT_NOT_YET_VALID: .notYetValid(Self.date(X509_get0_notBefore(x509)))
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY,
            X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN,
            X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE, X509_V_ERR_CERT_SIGNATURE_FAILURE:
            .unknownAuthority
        default: .other(String(cString: X509_verify_cert_error_string(Int(code))))
        }
    }

    /// The DNS names and IP addresses among the certificate's subject alternative names.
    private var hosts: [String] {
        guard let names = OpaquePointer(X509_get_ext_d2i(x509, NID_subject_alt_name, nil, nil)) else { return [] }
        defer { GENERAL_NAMES_free(names) }
        var hosts: [String] = []
        for index in Int32(0)... {
            guard let name = roost_GENERAL_NAMES_at(names, index)?.pointee else { break }
            guard name.type == GEN_DNS || name.type == GEN_IPADD else { continue }
            let bytes = UnsafeBufferPointer(
                start: ASN1_STRING_get0_data(name.d.ia5), count: Int(ASN1_STRING_length(name.d.ia5)))
            if name.type == GEN_DNS {
                hosts.append(String(decoding: bytes.filter { (0x21..<0x7f).contains($0) }, as: UTF8.self))
            } else if let address = try? SocketAddress(packedIPAddress: ByteBuffer(bytes: bytes), port: 0).ipAddress {
                hosts.append(address)
            }
        }
        return hosts
    }

    private static func date(_ time: UnsafePointer<ASN1_TIME>?) -> Date {
        var parts = tm()
        ASN1_TIME_to_tm(time, &parts)
        return Date(timeIntervalSince1970: Double(timegm(&parts)))
    }
}

/// A chain of certificates, which begins with the holder's own, and the holder's private key. An identity never
/// changes, so threads can share it.
package final class TLSIdentity: @unchecked Sendable {
    let chain: [TLSCertificate]
    let key: OpaquePointer

    /// Parses the private key, and checks that it belongs to the chain's first certificate.
    /// - Throws: an error whose text continues a sentence that begins with the name of the key's file.
    package init(chain: [TLSCertificate], keyPEM: [UInt8]) throws(TLSError) {
        let pem = try PEM(keyPEM)
        self.chain = chain
        key = try pem.read { source throws(TLSError) in
            if let key = PEM_read_bio_PrivateKey(source, nil, PEM.noPassword, nil) { return key }
            if pem.text.contains("ENCRYPTED") { throw .failed("has a password: remove it with `openssl pkey`") }
            throw .failed(pem.text.contains("PRIVATE KEY") ? "holds a damaged key" : "holds no private key in PEM")
        }
        defer { ERR_clear_error() }
        switch chain.firstIndex(where: { X509_check_private_key($0.x509, key) == 1 }) {
        case 0: break
        case nil: throw .failed("is the key of another certificate")
        default: throw .failed("is not the key of the first certificate: put its certificate before those of the CAs")
        }
    }

    deinit { EVP_PKEY_free(key) }
}

/// The text of a PEM file, cleaned of what editors may have added when they saved it.
private struct PEM {
    /// A password callback that always fails. Without a callback, OpenSSL would ask for a password at the terminal.
    static let noPassword:
        @convention(c) (UnsafeMutablePointer<CChar>?, Int32, Int32, UnsafeMutableRawPointer?) -> Int32 = {
            _, _, _, _ in -1
        }

    let text: String

    /// Keeps only the ASCII text of the file. Byte order marks and indentation are dropped, because they would hide a
    /// certificate from OpenSSL.
    init(_ bytes: [UInt8]) throws(TLSError) {
        // In UTF-16 of either byte order, zero bytes separate the dashes before `BEGIN`.
        if bytes.contains(Array("-\0-\0-\0-\0-".utf8)) { throw .failed("is UTF-16: save it as UTF-8") }
        let lines = String(decoding: bytes.filter { (1..<0x80).contains($0) }, as: UTF8.self)
            .split(whereSeparator: \.isNewline).map { $0.trimmingCharacters(in: .whitespaces) }
        text = lines.filter { !$0.isEmpty }.joined(separator: "\n") + "\n"
    }

    func read<Value>(_ body: (_ source: OpaquePointer) throws(TLSError) -> Value) throws(TLSError) -> Value {
        try Library.start()
        guard let source = BIO_new(BIO_s_mem()) else { throw Library.takeError() }
        defer {
            BIO_free(source)
            ERR_clear_error()
        }
        BIO_puts(source, text)
        return try body(source)
    }
}
