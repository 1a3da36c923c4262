package import Foundation

/// The reason why a TLS connection ended, or why a certificate or key cannot be used.
package enum TLSError: Error, Equatable, CustomStringConvertible {
    /// What is wrong with the other end's certificate.
    package enum Refusal: Equatable, Sendable {
        case unknownAuthority
        /// The certificate is not for the expected host, but for the listed names and IP addresses.
        case otherHost([String])
        case expired(Date)
        case notYetValid(Date)
        case other(String)
    }

    /// The alerts by which the other end reports a problem that somebody can act on (RFC 8446, section 6).
    package enum Alert: UInt8, Sendable {
        case badCertificate = 42
        case certificateExpired = 45
        case certificateUnknown = 46
        case unknownAuthority = 48
        case protocolVersion = 70
        case internalError = 80
        case certificateRequired = 116
    }

    case refused(Refusal)
    case alert(Alert)
    case noCertificate
    case oldVersion
    case notTLS(isHTTP: Bool)
    /// This server has no room for another handshake.
    case busy
    /// The other end has responded to the handshake with the alert `internal_error`. A Roost node does so when it is
    /// `busy`, and some proxies do so when they have no certificate for the requested name.
    case handshakeDeclined
    case closedInHandshake
    /// The connection ended without the alert `close_notify`, so the last data received may be incomplete.
    case truncated
    case failed(String)

    package var description: String {
        switch self {
        case .refused(.unknownAuthority): "its certificate is from an unknown CA"
        case .refused(.otherHost): "its certificate is for another host"
        case .refused(.expired(let end)): "its certificate has expired, at \(end.formatted(.iso8601))"
        case .refused(.notYetValid(let start)):
            "its certificate is valid only from \(start.formatted(.iso8601)): is this machine's clock right?"
        case .refused(.other(let reason)): "its certificate can't be trusted: \(reason)"
        case .alert(.badCertificate), .alert(.certificateUnknown): "it does not accept our certificate"
        case .alert(.certificateExpired): "our certificate has expired, by its clock"
        case .alert(.unknownAuthority): "it does not know the CA of our certificate"
        case .alert(.certificateRequired): "it requires a certificate"
        case .alert(.protocolVersion): "it speaks another version of TLS"
        case .alert(.internalError): "it reports an internal error of TLS"
        case .noCertificate: "it shows no certificate"
        case .oldVersion: "its version of TLS is too old"
        case .notTLS: "it does not speak TLS"
        case .busy: "it can't take a TLS handshake at the moment"
        case .handshakeDeclined:
            "it ends the TLS handshake with \"internal error\": it may have no certificate for this name, or be overloaded"
        case .closedInHandshake: "closed during the TLS handshake"
        case .truncated: "closed without ending TLS"
        case .failed(let reason): reason
        }
    }
}
