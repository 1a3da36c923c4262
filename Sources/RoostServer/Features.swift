package import Logging
package import NIOCore
package import RoostChat
package import RoostNode

/// What a feature brings to the server. Each declares itself in its own folder.
package struct ServerFeature: Sendable {
    /// The features that serve clients. `RoostOperations` adds the parts that only operators call.
    package static let all: [ServerFeature] = [
        .keys, .accounts, .devices, .presence, .conversations, .messages, .reactions, .search, .reports,
        .access, .qrCodes, .webhooks, .files, .push, .threads, .polls, .previews, .voiceCalls, .links, .incomingHooks,
        .agents, .emoji,
    ]

    var parts: [any FeaturePart.Type]
    /// Takes its keys from the root of `cluster.json`.
    var readKeys: @Sendable (ConfigSection, inout ClusterConfig) throws(ConfigError) -> Void = { _, _ in }
    /// Whether `roost import` makes this command for the feature, so that `/admin/data` must accept it.
    package var imports: @Sendable (Command) -> Bool = { _ in false }
    /// Whether no user controls where a host name leads, so that a proxy may resolve it for an HTTPS call.
    var vouchesForHost: @Sendable (String) -> Bool = { _ in false }

    /// Makes the parts of all features, and the further ones given. None is started yet.
    package static func parts(
        with services: Services, and further: [any FeaturePart.Type]
    ) throws(NodeRunError) -> [any FeaturePart] {
        try (further + all.flatMap(\.parts)).map { part throws(NodeRunError) in try part.init(services: services) }
    }
}

/// Routes of a feature, for any of the three APIs, or something that runs as long as the process.
package protocol FeaturePart: Sendable {
    var services: Services { get }
    init(services: Services) throws(NodeRunError)
    func add(to table: RouteTable)
    /// Before the client port opens and the node starts.
    func start(at node: Node) async
    /// Before the node drains.
    func finish(at node: Node) async
    /// After the client port has closed, while the node still runs.
    func stop()
}

extension FeaturePart {
    package var node: any NodeService { services.node }
    package func add(to table: RouteTable) {}
    package func start(at node: Node) async {}
    package func finish(at node: Node) async {}
    package func stop() {}
}

/// What all features of a node share.
package final class Services: Sendable {
    let node: any NodeService
    package let dataDirectory: String
    package let core: any EventLoop
    let outbound: any OutboundHTTP
    package let certificates: NodeCertificates?
    package let monitor = LoopMonitor()
    package let log: RecentLog
    let logger: Logger
    let limits: CallLimits
    let tokens: TokenAuthority
    let gate: AccountGate
    package let accounts: Accounts
    let authenticator: Authenticator
    let uploader: Uploader

    package init(
        node: any NodeService, dataDirectory: String, core: any EventLoop,
        outbound: any OutboundHTTP, certificates: NodeCertificates?, log: RecentLog, logger: Logger
    ) {
        (self.node, self.dataDirectory, self.core, self.outbound) = (node, dataDirectory, core, outbound)
        (self.certificates, self.log, self.logger) = (certificates, log, logger)
        limits = CallLimits(node: node)
        tokens = TokenAuthority(node: node)
        gate = AccountGate(node: node)
        uploader = Uploader(node: node)
        let security = node.configuration.security
        let passwords = PasswordHasher(
            logN: security.scryptLogN, threads: security.scryptThreads, maxQueued: security.maxQueuedPasswordChecks)
        accounts = Accounts(node: node, passwords: passwords, limits: limits)
        authenticator = Authenticator(node: node, tokens: tokens, accounts: gate, outbound: outbound, logger: logger)
    }
}
