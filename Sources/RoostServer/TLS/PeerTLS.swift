internal import Crypto
internal import Foundation
internal import Logging
internal import NIOCore
internal import NIOSSL
internal import X509

/// TLS between nodes: 1.3, with a certificate of the cluster's CA at both ends, whose name is the node's id.
final class PeerTLS: Sendable {
    private struct Contexts {
        var server: NIOSSLContext
        var client: NIOSSLContext
        var leaf: LeafCertificate
        var authority: LeafCertificate
        /// The watchword that this node sends, and those that it accepts.
        var watchword: String
        var watchwords: Set<String>
    }

    private let node: String
    private let files: ReloadedFiles<Contexts>

    init(_ paths: CertificateFiles) throws(CertificateError) {
        node = paths.name
        files = try ReloadedFiles([paths.authority, paths.certificate, paths.key]) { () throws(CertificateError) in
            try Self.load(paths)
        }
    }

    /// This node's, and the CA's.
    var leaf: LeafCertificate { files.value.leaf }
    var authority: LeafCertificate { files.value.authority }
    func look(_ logger: Logger) -> Bool { files.look(logger) }

    private static func load(_ paths: CertificateFiles) throws(CertificateError) -> Contexts {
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
        let identity = try TLSFiles.read(certificate: paths.certificate, key: paths.key)
        do {
            let roots = NIOSSLTrustRoots.certificates(
                try NIOSSLCertificate.fromPEMBytes(try PrivateFile.read(paths.authority)))
            var server = TLSConfiguration.makeServerConfigurationWithMTLS(
                certificateChain: identity.chain, privateKey: identity.key, trustRoots: roots)
            var client = TLSConfiguration.makeClientConfiguration()
            client.certificateChain = identity.chain
            client.privateKey = identity.key
            client.trustRoots = roots
            // The certificate is matched against the node id in the hello instead, because addresses can change.
            client.certificateVerification = .noHostnameVerification
            restrict(&server)
            restrict(&client)
            return Contexts(
                server: try NIOSSLContext(configuration: server), client: try NIOSSLContext(configuration: client),
                leaf: leaf, authority: LeafCertificate(authority), watchword: watchword(of: authority),
                watchwords: Set(authorities.map(watchword)))
        } catch {
            throw CertificateError("\(paths.certificate): \(error)")
        }
    }

    private static func restrict(_ configuration: inout TLSConfiguration) {
        configuration.minimumTLSVersion = .tlsv13
        configuration.applicationProtocols = ["roost-peer"]
        // A refusal frame has already given the reason, so do not wait for close_notify.
        configuration.shutdownTimeout = .milliseconds(100)
    }

    // MARK: Connections

    func accepting() -> NIOSSLServerHandler { NIOSSLServerHandler(context: files.value.server) }

    func dialling() throws -> NIOSSLClientHandler {
        let own = files.value
        return try NIOSSLClientHandler(context: own.client, serverHostname: own.watchword)
    }

    /// The server name that a dialling node sends: a hash of the CA's public key, which strangers never see. An
    /// eavesdropper learns it, but could disrupt the connection anyway.
    static func watchword(of authority: Certificate) -> String {
        hex(SHA256.hash(data: authority.publicKey.subjectPublicKeyInfoBytes).prefix(16))
    }

    func admits(_ word: String) -> Bool { files.value.watchwords.contains(word) }

    /// The names in the peer's certificate. Checks its dates again, because the TLS session may be a resumed one.
    static func names(of channel: any Channel, now: Date = Date()) throws(CertificateError) -> [String] {
        guard let handler = try? channel.pipeline.syncOperations.handler(type: NIOSSLHandler.self),
            let der = try? handler.peerCertificate?.toDERBytes()
        else { throw CertificateError("the other end shows no certificate") }
        let leaf = try LeafCertificate(der: der)
        if let trouble = leaf.trouble(at: now) { throw CertificateError("the other end's certificate is \(trouble)") }
        return leaf.names
    }
}

/// A certificate chain and its key.
enum TLSFiles {
    static func read(
        certificate: String, key: String
    ) throws(CertificateError) -> (chain: [NIOSSLCertificateSource], key: NIOSSLPrivateKeySource) {
        let chain = try PrivateFile.read(certificate)
        let secret = try PrivateFile.read(key)
        do {
            let certificates = try NIOSSLCertificate.fromPEMBytes(chain)
            return (
                certificates.map { .certificate($0) }, .privateKey(try NIOSSLPrivateKey(bytes: secret, format: .pem))
            )
        } catch {
            throw CertificateError("\(certificate) and \(key) can't be used: \(error)")
        }
    }
}
