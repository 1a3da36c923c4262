package import RoostTLS

extension TLSCertificate {
    /// Reads all certificates of a PEM file, which must contain at least one.
    package static func readAll(_ path: String) throws(CertificateError) -> [TLSCertificate] {
        let bytes = try PrivateFile.read(path)
        do { return try all(inPEM: bytes) } catch { throw CertificateError("\(path) \(error)") }
    }
}

extension TLSContext {
    /// Creates a context from the files of a certificate chain and of its private key.
    package static func read(
        certificate: String, key: String, trust: Trust, versions: Versions, protocols: [String]
    ) throws(CertificateError) -> TLSContext {
        let chain = try TLSCertificate.readAll(certificate)
        let secret = try PrivateFile.read(key)
        let identity: TLSIdentity
        do { identity = try TLSIdentity(chain: chain, keyPEM: secret) } catch {
            throw CertificateError("\(certificate) can't be used: \(key) \(error)")
        }
        do { return try TLSContext(identity: identity, trust: trust, versions: versions, protocols: protocols) } catch {
            throw CertificateError("\(certificate) can't be used: \(error)")
        }
    }
}
