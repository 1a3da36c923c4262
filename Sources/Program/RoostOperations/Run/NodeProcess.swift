internal import Foundation
internal import Logging
internal import NIOCore
internal import NIOPosix
internal import RoostAPI
internal import RoostCertificates
internal import RoostConfig
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostPeers
internal import RoostStorage
internal import RoostSystem

/// A node with everything around it: event loop, storage, links, listeners.
struct NodeProcess: Sendable {
    let node: Node
    private let own: ClusterConfig.Node
    private let config: ClusterConfig
    private let storage: ThreadedStorage
    private let transport: NIOTransport
    private let services: Services
    private let parts: [any FeaturePart]
    private let admin: HTTPListener
    private let client: HTTPListener

    /// Waits while the disk has no space to begin with.
    /// - Parameters:
    ///   - left: called once when the node has left its cluster.
    ///   - failed: called with one line when the node cannot continue.
    ///   - isStopping: asked while it waits.
    /// - Returns: nil if it was stopped first.
    static func start(
        config: ClusterConfig, own: ClusterConfig.Node, join seed: String?, web: WebSource,
        logger: Logger,
        left: @escaping @Sendable () -> Void, failed: @escaping @Sendable (String) -> Void,
        isStopping: @Sendable () -> Bool
    ) async throws(NodeRunError) -> NodeProcess? {
        try OutboundClient.checkEnvironment(logger: logger)
        guard
            var opened = try await OpenedStore.openWhenThereIsSpace(
                config: config, own: own, logger: logger, failed: failed, isStopping: isStopping)
        else { return nil }
        let secret = try ClusterSecret.load(config.security.clusterSecretFile)
        let certificates: NodeCertificates
        do {
            certificates = try NodeCertificates(config: config, own: own, logger: logger)
        } catch {
            throw NodeRunError(.configuration, error.description)
        }
        var config = config
        if let seed {
            guard
                let facts = try await Joining.run(
                    opened, config: config, own: own, seed: seed, secret: secret, tls: certificates.peer,
                    logger: logger, isStopping: isStopping)
            else { return nil }
            opened.facts = facts
        }
        if let record = opened.facts.founded {
            try check(opened, of: own, record, config)
            config = Joining.adapt(config, to: record, node: own.id)
        } else if config.nodes.count == 1, config.cluster.isEmpty {
            throw NodeRunError(
                .configuration, "--join is needed: \(own.id) is not in cluster.json, and its data directory is blank")
        }
        DataDirectory.setOwner(own.id, of: opened.facts.store, in: own.dataDirectory)
        return try await start(
            opened, config: config, own: own, secret: secret, certificates: certificates, web: web, logger: logger,
            left: left, failed: failed)
    }

    /// Refuses the data of another node or cluster, or a changed partition count. Each would hang the cluster.
    private static func check(
        _ opened: OpenedStore, of own: ClusterConfig.Node, _ record: FoundingRecord, _ config: ClusterConfig
    ) throws(NodeRunError) {
        func refuse(_ reason: String) throws(NodeRunError) {
            try? opened.store.close()
            throw NodeRunError(.configuration, reason)
        }
        if let reason = own.foreignData(opened.facts) { try refuse(reason) }
        let isFounder = record.members.contains { $0.node == own.id }
        if isFounder, !config.cluster.isEmpty, record.cluster != config.cluster {
            try refuse("data_dir \(own.dataDirectory) belongs to cluster \(record.cluster), not to \(config.cluster)")
        }
        if isFounder, Int(record.partitions) != config.partitions {
            try refuse(
                "partitions: cluster.json says \(config.partitions), the cluster was founded with "
                    + "\(record.partitions): put that number back")
        }
    }

