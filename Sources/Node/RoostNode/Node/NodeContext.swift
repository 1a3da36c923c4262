package import Logging
package import RoostChat
package import RoostCore
package import RoostStorageAPI
import Synchronization

/// What a node is given from outside, shared by its actors. Everything that is not deterministic comes through here.
package final class NodeContext: Sendable {
    package let configuration: ClusterConfig
    package let id: NodeID
    package let clock: any NodeClock
    package let transport: any Transport
    package let storage: any Storage
    /// See `ClusterConfig.judgingTime`. Every send asks for it.
    let judgingTime: UInt64?
    let signIns: SignInPolicy
    package let logger: Logger
    /// Username -> user id; nil if it can't be a username. (Folding needs Unicode tables that pure modules lack.)
    package let userID: @Sendable (String) -> UserID?
    let zoneOffset: ZoneOffset
    /// Bytes that nobody can guess, for keys.
    package let secretBytes: @Sendable (Int) -> [UInt8]
    /// All actors of the node live on this executor and enter one another synchronously.
    package let executor: any SerialExecutor
    /// Ends the process unless it is called on that executor.
    let checkIsOnCore: @Sendable () -> Void
    package let counters = NodeCounters()
    /// The most message ids that the Bloom filters of all partitions hold together. Other ids are looked up on disk.
    let filterBudget = MessageFilter.Budget(ids: 8_000_000)
    /// Microseconds to subtract from the wall clock. 0 unless the peers' clocks show that it is wrong.
    let clockCorrection = Atomic<Int64>(0)
    /// Readable from any thread. Its correction lags `ClusterClock.time` by up to a second.
    package var clusterTime: Int64 { clock.wall() - clockCorrection.load(ordering: .relaxed) }

    package init(
        configuration: ClusterConfig, id: NodeID, clock: any NodeClock, transport: any Transport,
        storage: any Storage, logger: Logger,
        userID: @escaping @Sendable (String) -> UserID?,
        secretBytes: @escaping @Sendable (Int) -> [UInt8], executor: any SerialExecutor,
        checkIsOnCore: @escaping @Sendable () -> Void,
        zoneOffset: @escaping ZoneOffset = { _, _ in 0 }
    ) {
        self.zoneOffset = zoneOffset
        self.configuration = configuration
        self.id = id
        self.clock = clock
        self.transport = transport
        self.storage = storage
        judgingTime = configuration.features.judgingTime
        signIns = SignInPolicy(
            issuersWithLogin: configuration.auth.issuers.filter { $0.login != nil }.map(\.name),
            allowsPasswords: configuration.auth.allowsPasswords)
        self.logger = logger
        self.userID = userID
        self.secretBytes = secretBytes
        self.executor = executor
        self.checkIsOnCore = checkIsOnCore
    }

    var partitionCount: Int { configuration.partitions }
    var allPartitions: [PartitionID] { (0..<partitionCount).map { PartitionID(UInt16($0)) } }
    func partition<Kind>(of key: Identifier<Kind>) -> PartitionID { PartitionID(of: key.uuid, count: partitionCount) }

}
