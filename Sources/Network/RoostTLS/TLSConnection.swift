internal import COpenSSL
internal import NIOCore

/// One end of a TLS connection, without any I/O: it is given the received records, and `takeOutput` returns the records
/// to send.
///
/// Only one thread uses a connection at a time. Its `TLSHandler` uses it on the event loop, and leaves it alone while a
/// thread of a `HandshakeQueue` computes a step of the handshake.
final class TLSConnection: @unchecked Sendable {
    enum Role {
        case server
        case client(host: String)
        case clientOfAnyone(serverName: String)
    }

    /// The most consecutive records without application data, such as key updates and session tickets. They cost time,
    /// and no rate limit above the TLS layer sees them.
    private static let maxEmptyRecords = 32

    let role: Role
    private let context: TLSContext
    /// OpenSSL's connection. The first step of the handshake creates it, so a client that sends nothing costs nothing.
    private var ssl: OpaquePointer?
    /// The record that OpenSSL reads next. `output` collects what OpenSSL has written.
    private var record = ByteBuffer()
    private var output = ByteBuffer()
    private var refusal: TLSError.Refusal?
    private var emptyRecords = 0

    init(_ context: TLSContext, as role: Role) {
        self.context = context
        self.role = role
    }

    deinit { SSL_free(ssl) }

    var hasBegun: Bool { ssl != nil }
    var peerCertificate: TLSCertificate? { ssl.flatMap { TLSCertificate(sharing: SSL_get0_peer_certificate($0)) } }

    var negotiatedProtocol: String? {
        var name: UnsafePointer<UInt8>? = nil
        var count: UInt32 = 0
        SSL_get0_alpn_selected(ssl, &name, &count)
        return name.map { String(decoding: UnsafeBufferPointer(start: $0, count: Int(count)), as: UTF8.self) }
    }

    func takeOutput() -> ByteBuffer { exchange(&output, with: ByteBuffer()) }

    // MARK: The handshake

    /// Consumes the records in `input` that belong to the handshake, and returns whether the handshake is complete.
    func shakeHands(_ input: inout ByteBuffer) throws(TLSError) -> Bool {
        ERR_clear_error()
        defer { record = ByteBuffer() }
        if ssl == nil { try begin() }
        while true {
            let status = SSL_do_handshake(ssl)
            if status == 1 { return true }
            guard SSL_get_error(ssl, status) == SSL_ERROR_WANT_READ else { throw handshakeError(status) }
            guard let next = try TLSRecord.take(from: &input) else { return false }
            // A server expects a ClientHello in two states: at the start, and in `TLS_ST_EARLY_DATA`, which is
            // OpenSSL's state after a HelloRetryRequest.
            if case .server = role, [TLS_ST_BEFORE, TLS_ST_EARLY_DATA].contains(SSL_get_state(ssl)) {
                try TLSRecord.checkHello(next)
            }
            record = next
        }
    }

    private func handshakeError(_ status: Int32) -> TLSError {
        if SSL_get_error(ssl, status) == SSL_ERROR_ZERO_RETURN { return .closedInHandshake }
        let error = Library.takeError()
        if let refusal { return .refused(refusal) }
        return error == .alert(.internalError) ? .handshakeDeclined : error
    }

    private func begin() throws(TLSError) {
        ssl = SSL_new(context.native)
        guard ssl != nil, let method = Self.method, let bio = BIO_new(method) else { throw Library.takeError() }
        BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
        BIO_set_init(bio, 1)
        SSL_set_bio(ssl, bio, bio)
        SSL_set_verify(ssl, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, Self.noteRefusal)
        switch role {
        case .server:
            if !context.verifiesClients { SSL_set_verify(ssl, SSL_VERIFY_NONE, nil) }
            return SSL_set_accept_state(ssl)
        case .client(let host): try expect(host)
        case .clientOfAnyone(let name): try Library.check(roost_SSL_set_server_name(ssl, name))
        }
        let protocols = Array(context.protocols.joined())
        guard SSL_set_alpn_protos(ssl, protocols, UInt32(protocols.count)) == 0 else { throw Library.takeError() }
        SSL_set_connect_state(ssl)
    }

