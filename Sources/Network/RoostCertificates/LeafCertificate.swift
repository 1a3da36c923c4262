package import Foundation
internal import RoostTLS
internal import SwiftASN1
package import X509

/// A certificate's names and validity period.
package struct LeafCertificate: Sendable, Equatable {
    /// The DNS names among its alternative names.
    package var names: [String]
    package var starts: Date
    package var expires: Date

    package init(_ certificate: Certificate) {
        var names: [String] = []
        if let all = try? certificate.extensions.subjectAlternativeNames {
            for case .dnsName(let name) in all { names.append(name) }
        }
        self.names = names
        starts = certificate.notValidBefore
        expires = certificate.notValidAfter
    }

    package init(der: [UInt8]) throws(CertificateError) {
        do {
            self.init(try Certificate(derEncoded: der))
        } catch {
            throw CertificateError("this certificate can't be read: \(error)")
        }
    }

    func isValid(at now: Date) -> Bool { starts <= now && now < expires }

    /// Nil if it is valid. Reports the local time too, because the clock may be what is wrong.
    package func trouble(at now: Date) -> String? {
        guard !isValid(at: now) else { return nil }
        let (from, to) = (starts.formatted(.iso8601), expires.formatted(.iso8601))
        return "valid from \(from) to \(to), and this machine's clock says \(now.formatted(.iso8601))"
    }

    /// The first one of a file in PEM.
    package static func read(_ path: String) throws(CertificateError) -> LeafCertificate {
        let all = try readAll(path)
        guard let first = all.first else { throw CertificateError("\(path) holds no certificate") }
        return LeafCertificate(first)
    }

    /// All of a file in PEM.
    package static func readAll(_ path: String) throws(CertificateError) -> [Certificate] {
        let all = try TLSCertificate.readAll(path)
        do {
            return try all.map { try Certificate(derEncoded: $0.der) }
        } catch let error as X509.CertificateError where error.code == .unsupportedPublicKeyAlgorithm {
            throw CertificateError(
                "\(path) holds a certificate whose key is not plain RSA, Ed25519, P-256, P-384 or P-521")
        } catch {
            throw CertificateError("\(path) holds a certificate that can't be read: \(error)")
        }
    }
}
