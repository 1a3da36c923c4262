internal import RoostCertificates
internal import RoostTLS

/// What went wrong with TLS between nodes, in words that help an operator.
enum TLSDiagnosis {
    /// Nil if it is not a TLS error.
    static func text(_ error: any Error) -> String? {
        (error as? TLSError).map(words) ?? (error as? CertificateError)?.description
    }

    private static func words(_ error: TLSError) -> String {
        switch error {
        case .truncated: "closed by the other end"
        case .closedInHandshake: "closed by the other end during the TLS handshake"
        case .alert(.unknownAuthority): "the other end does not know the CA of this node's certificate"
        case .alert(.certificateExpired): "this node's certificate has expired, by the other end's clock"
        case .alert(.certificateUnknown), .alert(.badCertificate):
            "the other end does not accept this node's certificate"
        case .noCertificate: "the other end shows no certificate"
        case .oldVersion, .alert(.protocolVersion): "the other end does not speak TLS 1.3"
        case .notTLS(isHTTP: true): "the other end speaks HTTP, not TLS"
        case .notTLS(isHTTP: false): "the other end does not speak TLS: is security.peer_tls \"off\" there?"
        case .refused, .alert, .busy, .handshakeDeclined, .failed: "TLS with the other end fails: \(error)"
        }
    }
}
