internal import Foundation

#if os(Linux)
internal import RoostHTTPClient
package import RoostTLS
#else
package import RoostHTTPClient
#endif

/// Which `https://` servers a client trusts: those with a certificate for the requested host from a system CA, one
/// in `SSL_CERT_FILE` or `SSL_CERT_DIR`, or a given CA. Uses TLS 1.2 or 1.3.
public final class ClientTLS: Sendable {
    package let context: TLSContext

    /// - Parameter caFile: a PEM file of CAs to trust in addition to the system's.
    /// - Throws: `invalid_field` if a file cannot be used.
    public init(caFile: String? = nil) throws(RoostError) {
        do {
            var authorities = try TrustedCAs(environment: ProcessInfo.processInfo.environment)
            if let caFile { try authorities.add(file: caFile) }
            context = try authorities.makeContext()
        } catch let error as EnvironmentError {
            throw RoostError(.invalidField, error.description)
        } catch {
            throw RoostError(.invalidField, "TLS can't be set up: \(error)")
        }
    }

    /// Why TLS with a server fails, in a line that says what to do about it. Nil for what is no error of TLS.
    static func trouble(_ error: any Error, host: String) -> String? {
        #if os(Linux)
        guard let error = error as? TLSError else { return nil }
        return switch error {
        case .refused(.otherHost(let hosts)):
            "its certificate is not for \(host)" + (hosts.isEmpty ? "" : ", but for \(hosts.joined(separator: ", "))")
        case .refused(.unknownAuthority):
            "\(error): name the CA's file with --ca-file or ROOST_CA_FILE, or in a program with ClientTLS(caFile:)"
        case .notTLS: "\(error): try http:// instead of https://"
        case .failed(let reason): "TLS: \(reason)"
        default: error.description
        }
        #else
        return nil
        #endif
    }
}
