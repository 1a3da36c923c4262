internal import COpenSSL
internal import Foundation

/// The TLS settings that all connections of a listening port or of a client share: our certificate, the CAs that we
/// trust, and the versions and protocols that we speak. The context creates the connections' channel handlers. OpenSSL
/// lets threads share a context that no longer changes.
package final class TLSContext: @unchecked Sendable {
    package enum Trust {
        /// No CA is trusted. This suits a server that asks its clients for no certificates.
        case nobody
        case only([TLSCertificate])
        case system(and: [TLSCertificate])
    }

    package enum Versions {
        case from12, only13
    }

    /// The paths at which systems keep their bundle of CAs. The first bundle that exists is read, and `systemDirectory`
    /// is also searched, by the hash of a CA's name.
    package static let systemBundles = ["/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt"]
    package static let systemDirectory = "/etc/ssl/certs"

    let native: OpaquePointer
    /// Whether clients must show a certificate.
    let verifiesClients: Bool
    /// The ALPN protocol names in their wire format, each preceded by its length.
    let protocols: [[UInt8]]

    /// Creates a context.
    /// - Parameter protocols: the protocol names for ALPN, with the preferred name first. If the two ends share none, a
    ///   connection continues without ALPN.
    package init(
        identity: TLSIdentity? = nil, trust: Trust, versions: Versions = .from12, protocols: [String] = []
    ) throws(TLSError) {
        try Library.start()
        guard let native = SSL_CTX_new(TLS_method()) else { throw Library.takeError() }
        self.native = native
        self.protocols = protocols.map { [UInt8(clamping: $0.utf8.count)] + $0.utf8 }
        verifiesClients = if case .nobody = trust { false } else { true }
        try restrict(to: versions)
        limitResumption()
        if !verifiesClients { allowOwnSHA1() }
        try identity.map(show)
        try believe(trust)
        // The first mode lets an idle connection free 33 kB of buffers. The second makes OpenSSL send our chain exactly
        // as it is in the file.
        roost_SSL_CTX_set_mode(native, Int(SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN))
        SSL_CTX_set_alpn_select_cb(native, Self.selectProtocol, Unmanaged.passUnretained(self).toOpaque())
    }

    deinit { SSL_CTX_free(native) }

    // MARK: Connections

    /// Returns a handler for the server's end of a connection.
    /// - Parameter queue: the threads that compute the handshake, or nil to compute it on the event loop.
    package func accepting(on queue: HandshakeQueue? = nil) -> TLSHandler {
        TLSHandler(TLSConnection(self, as: .server), queue: queue)
    }

    /// Returns a handler for a client that accepts only a certificate for `host`, which is a name or an IP address.
    package func dialling(host: String) -> TLSHandler { TLSHandler(TLSConnection(self, as: .client(host: host))) }

    /// Returns a handler for a client that accepts any certificate from a trusted CA. The caller must check whose
    /// certificate it is.
    package func diallingAnyone(serverName: String) -> TLSHandler {
        TLSHandler(TLSConnection(self, as: .clientOfAnyone(serverName: serverName)))
    }

    // MARK: Settings

    /// Sets the allowed versions, ciphers and key exchanges. They replace the settings from the system's `openssl.cnf`,
    /// with which a new context starts.
    private func restrict(to versions: Versions) throws(TLSError) {
        SSL_CTX_clear_options(native, .max)
        SSL_CTX_set_options(native, ROOST_SSL_OPTIONS)
        SSL_CTX_set_security_level(native, 2)
        let oldest = versions == .only13 ? TLS1_3_VERSION : TLS1_2_VERSION
        try Library.check(roost_SSL_CTX_set_versions(native, oldest, TLS1_3_VERSION))
        try Library.check(SSL_CTX_set_cipher_list(native, "ECDHE+AESGCM:ECDHE+CHACHA20"))
        try Library.check(
            SSL_CTX_set_ciphersuites(
                native, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256"))
        // Finite-field groups are left out, because they would let the client choose an expensive handshake. ML-KEM
        // needs OpenSSL 3.5, so older versions get the second list.
        if roost_SSL_CTX_set_groups(native, "*X25519MLKEM768:*X25519:P-256:P-384") != 1 {
            ERR_clear_error()
            try Library.check(roost_SSL_CTX_set_groups(native, "X25519:P-256:P-384"))
        }
    }

    /// Allows a session to be resumed only with a TLS 1.3 ticket, and never if clients must show certificates. The key
    /// that encrypts tickets lasts as long as the context, and with TLS 1.2 that key could decrypt recorded traffic.
    private func limitResumption() {
        roost_SSL_CTX_cache_no_sessions(native)
        SSL_CTX_set_num_tickets(native, verifiesClients ? 0 : 1)
        SSL_CTX_set_not_resumable_session_callback(native) { ssl, _ in SSL_version(ssl) < TLS1_3_VERSION ? 1 : 0 }
    }

    /// Lets a public port present a chain that is signed with SHA-1, and leaves it to the clients whether they accept
    /// that. The other end's chain is not affected, because OpenSSL verifies it by the security level alone.
    private func allowOwnSHA1() {
        typealias Policy =
            @convention(c) (
                OpaquePointer?, OpaquePointer?, Int32, Int32, Int32, UnsafeMutableRawPointer?, UnsafeMutableRawPointer?
            ) -> Int32
        let standard: Policy? = SSL_CTX_get_security_callback(native)
        SSL_CTX_set0_security_ex_data(native, unsafeBitCast(standard, to: UnsafeMutableRawPointer?.self))
        SSL_CTX_set_security_callback(native) { ssl, context, question, bits, digest, subject, standard in
            if question == SSL_SECOP_CA_MD, digest == NID_sha1 { return 1 }
            return unsafeBitCast(standard, to: Policy?.self)?(ssl, context, question, bits, digest, subject, nil) ?? 0
        }
    }

    private func show(_ identity: TLSIdentity) throws(TLSError) {
        try Library.check(SSL_CTX_use_certificate(native, identity.chain.first?.x509))
        try Library.check(SSL_CTX_use_PrivateKey(native, identity.key))
        for issuer in identity.chain.dropFirst() { try Library.check(roost_SSL_CTX_add_to_chain(native, issuer.x509)) }
    }

    private func believe(_ trust: Trust) throws(TLSError) {
        let store = SSL_CTX_get_cert_store(native)
        // This flag makes a trusted intermediate CA count, even if its root CA is not trusted.
        try Library.check(X509_STORE_set_flags(store, UInt(X509_V_FLAG_PARTIAL_CHAIN)))
        switch trust {
        case .nobody: break
        case .system(let authorities):
            // OpenSSL's default paths are not used, because with them SSL_CERT_FILE replaces the system's CAs, whereas
            // in Roost it adds to them.
            if let bundle = Self.systemBundles.first(where: { access($0, R_OK) == 0 }) {
                X509_STORE_load_file(store, bundle)
            }
            X509_STORE_load_path(store, Self.systemDirectory)
            ERR_clear_error()
            try believe(.only(authorities))
        case .only(let authorities):
            for authority in authorities { try Library.check(X509_STORE_add_cert(store, authority.x509)) }
        }
    }

    private static let selectProtocol: SSL_CTX_alpn_select_cb_func = { _, chosen, length, offered, count, context in
        guard let context else { return SSL_TLSEXT_ERR_NOACK }
        for own in Unmanaged<TLSContext>.fromOpaque(context).takeUnretainedValue().protocols {
            // The match points into the first list that is passed, the client's `offered`, which outlives this
            // callback.
            var match: UnsafeMutablePointer<UInt8>?
            if SSL_select_next_proto(&match, length, offered, count, own, UInt32(own.count)) == OPENSSL_NPN_NEGOTIATED {
                chosen?.pointee = UnsafePointer(match)
                return SSL_TLSEXT_ERR_OK
            }
        }
        return SSL_TLSEXT_ERR_NOACK
    }
}
