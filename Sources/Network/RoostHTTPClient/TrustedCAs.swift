internal import Foundation

#if os(Linux)
package import RoostTLS
#endif

/// The certificate authorities (CAs) that a client trusts: those of the system, and those that are added.
package struct TrustedCAs: Sendable {
    /// The size of the largest file of CAs. A larger one is refused.
    private static let maxFileBytes = 4 << 20
    /// The paths of the system's own CAs. They need not be added, because they are trusted anyway, and are read when
    /// they are first needed.
    private static let systemPaths = TLSContext.systemBundles + [TLSContext.systemDirectory]

    private(set) var added: [TLSCertificate] = []

    package init() {}

    /// Adds the CAs in the file that `SSL_CERT_FILE` names, and in the directories that `SSL_CERT_DIR` lists, separated
    /// by colons.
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
            // Errors are ignored, because such a directory may hold keys and other files too.
            for name in names { try? add(file: "\(directory)/\(name)") }
        }
    }

    package mutating func add(file path: String) throws(EnvironmentError) {
        let bytes: [UInt8]?
        do { bytes = try BoundedFile.read(path, atMost: Self.maxFileBytes) } catch {
            throw EnvironmentError("\(path) \(error.reason)")
        }
        guard let bytes else { throw EnvironmentError("\(path) is larger than 4 MiB") }
        do { added += try TLSCertificate.all(inPEM: bytes) } catch { throw EnvironmentError("\(path) \(error)") }
    }

    package func makeContext(protocols: [String] = []) throws(TLSError) -> TLSContext {
        try TLSContext(trust: .system(and: added), protocols: protocols)
    }
}
