internal import Foundation
package import Logging
internal import NIOConcurrencyHelpers
package import RoostAPI
package import RoostModel
package import RoostNode
package import RoostSystem

/// One node as a process: opens its data, listens, serves until SIGTERM or SIGINT, drains.
package enum NodeRunner {
    /// Returns after a drained stop.
    /// - Parameter join: `host:peer_port` of any node of the cluster that a blank node is to join.
    /// - Throws: one line and an exit code: 69 for a port in use, 73 for a data directory that cannot be used, 74 for
    ///   storage that failed while running, 65 for a database that the next start sets aside,
    ///   78 for a node that the configuration does not know.
    package static func run(
        config: ClusterConfig, node id: NodeID, join: String? = nil, web: WebSource, logger: Logger
    ) async throws(NodeRunError) {
        guard let own = config.node(id) else {
            throw NodeRunError(.configuration, "nodes: there is no node \(id) in this cluster.json")
        }
        ProcessSetup.apply()
        let (events, inbox) = AsyncStream.makeStream(of: RunEvent.self, bufferingPolicy: .bufferingOldest(16))
        let stopping = NIOLockedValueBox(false)
        let signals = SignalWatch {
            stopping.set(true)
            StopDeadline.start(drainMilliseconds: config.timing.drainMilliseconds, logger: logger)
            inbox.yield(.signal)
        }
        let hangups = SignalWatch([SIGHUP]) {
            logger.notice("SIGHUP is ignored: certificates are reloaded without it, and cluster.json needs a restart")
        }
        defer { withExtendedLifetime((signals, hangups)) {} }

        let started = try await NodeProcess.start(
            config: config, own: own, join: join, web: web, logger: logger,
            left: { inbox.yield(.left) },
            failed: { inbox.yield(.failed($0)) },
            isStopping: { stopping.value })
        guard let process = started else { return }
        let node = process.node
        // Not a child task: a node that never comes to serve must not keep the process from ending.
        Task {
            await node.untilReady()
            inbox.yield(.ready)
        }
        for await event in events {
            switch event {
            case .ready: process.announce()
            case .failed(let line):
                let isRemoved = await node.isRemoved
                var error = process.failure(line, isRemoved: isRemoved)
                error.startsAgain = !isRemoved && !stopping.value && process.isHealedByStarting
                throw error
            case .left:
                process.announceLeft()
                try await stop(process, events, inbox, hasLeft: true)
                logger.notice("stopped: this node has left the cluster, and its data directory can be deleted")
                return
            case .signal:
                try await stop(process, events, inbox)
                logger.notice("stopped")
                return
            }
        }
    }

    /// - Throws: what failed meanwhile.
    private static func stop(
        _ process: NodeProcess, _ events: AsyncStream<RunEvent>, _ inbox: AsyncStream<RunEvent>.Continuation,
        hasLeft: Bool = false
    ) async throws(NodeRunError) {
        let isRemoved = await process.stop()
        inbox.finish()
        for await event in events {
            if case .failed(let line) = event { throw process.failure(line, isRemoved: isRemoved && !hasLeft) }
        }
    }

    private enum RunEvent: Sendable {
        case ready
        case signal
        case left
        case failed(String)
    }
}
