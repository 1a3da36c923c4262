internal import Foundation
package import NIOSSL

/// The CAs that a client trusts: the system's, and those that are added.
package struct TrustedCAs: Sendable {
    private static let maxFileBytes = 4 << 20
    /// NIOSSL reads these by itself, when they are first needed.
    private static let systemPaths = ["/etc/ssl/certs/ca-certificates.crt", "/etc/ssl/certs"]

    private var added: [NIOSSLCertificate] = []

    package init() {}

    /// Adds those in the file `SSL_CERT_FILE`, and in the directories that `SSL_CERT_DIR` lists with colons.
    package init(environment: [String: String]) throws(EnvironmentError) {
        if let path = environment["SSL_CERT_FILE"], !path.isEmpty, !Self.systemPaths.contains(path) {
            do { try add(file: path) } catch { throw EnvironmentError("SSL_CERT_FILE: \(error)") }
        }
        for directory in environment["SSL_CERT_DIR", default: ""].split(separator: ":").map(String.init)
        where !Self.systemPaths.contains(directory) {
            guard let names = try? FileManager.default.contentsOfDirectory(atPath: directory) else {
                let reason = BoundedFile.Unreadable(directory, expecting: "a directory").reason
                throw EnvironmentError("SSL_CERT_DIR: \(directory) \(reason)")
            }
            // Such a directory may hold keys and other files too.
            for name in names { try? add(file: "\(directory)/\(name)") }
        }
    }

    package mutating func add(file path: String) throws(EnvironmentError) {
        let bytes: [UInt8]?
        do { bytes = try BoundedFile.read(path, atMost: Self.maxFileBytes) } catch {
            throw EnvironmentError("\(path) \(error.reason)")
        }
        guard let bytes else { throw EnvironmentError("\(path) is larger than 4 MiB") }
        // PEM is ASCII. This drops byte order marks and the zeros of UTF-16, which would hide a certificate.
        let ascii = String(decoding: bytes.filter { (1..<0x80).contains($0) }, as: UTF8.self)
        let text = Array(ascii.split(whereSeparator: \.isNewline).joined(separator: "\n").utf8)
        guard !text.isEmpty, let certificates = try? NIOSSLCertificate.fromPEMBytes(text) else {
            throw EnvironmentError("\(path): no CA certificates in PEM, or a damaged one")
        }
        added += certificates
    }

    /// For TLS 1.2 and 1.3.
    package var configuration: TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.additionalTrustRoots = [.certificates(added)]
        return configuration
    }
}
