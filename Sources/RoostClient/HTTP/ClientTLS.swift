internal import Foundation
internal import NIOCore
package import NIOSSL
internal import RoostHTTP

/// Which `https://` servers a client trusts: those with a certificate for the requested host from a system CA or a
/// given CA. Uses TLS 1.2 or 1.3.
public final class ClientTLS: Sendable {
    package let context: NIOSSLContext

    /// - Parameter caFile: a PEM file of CAs to trust in addition to the system's.
    /// - Throws: `invalid_field` if the file cannot be used.
    public init(caFile: String? = nil) throws(RoostError) {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.shutdownTimeout = .seconds(1)
        do {
            if let caFile {
                configuration.additionalTrustRoots = [.certificates(try NIOSSLCertificate.fromPEMFile(caFile))]
            }
            context = try NIOSSLContext(configuration: configuration)
        } catch {
            throw RoostError(.invalidField, "\(caFile ?? "the system's CAs"): no CA certificates in PEM: \(error)")
        }
    }

    func handler(for server: ServerAddress) throws -> NIOSSLClientHandler {
        try context.clientHandler(for: server.host)
    }
}

extension ServerAddress {
    /// An IP address cannot be sent as a server name, but the certificate must still contain it.
    var serverName: String? { (try? SocketAddress(ipAddress: host, port: 0)) == nil ? host : nil }
}
