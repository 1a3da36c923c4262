internal import Crypto
package import Foundation
internal import SwiftASN1
internal import X509

/// The cluster's CA: a key and a self-signed certificate, which issue the nodes' certificates.
package struct CertificateAuthority: Sendable {
    /// Ten years: it is made once.
    package static let lifetimeDays = 3_650
    /// Automatic renewal happens 30 days before the end.
    package static let nodeLifetimeDays = 365
    /// Certificates are backdated by this many seconds, for clocks that are behind.
    private static let backdating: TimeInterval = 86_400

    private let certificate: Certificate
    private let key: P256.Signing.PrivateKey
    package let certificatePEM: String
    package var keyPEM: String { key.pemRepresentation }

    /// Creates a CA. `name` is the cluster's name, and appears in the subject.
    package init(name: String, now: Date = Date(), days: Int = lifetimeDays) throws(CertificateError) {
        let subject: DistinguishedName
        do {
            subject = try DistinguishedName {
                OrganizationName("roost")
                CommonName("\(name.prefix(40)) cluster CA")
            }
        } catch {
            throw CertificateError("cannot create a certificate: \(error)")
        }
        try self.init(subject, P256.Signing.PrivateKey(), now: now, days: days)
    }

    private init(
        _ subject: DistinguishedName, _ key: P256.Signing.PrivateKey, now: Date, days: Int
    ) throws(CertificateError) {
        self.key = key
        do {
            let signer = Certificate.PrivateKey(key)
            certificate = try Certificate(
                version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: signer.publicKey,
                notValidBefore: now - Self.backdating, notValidAfter: now + Double(days) * 86_400, issuer: subject,
                subject: subject, signatureAlgorithm: .ecdsaWithSHA256,
                extensions: try Certificate.Extensions {
                    Critical(BasicConstraints.isCertificateAuthority(maxPathLength: 0))
                    Critical(KeyUsage(keyCertSign: true, cRLSign: true))
                    SubjectKeyIdentifier(hash: signer.publicKey)
                }, issuerPrivateKey: signer)
            certificatePEM = try certificate.serializeAsPEM().pemString + "\n"
        } catch {
            throw CertificateError("cannot create a certificate: \(error)")
        }
    }

    /// Loads an existing CA.
    package init(certificatePEM: String, keyPEM: String) throws(CertificateError) {
        self.certificatePEM = certificatePEM
        do {
            certificate = try Certificate(pemEncoded: certificatePEM)
            key = try P256.Signing.PrivateKey(pemRepresentation: keyPEM)
        } catch {
            throw CertificateError("this is not a CA made by `roost certs init`: \(error)")
        }
        guard certificate.publicKey == Certificate.PrivateKey(key).publicKey else {
            throw CertificateError("the CA's key does not belong to its certificate")
        }
    }

    /// The same CA with new dates. The key is unchanged, so issued certificates stay valid.
    package func renewed(now: Date = Date(), days: Int = lifetimeDays) throws(CertificateError) -> CertificateAuthority
    {
        guard certificate.issuer == certificate.subject else {
            throw CertificateError("this CA was signed by another one, which must renew it")
        }
        return try CertificateAuthority(certificate.subject, key, now: now, days: days)
    }

    package var starts: Date { certificate.notValidBefore }
    package var expires: Date { certificate.notValidAfter }

    /// A new key, and a certificate for it that both ends of a link may show.
    /// - Parameter name: the node's id, its only name; or what a client calls the server, such as `roost.example.com`.
    package func issue(
        _ names: [String], now: Date = Date(), days: Int = nodeLifetimeDays
    ) throws(CertificateError) -> (certificatePEM: String, keyPEM: String) {
        let own = P256.Signing.PrivateKey()
        do {
            let holder = Certificate.PrivateKey(own).publicKey
            let subject = try DistinguishedName {
                OrganizationName("roost")
                CommonName(String((names.first ?? "").prefix(64)))
            }
            let issued = try Certificate(
                version: .v3, serialNumber: Certificate.SerialNumber(), publicKey: holder,
                notValidBefore: now - Self.backdating,
                notValidAfter: min(now + Double(days) * 86_400, certificate.notValidAfter),
                issuer: certificate.subject, subject: subject, signatureAlgorithm: .ecdsaWithSHA256,
                extensions: try Certificate.Extensions {
                    Critical(BasicConstraints.notCertificateAuthority)
                    Critical(KeyUsage(digitalSignature: true))
                    try ExtendedKeyUsage([.serverAuth, .clientAuth])
                    SubjectAlternativeNames(names.map(Self.name))
                    SubjectKeyIdentifier(hash: holder)
                    AuthorityKeyIdentifier(
                        keyIdentifier: try certificate.extensions.subjectKeyIdentifier?.keyIdentifier)
                }, issuerPrivateKey: Certificate.PrivateKey(key))
            return (try issued.serializeAsPEM().pemString + "\n", own.pemRepresentation + "\n")
        } catch {
            throw CertificateError("cannot create a certificate: \(error)")
        }
    }

    private static func name(_ text: String) -> GeneralName {
        for (family, size) in [(AF_INET, 4), (AF_INET6, 16)] {
            var bytes = [UInt8](repeating: 0, count: size)
            if inet_pton(family, text, &bytes) == 1 { return .ipAddress(ASN1OctetString(contentBytes: bytes[...])) }
        }
        return .dnsName(text)
    }
}

/// Why certificates can't be made or used: a line for the operator.
package struct CertificateError: Error, Sendable, Equatable, CustomStringConvertible {
    package var description: String
    package init(_ description: String) { self.description = description }
}
