import Foundation
import Logging
import NIOCore
import RoostTLS
import Testing

@testable import RoostCertificates
@testable import RoostPeers

/// A CA in a directory of its own, which goes when this does.
final class TestAuthority: Sendable {
    let directory = NSTemporaryDirectory() + "roost-ca-\(UUID().uuidString)"
    var local: LocalAuthority { LocalAuthority(directory: directory) }

    init() throws { try local.make(name: "test") }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    static var logger: Logger { Logger(label: "test") { _ in SwiftLogNoOpLogHandler() } }

    func files(_ node: String) -> CertificateFiles {
        CertificateFiles(directory: "\(directory)/\(node)", name: node)
    }

    /// - Parameters:
    ///   - named: what the certificate says, where that is not the node's id.
    ///   - daysAgo: when it was made.
    @discardableResult
    func issue(_ node: String, named: String? = nil, daysAgo: Int = 0) throws -> CertificateFiles {
        let authority = try local.load()
        let made = try authority.issue([named ?? node], now: Date() - Double(daysAgo) * 86_400)
        let files = files(named ?? node)
        try files.write(
            authorityPEM: authority.certificatePEM, certificatePEM: made.certificatePEM, keyPEM: made.keyPEM)
        return files
    }

    func peer(_ node: String, named: String? = nil, daysAgo: Int = 0) throws -> PeerTLS {
        try PeerTLS(issue(node, named: named, daysAgo: daysAgo))
    }

    var trust: TLSContext.Trust { get throws { .only(try TLSCertificate.readAll(local.certificate)) } }

    static func identity(_ files: CertificateFiles) throws -> TLSIdentity {
        try TLSIdentity(chain: TLSCertificate.readAll(files.certificate), keyPEM: PrivateFile.read(files.key))
    }

    /// As whoever dials, with this certificate or with none; who does not know the CA gets no TLS.
    func dialler(
        _ files: CertificateFiles?, knowsAuthority: Bool = true
    ) throws -> @Sendable (any Channel) throws -> Void {
        let context = try TLSContext(
            identity: files.map(Self.identity), trust: trust)
        let authority = try #require(LeafCertificate.readAll(local.certificate).first)
        let name = knowsAuthority ? PeerTLS.watchword(of: authority) : "roost"
        return { channel in
            try channel.pipeline.syncOperations.addHandler(context.diallingAnyone(serverName: name))
        }
    }
}
