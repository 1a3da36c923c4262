// Apple's platforms have no OpenSSL. There, the types in this file replace the small part of `RoostTLS` that a client
// needs.
#if !os(Linux)
package import NIOSSL

package enum TLSError: Error, Equatable {
    case failed(String)
}

package struct TLSCertificate: Sendable {
    let certificate: NIOSSLCertificate

    package static func all(inPEM bytes: [UInt8]) throws(TLSError) -> [TLSCertificate] {
        guard let all = try? NIOSSLCertificate.fromPEMBytes(bytes), !all.isEmpty else {
            throw .failed("holds no certificate in PEM, or a damaged one")
        }
        return all.map(TLSCertificate.init)
    }
}

/// The TLS settings of a client. NIOSSL lets the system's Security framework verify a server's certificate.
package final class TLSContext: Sendable {
    package enum Trust {
        case system(and: [TLSCertificate])
    }

    package static let systemBundles: [String] = []
    package static let systemDirectory = ""

    private let context: NIOSSLContext

    package init(trust: Trust, protocols: [String]) throws(TLSError) {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = protocols
        if case .system(let added) = trust, !added.isEmpty {
            configuration.additionalTrustRoots = [.certificates(added.map(\.certificate))]
        }
        do { context = try NIOSSLContext(configuration: configuration) } catch { throw .failed("\(error)") }
    }

    /// Returns the TLS handler for a connection to `host`. An IP address is not passed as the server's name, and NIOSSL
    /// then compares the certificate with the address that the socket is connected to.
    package func dialling(host: String) throws -> NIOSSLClientHandler {
        let isAddress = HTTPURL.Origin(host: host, port: 443, isSecure: true).address != nil
        return try NIOSSLClientHandler(context: context, serverHostname: isAddress ? nil : host)
    }
}
#endif
