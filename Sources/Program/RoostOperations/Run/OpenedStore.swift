internal import Foundation
internal import Logging
internal import RoostBackup
internal import RoostChat
internal import RoostCore
package import RoostNode
internal import RoostStorage
internal import RoostSystem

/// The node's open database, and its facts with the new epoch.
struct OpenedStore {
    let store: SQLiteStore
    var facts: NodeFacts

    /// Tries once a second while the disk has no space or is read-only. Nil if the node was stopped first.
    static func openWhenThereIsSpace(
        config: ClusterConfig, own: ClusterConfig.Node, logger: Logger,
        failed: @escaping @Sendable (String) -> Void, isStopping: @Sendable () -> Bool
    ) async throws(NodeRunError) -> OpenedStore? {
        let directory = own.dataDirectory
        let reminder = OpeningReminder(directory: directory, logger: logger)
        // Starting blank would found an empty cluster.
        guard !reminder.during({ DataDirectory.hasUnfinishedRestore(in: directory) }) else {
            throw NodeRunError(
                .configuration,
                "data_dir \(directory): roost restore has not finished; if it was interrupted, run it again")
        }
        var wasUsed = false
        var isToldFull = false
        var isToldGone = false
        while !isStopping() {
            // A disk may be unmounted for repair. Do not start a blank node in the empty mount point.
            let isUsed = reminder.during { DataDirectory.isUsed(directory) }
            if wasUsed && !isUsed {
                if !isToldGone {
                    logger.error(
                        """
                        data_dir \(directory): the database that was there is gone; this node starts when it is \
                        back. To start blank, restart the node
                        """)
                }
                isToldGone = true
            } else {
                let opened = try reminder.during { () throws(NodeRunError) in
                    try open(config: config, own: own, logger: logger, failed: failed) { reason in
                        if !isToldFull { logger.error("\(reason); this node starts when there is space") }
                        isToldFull = true
                    }
                }
                if let opened { return opened }
            }
            wasUsed = wasUsed || isUsed
            try? await Task.sleep(for: .seconds(1))
        }
        return nil
    }

    /// Opens the database and syncs a higher epoch before the node sends anything. A damaged database is set aside and
    /// the node starts blank. Nil if the disk is full.
    private static func open(
        config: ClusterConfig, own: ClusterConfig.Node, logger: Logger,
        failed: @escaping @Sendable (String) -> Void, isFull: (String) -> Void
    ) throws(NodeRunError) -> OpenedStore? {
        var options = SQLiteStore.Options()
        options.readers = config.durability.readerThreads + ThreadedStorage.ownReaders
        // One flipped bit must not set the only copy aside. Once the node runs, it goes by its replicas.
        options.verifiesPages = config.replication > 1
        let directory = own.dataDirectory
        do throws(StoreError) {
            let (store, setAside) = try SQLiteStore.openOrSetAside(directory: directory, options: options) { error in
                failed("data_dir \(directory): a lookup failed: \(error)")
            }
            if let setAside {
                logger.warning(
                    """
                    the database was damaged (\(setAside.reason)): its files are in \(setAside.directory) now, and \
                    this node starts blank and is filled from the other replicas
                    """)
            }
            if let format = store.migratedFrom {
                logger.notice("the database was migrated from format \(format); older versions can no longer open it")
            }
            // An unmaintained index would keep the words of deleted messages.
            if !config.searches { store.dropSearchIndex() }
            do throws(StoreError) {
                return OpenedStore(store: store, facts: try begin(store, directory))
            } catch {
                try? store.close()
                throw error
            }
        } catch .full(let reason) {
            isFull("data_dir \(directory): no space (\(reason))")
            return nil
        } catch {
            throw .opening(error, directory: directory)
        }
    }

    private static func begin(_ store: SQLiteStore, _ directory: String) throws(StoreError) -> NodeFacts {
        let seconds = UInt64(max(0, Date().timeIntervalSince1970))
        var facts: NodeFacts
        if let former = try store.loadFacts() {
            facts = former
            facts.epoch = max(former.epoch + 1, seconds)
        } else {
            var generator = SystemRandomNumberGenerator()
            facts = NodeFacts(
                store: StoreID(generator.next()), epoch: max(1, seconds),
                joinsOnly: DataDirectory.hasSetAside(directory))
        }
        try store.saveFacts(facts)
        return facts
    }
}

extension ClusterConfig.Node {
    /// A file of this node's database that the present user may not write.
    package var forbiddenFile: String? { DataDirectory.forbiddenFile(in: dataDirectory) }

    /// Says so if the facts in this node's directory are those of another node.
    func foreignData(_ facts: NodeFacts) -> String? {
        let founder: NodeID? = facts.founded?.members.first { $0.store == facts.store }?.node
        guard let owner = founder ?? DataDirectory.owner(of: facts.store, in: dataDirectory), owner != id else {
            return nil
        }
        return "data_dir \(dataDirectory) belongs to \(owner), not to \(id)"
    }
}