    private func expect(_ host: String) throws(TLSError) {
        let checks = SSL_get0_param(ssl)
        if let address = (try? SocketAddress(ipAddress: host, port: 0))?.ipAddress {
            return try Library.check(X509_VERIFY_PARAM_set1_ip_asc(checks, address))
        }
        let name = host.hasSuffix(".") ? String(host.dropLast()) : host
        // OpenSSL would let an empty name match any host, and a name with a leading dot match any subdomain.
        guard name.first ?? "." != "." else { throw .failed("\"\(host)\" is not a host name") }
        X509_VERIFY_PARAM_set_hostflags(checks, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        try Library.check(X509_VERIFY_PARAM_set1_host(checks, name, name.utf8.count))
        try Library.check(roost_SSL_set_server_name(ssl, name))
    }

    // MARK: Data

    /// Decrypts all complete records in `input`. Returns false once the other end has sent `close_notify`.
    func decrypt(_ input: inout ByteBuffer, into content: inout ByteBuffer) throws(TLSError) -> Bool {
        // Peeking first saves time, because clearing visits every slot of the thread's error queue even if the queue is
        // empty.
        if ERR_peek_error() != 0 { ERR_clear_error() }
        defer { record = ByteBuffer() }
        while let next = try TLSRecord.take(from: &input) {
            record = next
            var status: Int32 = 0
            content.writeWithUnsafeMutableBytes(minimumWritableBytes: next.readableBytes + input.readableBytes) {
                status = SSL_read(ssl, $0.baseAddress, Int32(clamping: $0.count))
                return max(0, Int(status))
            }
            emptyRecords = status > 0 ? 0 : emptyRecords + 1
            guard status <= 0 else { continue }
            switch SSL_get_error(ssl, status) {
            case SSL_ERROR_ZERO_RETURN: return false
            case SSL_ERROR_WANT_READ where emptyRecords <= Self.maxEmptyRecords: continue
            case SSL_ERROR_WANT_READ: throw .failed("it sends too many TLS records without data")
            default: throw Library.takeError()
            }
        }
        return true
    }

    func encrypt(_ content: ByteBuffer) throws(TLSError) {
        let count = content.readableBytes
        guard count > 0 else { return }
        output.reserveCapacity(minimumWritableBytes: count + (count / TLSRecord.maxContent + 1) * TLSRecord.maxOverhead)
        var written = 0
        try Library.check(content.withUnsafeReadableBytes { SSL_write_ex(ssl, $0.baseAddress, count, &written) })
    }

    /// Writes the alert `close_notify`, unless it has already been written.
    func endOutput() {
        if SSL_get_shutdown(ssl) & SSL_SENT_SHUTDOWN == 0, SSL_shutdown(ssl) < 0 { ERR_clear_error() }
    }

    // MARK: What OpenSSL calls

    private static func owner(of bio: OpaquePointer?) -> TLSConnection {
        Unmanaged<TLSConnection>.fromOpaque(BIO_get_data(bio)).takeUnretainedValue()
    }

    private static let noteRefusal: SSL_verify_cb = { isValid, chain in
        guard isValid == 0 else { return isValid }
        let ssl = OpaquePointer(X509_STORE_CTX_get_ex_data(chain, SSL_get_ex_data_X509_STORE_CTX_idx()))
        let certificate = TLSCertificate(sharing: X509_STORE_CTX_get_current_cert(chain))
        owner(of: SSL_get_rbio(ssl)).refusal = certificate?.refusal(X509_STORE_CTX_get_error(chain))
        return 0
    }

    /// The methods of a BIO (OpenSSL's I/O interface) that reads from `record` and writes to `output`. OpenSSL's own
    /// memory BIO would keep the largest buffer that it ever needed. The methods never change, so threads can share
    /// them.
    private nonisolated(unsafe) static let method: OpaquePointer? = {
        guard let method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "Roost") else { return nil }
        BIO_meth_set_read(method) { bio, target, room in
            BIO_clear_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY)
            let count = TLSConnection.owner(of: bio).record.readWithUnsafeReadableBytes { bytes in
                let part = UnsafeRawBufferPointer(rebasing: bytes.prefix(Int(room)))
                UnsafeMutableRawBufferPointer(start: target, count: part.count).copyMemory(from: part)
                return part.count
            }
            if count == 0 { BIO_set_flags(bio, BIO_FLAGS_READ | BIO_FLAGS_SHOULD_RETRY) }
            return count > 0 ? Int32(count) : -1
        }
        BIO_meth_set_write(method) { bio, bytes, count in
            TLSConnection.owner(of: bio).output.writeBytes(UnsafeRawBufferPointer(start: bytes, count: Int(count)))
            return count
        }
        BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
        return method
    }()
}