    private static func start(
        _ opened: OpenedStore, config: ClusterConfig, own: ClusterConfig.Node, secret: ClusterSecret?,
        certificates: NodeCertificates, web: WebSource, logger: Logger,
        left: @escaping @Sendable () -> Void,
        failed: @escaping @Sendable (String) -> Void
    ) async throws(NodeRunError) -> NodeProcess {
        let recentLog = RecentLog()
        let logger = recentLog.attached(to: logger)
        logger.info(
            "starting \(own.id) of cluster \(config.cluster)",
            metadata: [
                "data_dir": "\(own.dataDirectory)", "epoch": "\(opened.facts.epoch)", "pid": "\(getpid())",
                "store": "\(opened.facts.store)",
            ])
        for warning in config.warnings { logger.warning("\(warning)") }
        // Runs until the process exits: transfers and long polls may still return to it after `stop`.
        let loop = MultiThreadedEventLoopGroup(numberOfThreads: 1).next()
        loop.execute(Scheduling.preferShortTurns)
        var options = ThreadedStorage.Options()
        options.readers = config.durability.readerThreads
        options.gatherMicroseconds = config.durability.gatherMicroseconds
        let storage = ThreadedStorage(store: opened.store, options: options) { body in loop.execute(body) }

        var seeds = SystemRandomNumberGenerator()
        let transportSeed = seeds.next()
        let limits = PeerLimits(config.limits)
        let made = try? await loop.submit {
            NIOTransport(
                loop: loop, limits: limits, secret: secret, tls: certificates.peer, seed: transportSeed, logger: logger)
        }.get()
        guard let transport = made else {
            throw NodeRunError(.software, "the event loop did not start")
        }
        let context = NodeContext(
            configuration: config, id: own.id, clock: NIOClock(loop: loop), transport: transport, storage: storage,
            logger: logger, userID: UsernameRules.userID(of:), secretBytes: randomBytes, executor: loop.executor,
            checkIsOnCore: CoreThread.check(of: loop),
            zoneOffset: QuietSettings.offset)
        let node = Node(
            context: context, facts: opened.facts, seed: seeds.next(), onLeft: left, onFailure: failed)

        do {
            _ = try await transport.start(host: own.boundHost, port: own.peerPort, events: node)
        } catch {
            throw .binding(own.boundHost, own.peerPort, key: "peer_port", error)
        }
        let services = Services(
            node: node, features: ServerFeature.all, dataDirectory: own.dataDirectory, core: loop,
            outbound: OutboundClient(features: ServerFeature.all), certificates: certificates, log: recentLog,
            logger: logger)
        services.monitor.start(on: loop)
        certificates.start(on: loop)
        let parts = try ServerFeature.parts(with: services)
        let routes = RouteTable(parts).routes
        let admin = try await listen(
            on: .admin(own, config, certificates), key: "admin_port", loop,
            AdminAPI(routes, services, web: web, ownToken: adminToken(of: own, logger: logger)))
        for part in parts { await part.start(at: node) }
        let client = try await listen(
            on: .client(own, config, certificates, logger), key: "client_port", loop,
            ClientAPI(routes, services, web: web))
        if client.isOnLoopback, !ConfigFile.isLoopback(own.boundHost) {
            logger.warning(
                "\(own.boundHost) is a loopback address here, which no other machine reaches: set listen_host to 0.0.0.0"
            )
        }
        await node.start()
        LookupWatchdog(
            currentLookup: { opened.store.currentLookup }, ports: [own.clientPort, own.adminPort], logger: logger
        ).start()
        return NodeProcess(
            node: node, own: own, config: config, storage: storage, transport: transport, services: services,
            parts: parts, admin: admin, client: client)
    }

    /// Returns nil if the token cannot be written, as on a disk that has just filled up. The node still serves its users.
    private static func adminToken(of own: ClusterConfig.Node, logger: Logger) -> String? {
        let file = AdminTokenFile(in: own.dataDirectory)
        do throws(POSIXError) {
            return try file.readOrCreate()
        } catch {
            let reason = String(cString: strerror(error.code.rawValue))
            logger.error(
                "\(file.path) cannot be written (\(reason)), and commands need it: restart the node when it can")
            return nil
        }
    }

    private static func listen(
        on port: HTTPPort, key: String, _ loop: any EventLoop, _ service: any HTTPService
    ) async throws(NodeRunError) -> HTTPListener {
        do { return try await HTTPListener(port, on: loop, service: service) } catch {
            throw .binding(port.host, port.number, key: key, error)
        }
    }

    /// The one line for programs that wait for the node.
    func announce() {
        let line = "ready \(own.id) client=\(own.directURL(config.security)) admin=\(own.adminURL(config.security))\n"
        Outlet.output.write(Array(line.utf8))
    }

    /// The line that tells such programs that the node has left the cluster.
    func announceLeft() { Outlet.output.write(Array("left \(own.id)\n".utf8)) }

    /// The error and exit code for a node that cannot continue.
    func failure(_ line: String, isRemoved: Bool) -> NodeRunError {
        if isRemoved { return NodeRunError(.configuration, line) }
        let isDamage = DataDirectory.condemned(own.dataDirectory) != nil
        return NodeRunError(isDamage ? .damaged : .inputOutput, line)
    }

    /// Whether a restart resolves the failure, by setting the database aside or waiting for the disk.
    var isHealedByStarting: Bool {
        DataDirectory.condemned(own.dataDirectory) != nil || DataDirectory.hasGivenUp(own.dataDirectory)
    }

    /// Drains, then shuts down in dependency order. Returns whether the node was removed in the meantime.
    func stop() async -> Bool {
        for part in parts { await part.finish(at: node) }
        await node.drain()
        await client.stop()
        for part in parts { part.stop() }
        await node.stop()
        let isRemoved = await node.isRemoved
        await transport.stop()
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            storage.shutdown { continuation.resume() }
        }
        await admin.stop()
        services.monitor.stop()
        services.certificates?.stop()
        await services.accounts.passwords.stop()
        return isRemoved
    }
}
