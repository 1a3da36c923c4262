package import Logging
internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostChat
package import RoostNode

/// What a feature brings to the server. Each declares itself in its own folder.
package struct ServerFeature: Sendable {
    package var parts: [any FeaturePart.Type]
    /// Takes its keys from the root of `cluster.json`.
    var readKeys: @Sendable (ConfigSection, inout ClusterConfig) throws(ConfigError) -> Void
    /// Whether `roost import` makes this command for the feature, so that `/admin/data` must accept it.
    package var imports: @Sendable (Command) -> Bool
    /// Whether no user controls where a host name leads, so that a proxy may resolve it for an HTTPS call.
    var vouchesForHost: @Sendable (String) -> Bool

    package init(
        parts: [any FeaturePart.Type],
        readKeys: @escaping @Sendable (ConfigSection, inout ClusterConfig) throws(ConfigError) -> Void = { _, _ in },
        imports: @escaping @Sendable (Command) -> Bool = { _ in false },
        vouchesForHost: @escaping @Sendable (String) -> Bool = { _ in false }
    ) {
        self.parts = parts
        self.readKeys = readKeys
        self.imports = imports
        self.vouchesForHost = vouchesForHost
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
    package let node: any NodeService
    package let dataDirectory: String
    package let core: any EventLoop
    package let outbound: any OutboundHTTP
    package let certificates: NodeCertificates?
    package let monitor = LoopMonitor()
    package let log: RecentLog
    package let logger: Logger
    package let limits: CallLimits
    package let proxyWatch: ProxyWatch
    package let tokens: TokenAuthority
    package let gate: AccountGate
    package let accounts: Accounts
    package let audit: AccountAudit
    package let authenticator: Authenticator
    private let sharedValues: NIOLockedValueBox<[ObjectIdentifier: any Sendable]> = NIOLockedValueBox([:])

    package init(
        node: any NodeService, dataDirectory: String, core: any EventLoop,
        outbound: any OutboundHTTP, certificates: NodeCertificates?, log: RecentLog, logger: Logger
    ) {
        self.node = node
        self.dataDirectory = dataDirectory
        self.core = core
        self.outbound = outbound
        self.certificates = certificates
        self.log = log
        self.logger = logger
        limits = CallLimits(node: node)
        proxyWatch = ProxyWatch(node: node, logger: logger)
        tokens = TokenAuthority(node: node)
        gate = AccountGate(node: node)
        let security = node.configuration.security
        let passwords = PasswordHasher(
            logN: security.scryptLogN, threads: security.scryptThreads, maxQueued: security.maxQueuedPasswordChecks)
        audit = AccountAudit(node: node, logger: logger)
        accounts = Accounts(node: node, passwords: passwords, limits: limits, audit: audit)
        authenticator = Authenticator(node: node, tokens: tokens, accounts: gate, outbound: outbound, logger: logger)
    }

    /// Returns the node's one value of a type, which lets a feature's module add a service of its own.
    /// - Parameter make: creates the value at the first call. It must not call this method.
    package func shared<Value: Sendable>(_ make: () -> Value) -> Value {
        sharedValues.withLockedValue { values in
            let key = ObjectIdentifier(Value.self)
            let value = values[key] as? Value ?? make()
            values[key] = value
            return value
        }
    }
}
