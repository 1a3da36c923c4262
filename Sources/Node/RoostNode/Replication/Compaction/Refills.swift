import Logging
import NIOCore
internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Fills this node's replicas that lack state, each with a snapshot from another replica (its *source*). For each
/// partition, a `Refill` decides the steps, and this class carries them out.
final class Refills: NodePart {
    /// The most snapshots that this node fetches at once. A source keeps only a few open.
    private static let atOnce = 2

    let life: NodeLife
    private let links: Links
    private let leaders: LeaderCalls
    private let replicas: Replicas
    private let writer: Writer
    private var refills: [PartitionID: Refill] = [:]
    /// The id of each refill's last call to its source. The call may have ended already.
    private var calls: [PartitionID: UInt64] = [:]
    private var quietUntil: UInt64 = 0

    init(_ life: NodeLife, _ links: Links, _ leaders: LeaderCalls, _ replicas: Replicas, _ writer: Writer) {
        self.life = life
        self.links = links
        self.leaders = leaders
        self.replicas = replicas
        self.writer = writer
    }

    static func of(_ node: isolated Node) -> Refills { node.keeper.refills }

    /// The partitions that are being filled, in ascending order.
    var partitions: [PartitionID] { refills.keys.sorted() }
    var installations: [Installation] { partitions.compactMap { refills[$0]?.installation } }

    func start(_ id: PartitionID, resuming installation: Installation?) {
        var installation = installation
        if let begun = installation, begun.pieces > 0 {
            if configuration.planted.contains(.pieceSkipped) { installation?.pieces += 1 }
            if configuration.planted.contains(.halfSnapshotServed) { installation?.pieces = begun.header.pieces }
            context.logger.info(
                "partition \(id): resuming a snapshot at piece \(begun.pieces) of \(begun.header.pieces)")
        }
        refills[id] = Refill(resuming: installation, now: now)
        advance(id)
    }

    func end(_ id: PartitionID) {
        refills[id] = nil
        calls[id] = nil
    }

    /// Starts the next step of each refill that is ready for one. Called every 100 ms, and when a refill has ended.
    func advance() {
        for id in partitions {
            // Give up a call to a source that is unreachable. It would wait until it times out, and no other source
            // would be asked meanwhile.
            if let source = refills[id]?.source, !links.isReachable(source), let call = calls.removeValue(forKey: id) {
                leaders.giveUp([call])
            }
            advance(id)
        }
    }

    private func advance(_ id: PartitionID) {
        guard let partition = replicas[id], !writer.isFull else { return }
        let (nodes, isLed, log) = partition.onCore {
            let base = $0.raft.baseIndex
            return ($0.memberNodes, $0.raft.leader != nil, base...max(base, $0.raft.syncedCommitIndex))
        }
        let members = Set(nodes).subtracting([me]).sorted().map { ($0, links.isUp($0)) }
        let mayOpen = refills.count { $0.key != id && $0.value.isActive(at: now) } < Self.atOnce
        switch refills[id]?.next(members: members, log: log, isLed: isLed, mayOpen: mayOpen, now: now) {
        case nil: break
        case .open(let node, let index): open(partition, at: node, from: index)
        case .begin(let header): begin(header, in: partition)
        case .fetch(let number, let header, let node):
            fetch(SnapshotPieceRead(number, of: header), from: node, partition)
        case .finish(let header): finish(header, in: partition)
        }
    }

    /// Reports the end of a step, unless the replica has been stopped meanwhile.
    private func ended(_ partition: Partition, _ report: (inout Refill, _ now: UInt64) -> Void) {
        guard replicas[partition.id] === partition, var refill = refills[partition.id] else { return }
        report(&refill, now)
        refills[partition.id] = refill
        advance(partition.id)
    }

    private func write(_ write: PartitionWrite, of partition: Partition, then: @escaping @Sendable (Refills) -> Void) {
        if replicas[partition.id] === partition { writer.write(write, .now, completion: callback(then)) }
    }

    // MARK: The steps

    private func open(_ partition: Partition, at node: NodeID, from index: UInt64) {
        let done = callback { (me, result: Result<SnapshotHeader?, Rejection>) in
            if case .failure(.limitExceeded) = result { me.noteRefusal(of: partition.id, by: node) }
            guard let header = try? result.get(), header.partition == partition.id, header.base.index >= index else {
                return me.ended(partition) { $0.failed(now: $1) }
            }
            me.ended(partition) { $0.opened(header, now: $1) }
        }
        calls[partition.id] = leaders.ask(OpenSnapshotRead(from: index), of: partition.id, at: node, done)
    }

