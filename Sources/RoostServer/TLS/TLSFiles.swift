internal import RoostTLS

extension TLSCertificate {
    /// All of a file in PEM, at least one.
    static func readAll(_ path: String) throws(CertificateError) -> [TLSCertificate] {
        let bytes = try PrivateFile.read(path)
        do { return try all(inPEM: bytes) } catch { throw CertificateError("\(path) \(error)") }
    }
}

extension TLSContext {
    /// With the chain and the key at these paths.
    static func read(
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
