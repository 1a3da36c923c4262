internal import COpenSSL

/// OpenSSL's global state: its initialisation, and each thread's queue of errors.
enum Library {
    /// Whether OpenSSL was initialised. Its cleanup at `exit` is switched off, because that would free tables which
    /// other threads still use.
    private static let isStarted = OPENSSL_init_ssl(UInt64(OPENSSL_INIT_NO_ATEXIT), nil) == 1

    /// Initialises OpenSSL if necessary, and clears this thread's errors. Call this method before any other use of
    /// OpenSSL.
    static func start() throws(TLSError) {
        guard isStarted else { throw .failed("OpenSSL does not start: check the system's openssl.cnf") }
        ERR_clear_error()
    }

    /// Throws OpenSSL's error unless `status` is 1. Use it for the OpenSSL functions that return 1 on success.
    static func check(_ status: Int32) throws(TLSError) {
        if status != 1 { throw takeError() }
    }

    /// Returns the first error in this thread's queue of OpenSSL errors, and empties the queue.
    static func takeError() -> TLSError {
        let code = ERR_peek_error()
        ERR_clear_error()
        let text = ERR_reason_error_string(code).map { String(cString: $0) } ?? "error \(code) of OpenSSL"
        guard ERR_GET_LIB(code) == ERR_LIB_SSL else { return .failed(text) }
        switch ERR_GET_REASON(code) {
        case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE: return .noCertificate
        case SSL_R_UNSUPPORTED_PROTOCOL: return .oldVersion
        case SSL_R_EE_KEY_TOO_SMALL, SSL_R_CA_KEY_TOO_SMALL: return .failed("an RSA key needs at least 2,048 bits")
        case SSL_R_CA_MD_TOO_WEAK: return .failed("a certificate is signed with SHA-1 or MD5")
        case let reason:
            let alert = UInt8(exactly: reason - SSL_AD_REASON_OFFSET).flatMap(TLSError.Alert.init)
            return alert.map { .alert($0) } ?? .failed(text)
        }
    }
}