    /// Logs that a source has refused to make a snapshot, at most once a minute.
    private func noteRefusal(of id: PartitionID, by node: NodeID) {
        guard now >= quietUntil else { return }
        quietUntil = now + 60_000_000_000
        context.logger.notice(
            "\(node) has given no snapshot of partition \(id) yet; if that lasts, check that it has room for a copy")
    }

    private func begin(_ header: SnapshotHeader, in partition: Partition) {
        // The snapshot's last entry must match the local log. It can differ only if the source's history has diverged
        // from this replica's.
        guard partition.onCore({ $0.raft.term(at: header.base.index) }) == header.base.term else {
            return ended(partition) { $0.failed(now: $1) }
        }
        partition.onCore { _ = $0.raft.compact(through: header.base.index) }
        write(PartitionWrite(partition: partition.id, install: .begin(header)), of: partition) {
            $0.sweep(for: header, in: partition)
        }
    }

    /// Deletes the replica's old rows in small steps, before the snapshot is installed. Whatever is left is deleted
    /// together with the first piece.
    private func sweep(for header: SnapshotHeader, in partition: Partition) {
        let id = partition.id
        readStorage(doing: "emptying partition \(id)") { store throws(StoreError) in
            try store.needsSweep(id)
        } then: { me, isNeeded in
            guard isNeeded else { return me.ended(partition) { $0.begun(header, now: $1) } }
            // A snapshot's header lacks the terms of earlier entries, so store the terms that this replica remembers
            // with the log's new base.
            let base = header.base.remembering(partition.onCore { $0.raft.base.terms })
            me.write(PartitionWrite(partition: id, base: base), of: partition) {
                $0.sweep(for: header, in: partition)
            }
        } failed: { me, _ in
            me.ended(partition) { $0.begun(header, now: $1) }
        }
    }

    private func fetch(_ read: SnapshotPieceRead, from node: NodeID, _ partition: Partition) {
        let done = callback { (me, result: Result<ByteBuffer?, Rejection>) in
            switch result {
            case .success(let bytes?): me.check(bytes, of: read, from: node, partition)
            case .success(nil): me.ended(partition) { $0.closed(now: $1) }
            case .failure: me.ended(partition) { $0.failed(now: $1) }
            }
        }
        calls[partition.id] = leaders.ask(read, of: partition.id, at: node, done)
    }

    /// Decodes and installs a piece. The decoding runs on a reader thread, because a piece has thousands of rows.
    private func check(_ bytes: ByteBuffer, of read: SnapshotPieceRead, from node: NodeID, _ partition: Partition) {
        let id = partition.id
        readStorage(doing: "checking a snapshot of partition \(id)") { _ in
            try? SnapshotPiece.decoded(bytes)
        } then: { (me, piece: SnapshotPiece?) in
            guard let piece else {
                me.context.logger.warning("\(node): piece \(read.number) of its snapshot of partition \(id) is damaged")
                me.close(read.snapshot, at: node)
                return me.ended(partition) { $0.closed(now: $1) }
            }
            me.write(PartitionWrite(partition: id, install: .piece(read.number, piece)), of: partition) {
                $0.installed(bytes: bytes.readableBytes, in: partition)
            }
        } failed: { me, _ in
            me.ended(partition) { $0.failed(now: $1) }
        }
    }

    private func installed(bytes: Int, in partition: Partition) {
        context.counters.snapshotBytes.increment(by: UInt64(bytes))
        let id = partition.id
        let wait = replicas.paceCatchUp(bytes: bytes)
        ended(partition) { $0.installed(wait: wait, now: $1) }
        if wait > 0 { schedule(after: wait) { $0.advance(id) } }
    }

    private func finish(_ header: SnapshotHeader, in partition: Partition) {
        if let source = refills[partition.id]?.source { close(header, at: source) }
        context.counters.snapshotsInstalled.increment()
        context.logger.info("partition \(partition.id): filled with a snapshot as of entry \(header.base.index)")
        report { $0.keeper.restart(partition, after: PartitionWrite(partition: partition.id, install: .finish)) }
        schedule(after: 0) { $0.advance() }
    }

    private func close(_ header: SnapshotHeader, at node: NodeID) {
        leaders.ask(CloseSnapshotRead(header), of: header.partition, at: node) { _ in }
    }
}
