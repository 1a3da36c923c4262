internal import Crypto
internal import Foundation
package import Logging
internal import NIOCore
package import RoostCertificates
internal import RoostSystem
internal import RoostTLS
internal import X509

// X509 has a type of the same name.
package import struct RoostCertificates.CertificateError

/// TLS between nodes: 1.3, with a certificate of the cluster's CA at both ends, whose name is the node's id.
///
/// TLS is the default, because an unauthenticated peer port is safe only in a private network, and a node never falls
/// back to plain text. Certificates name ids because addresses change. A node cannot connect if its clock shows a time
/// more than a day before a certificate was created, or after it expires.
package final class PeerTLS: Sendable {
    private struct Loaded {
        var context: TLSContext
        var leaf: LeafCertificate
        var authority: LeafCertificate
        /// The watchword that this node sends, and those that it accepts.
        var watchword: String
        var watchwords: Set<String>
    }

    private let node: String
    private let files: ReloadedFiles<Loaded>

    package init(_ paths: CertificateFiles) throws(CertificateError) {
        node = paths.name
        files = try ReloadedFiles([paths.authority, paths.certificate, paths.key]) { () throws(CertificateError) in
            try Self.load(paths)
        }
    }

    /// This node's, and the CA's.
    package var leaf: LeafCertificate { files.value.leaf }
    package var authority: LeafCertificate { files.value.authority }
    package func look(_ logger: Logger) -> Bool { files.look(logger) }

    private static func load(_ paths: CertificateFiles) throws(CertificateError) -> Loaded {
        let chain = try LeafCertificate.readAll(paths.certificate)
        guard let own = chain.first, let last = chain.last else {
            throw CertificateError("\(paths.certificate) holds no certificate")
        }
        let leaf = LeafCertificate(own)
        guard leaf.names.contains(paths.name) else {
            let names = leaf.names.isEmpty ? "nobody" : leaf.names.joined(separator: ", ")
            throw CertificateError("\(paths.certificate) is the certificate of \(names), not of \(paths.name)")
        }
        let authorities = try LeafCertificate.readAll(paths.authority)
        guard let authority = authorities.first(where: { $0.publicKey.isValidSignature(last.signature, for: last) })
        else {
            throw CertificateError("\(paths.certificate) is not signed by the CA of \(paths.authority)")
        }
        let context = try TLSContext.read(
            certificate: paths.certificate, key: paths.key, trust: .only(TLSCertificate.readAll(paths.authority)),
            versions: .only13, protocols: ["roost-peer"])
        return Loaded(
            context: context, leaf: leaf, authority: LeafCertificate(authority), watchword: watchword(of: authority),
            watchwords: Set(authorities.map(watchword)))
    }

    // MARK: Connections

    /// On the event loop: these handshakes are few, and must not wait behind those of clients.
    func accepting() -> TLSHandler { files.value.context.accepting() }

    /// The certificate is matched against the node id in the hello, because addresses can change.
    func dialling() -> TLSHandler {
        let own = files.value
        return own.context.diallingAnyone(serverName: own.watchword)
    }

    /// The server name that a dialling node sends: a hash of the CA's public key, which strangers never see. An
    /// eavesdropper learns it, but could disrupt the connection anyway.
    static func watchword(of authority: Certificate) -> String {
        hex(SHA256.hash(data: authority.publicKey.subjectPublicKeyInfoBytes).prefix(16))
    }

    func admits(_ word: String) -> Bool { files.value.watchwords.contains(word) }

    /// The names in the peer's certificate.
    static func names(of channel: any Channel) throws(CertificateError) -> [String] {
        guard let certificate = try? channel.pipeline.syncOperations.handler(type: TLSHandler.self).peerCertificate
        else { throw CertificateError("the other end shows no certificate") }
        return try LeafCertificate(der: certificate.der).names
    }
}
