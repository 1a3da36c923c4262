package import Logging
internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostChat
package import RoostConfig
package import RoostNode
package import RoostSystem

/// Describes what one feature adds to the server. Each feature declares its `ServerFeature` in its own folder.
package struct ServerFeature: Sendable {
    package var parts: [any FeaturePart.Type]
    /// Reads the feature's settings from the top level of `cluster.json`.
    package var readKeys: ConfigFile.FeatureKeys
    /// Returns whether `roost import` creates the given command for this feature, so that the route `/admin/data` must
    /// accept it.
    package var imports: @Sendable (Command) -> Bool
    /// Returns whether the feature trusts a host name, because no user controls which IP address it resolves to. For
    /// HTTPS requests to such a host, an outbound proxy may resolve the name instead of the node.
    var vouchesForHost: @Sendable (String) -> Bool

    package init(
        parts: [any FeaturePart.Type],
        readKeys: @escaping ConfigFile.FeatureKeys = { _, _ in },
        imports: @escaping @Sendable (Command) -> Bool = { _ in false },
        vouchesForHost: @escaping @Sendable (String) -> Bool = { _ in false }
    ) {
        self.parts = parts
        self.readKeys = readKeys
        self.imports = imports
        self.vouchesForHost = vouchesForHost
    }
}

/// A part of a feature: a set of routes for users, back ends or operators, or background work that runs as long as the
/// process.
package protocol FeaturePart: Sendable {
    var services: Services { get }
    init(services: Services) throws(NodeRunError)
    func add(to table: RouteTable)
    /// Runs before the client port opens and the node starts.
    func start(at node: Node) async
    /// Runs at shutdown, before the node drains (hands its sessions and leaderships to other nodes).
    func finish(at node: Node) async
    /// Runs at shutdown after the client port has closed, while the node is still running.
    func stop()
}

extension FeaturePart {
    package var node: any NodeService { services.node }
    package func add(to table: RouteTable) {}
    package func start(at node: Node) async {}
    package func finish(at node: Node) async {}
    package func stop() {}
}

/// The services that all features of a node share.
package final class Services: Sendable {
    package let node: any NodeService
    package let features: [ServerFeature]
    package let dataDirectory: String
    package let core: any EventLoop
    package let outbound: any OutboundHTTP
    package let certificates: NodeCertificates?
    package let monitor = LoopMonitor()
    package let log: RecentLog
    package let logger: Logger
    package let limits: CallLimits
    let threads = RequestThreads()
    package let proxyWatch: ProxyWatch
    package let tokens: TokenAuthority
    package let gate: AccountGate
    package let accounts: Accounts
    package let audit: AccountAudit
    package let authenticator: Authenticator
    private let sharedValues: NIOLockedValueBox<[ObjectIdentifier: any Sendable]> = NIOLockedValueBox([:])

    package init(
        node: any NodeService, features: [ServerFeature], dataDirectory: String, core: any EventLoop,
        outbound: any OutboundHTTP, certificates: NodeCertificates?, log: RecentLog, logger: Logger
    ) {
        self.node = node
        self.features = features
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

    /// Returns the node's single instance of a type. A feature's module uses this method to add a service of its own.
    /// - Parameter make: creates the instance when it is first needed. It must not call this method.
    package func shared<Value: Sendable>(_ make: () -> Value) -> Value {
        sharedValues.withLockedValue { values in
            let key = ObjectIdentifier(Value.self)
            let value = values[key] as? Value ?? make()
            values[key] = value
            return value
        }
    }
}
