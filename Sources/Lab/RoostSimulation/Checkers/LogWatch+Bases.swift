internal import RoostChat
internal import RoostCore
import RoostStorage

/// Tracks the compaction of each replica's log and the installation of snapshots. A log's *base* is the index up to
/// which the log is compacted.
///
/// `LogWatch` keeps its own copy of every log, and never compacts that copy: the entries below a replica's base
/// represent the replica's state. A replica that has dropped its state does not count as holding any new entry until it
/// has completely installed a snapshot.
extension LogWatch {
    /// Handles the start of a snapshot's installation and a change of the base, which in a write precede the new
    /// entries.
    func rebased(_ write: PartitionWrite, _ replica: inout Replica, at node: NodeID) {
        if case .begin(let header)? = write.install {
            replica.loseState()
            replica.snapshot = header.base.index
            moveBase(of: &replica, to: header.base, write.partition, node)
        }
        guard let base = write.base, base.index > replica.base else { return }
        if write.clearsState || write.truncateFrom != nil {
            if base.index > replica.applied { replica.loseState() }
        } else if base.index > write.appliedIndex ?? replica.applied, replica.heldThrough == nil {
            broke(
                .durable,
                "\(node), partition \(write.partition): compacts \(base.index), with tables at \(replica.applied)")
        }
        moveBase(of: &replica, to: base, write.partition, node)
    }

    func installed(_ replica: inout Replica, _ partition: PartitionID, _ node: NodeID) {
        if replica.snapshot < replica.base {
            broke(.durable, "\(node), partition \(partition): a snapshot at \(replica.snapshot), below \(replica.base)")
        }
        replica.applied = replica.snapshot
        replica.heldThrough = nil
        snapshots += 1
    }

    /// Moves the replica's base, and checks that some replica has applied the entry at that index. The applied entries
    /// up to there then become the beginning of this replica's log.
    private func moveBase(of replica: inout Replica, to base: RaftBase, _ partition: PartitionID, _ node: NodeID) {
        let count = Int(base.index)
        replica.base = base.index
        guard count > 0, replica.applied < base.index else { return }
        let history = applied[partition] ?? []
        guard history.count >= count, history[count - 1].map({ $0.term == base.term }) ?? true else {
            return broke(
                .logMatching, "\(node), partition \(partition): nobody has applied its base \(count) of \(base.term)")
        }
        replica.log = Array(history.prefix(count) + replica.log.dropFirst(count))
        replica.configurations.removeAll { $0.index <= base.index }
        if let entry = base.configuration, let voters = entry.configuration?.voters {
            replica.configurations.insert((entry.index, voters), at: 0)
        }
        quorums[partition] = nil
    }
}

extension LogWatch.Replica {
    /// Records that the replica has dropped its state. It still counts as holding the entries that it had, because its
    /// confirmations of them may be in flight.
    fileprivate mutating func loseState() {
        heldThrough = heldThrough ?? log.count
        applied = 0
    }
}
