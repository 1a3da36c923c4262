internal import Foundation
package import Logging
internal import NIOConcurrencyHelpers
package import NIOCore
internal import NIOPosix
package import RoostCertificates
internal import RoostHTTPServer
internal import RoostModel
package import RoostNode
package import RoostPeers

/// A node's certificates: loaded at startup, reloaded when their files change, and renewed if the CA is local.
package final class NodeCertificates: Sendable {
    private static let warningInterval: TimeInterval = 86_400

    /// Nil if links are in plain text.
    package let peer: PeerTLS?
    /// Nil if the port speaks plain HTTP; the same for the admin port.
    let client: ListenerTLS?
    let admin: ListenerTLS?
    private let authority: LocalAuthority?
    private let files: CertificateFiles
    private let others: [CertificateFiles]
    private let cluster: String
    private let interval: TimeAmount
    private let logger: Logger
    private let state = NIOLockedValueBox(State())

    private struct State {
        var task: RepeatedTask?
        /// When each warning was last logged.
        var warned: [String: Date] = [:]
    }

    /// A certificate that is in use.
    package struct InUse: Sendable, Equatable {
        /// `peer`, `peer_ca`, `client` or `admin`.
        package var kind: String
        package var leaf: LeafCertificate
        package var file: String
    }

    /// - Throws: a line that says what is missing, and which command makes it.
    package init(config: ClusterConfig, own: ClusterConfig.Node, logger: Logger) throws(CertificateError) {
        let security = config.security
        self.logger = logger
        cluster = config.cluster
        interval = .seconds(Int64(security.certificateCheckSeconds))
        files = CertificateFiles(directory: own.certificates(security), name: own.id.name)
        others = config.nodes.filter { $0.id != own.id }.map {
            CertificateFiles(directory: $0.certificates(security), name: $0.id.name)
        }
        authority = security.localAuthority.map { LocalAuthority(directory: $0) }
        client = try Self.listener("client", security.clientCertificate, security.clientKey)
        admin = try Self.listener("admin", security.adminCertificate, security.adminKey)
        guard security.peerTLS else {
            peer = nil
            logger.warning(
                "security.peer_tls is \"off\": others on the network can read and change what nodes send each other")
            return
        }
        if let authority, try authority.provide(files, cluster: cluster, others: others) {
            logger.info("this node has a new certificate", metadata: ["file": "\(files.certificate)"])
        }
        if access(files.certificate, F_OK) != 0, errno == EACCES {
            throw CertificateError("\(files.directory) can't be read: make the node's user its owner (chown -R)")
        }
        if let owner = Self.otherOwner(than: own, in: config) {
            throw CertificateError(
                "this node is started as \(own.id), but the certificate here is \(owner)'s: set ROOST_NODE=\(owner) in "
                    + "roost.env, or use --id \(owner). If this machine really is \(own.id), it was given the wrong "
                    + "files, and needs \(files.certificate)")
        }
        guard files.isThere else {
            throw CertificateError(
                "\(files.certificate) is missing: create it on the machine with the cluster's CA, with \"roost certs issue --id "
                    + "\(files.name)\", and copy it here; or set security.peer_tls to \"off\"")
        }
        peer = try PeerTLS(files)
        // No reason not to start: files can be replaced, and clocks set, while it runs.
        for item in inUse { judge(item, Date()) }
    }

    /// The node that this machine was prepared for, if that is not `own`: the only one whose certificate is here.
    package static func otherOwner(than own: ClusterConfig.Node, in config: ClusterConfig) -> String? {
        guard config.security.peerTLS, config.security.localAuthority == nil else { return nil }
        let present = config.nodes.map {
            CertificateFiles(directory: $0.certificates(config.security), name: $0.id.name)
        }
        .filter(\.isThere).map(\.name)
        return present.count == 1 && present != [own.id.name] ? present.first : nil
    }

    private static func listener(
        _ kind: String, _ certificate: String?, _ key: String?
    ) throws(CertificateError) -> ListenerTLS? {
        guard let certificate, let key else { return nil }
        do throws(CertificateError) {
            return try ListenerTLS(certificate: certificate, key: key)
        } catch {
            throw CertificateError("security.\(kind)_certificate: \(error)")
        }
    }

    package var inUse: [InUse] {
        var all: [InUse] = []
        if let peer {
            all.append(InUse(kind: "peer", leaf: peer.leaf, file: files.certificate))
            all.append(InUse(kind: "peer_ca", leaf: peer.authority, file: files.authority))
        }
        if let client { all.append(InUse(kind: "client", leaf: client.leaf, file: client.certificate)) }
        if let admin { all.append(InUse(kind: "admin", leaf: admin.leaf, file: admin.certificate)) }
        return all
    }

    // MARK: Looking

    /// Checks the files periodically until `stop`.
    package func start(on loop: any EventLoop) {
        guard !inUse.isEmpty else { return }
        look()
        let task = loop.scheduleRepeatedAsyncTask(initialDelay: interval, delay: interval) { _ in
            // Not on the loop: files are read.
            NIOThreadPool.singleton.runIfActive(eventLoop: loop) { self.look() }
        }
        state.withLockedValue { $0.task = task }
    }

    package func stop() { state.withLockedValue { $0.task }?.cancel() }

    /// Renews, reloads and checks the certificates. Blocks on file I/O.
    func look(now: Date = Date()) {
        if peer != nil, let authority {
            do {
                _ = try authority.provide(files, cluster: cluster, others: others, now: now)
            } catch {
                say(.warning, "renewal", "this node's certificate can't be renewed: \(error)", now)
            }
        }
        if let peer, peer.look(logger) { tell("peer", files.certificate, peer.leaf) }
        if let client, client.look(logger) { tell("client", client.certificate, client.leaf) }
        if let admin, admin.look(logger) { tell("admin", admin.certificate, admin.leaf) }
        for item in inUse { judge(item, now) }
    }

    private func judge(_ item: InUse, _ now: Date) {
        let isOfPeers = item.kind.hasPrefix("peer")
        let remedy =
            isOfPeers
            ? "run \"roost certs renew --id \(files.name)\" where the cluster's CA is, and copy the files here"
            : "renew it"
        if let trouble = item.leaf.trouble(at: now) {
            let effect = isOfPeers ? "this node makes no new links" : "clients refuse it"
            say(
                .error, item.kind + " dates",
                "\(item.file) is \(trouble): \(effect). If the clock is right, \(remedy)", now)
        } else if item.leaf.expires < now + Double(LocalAuthority.renewalDays) * 86_400 {
            say(
                .warning, item.kind, "\(item.file) expires at \(item.leaf.expires.formatted(.iso8601)): \(remedy)", now)
        }
    }

    private func tell(_ kind: String, _ file: String, _ leaf: LeafCertificate) {
        logger.notice(
            "a new certificate is used for new connections",
            metadata: ["kind": "\(kind)", "file": "\(file)", "expires": "\(leaf.expires.formatted(.iso8601))"])
    }

    /// Logs each subject at most once a day, even if the clock jumps.
    private func say(_ level: Logger.Level, _ subject: String, _ text: String, _ now: Date) {
        let isDue = state.withLockedValue { state in
            if let last = state.warned[subject], abs(now.timeIntervalSince(last)) < Self.warningInterval {
                return false
            }
            state.warned[subject] = now
            return true
        }
        if isDue { logger.log(level: level, "\(text)") }
    }
}
