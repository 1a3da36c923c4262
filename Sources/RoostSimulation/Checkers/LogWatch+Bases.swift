internal import RoostChat
internal import RoostCore
import RoostStorage

/// Follows the bases of logs and the installation of snapshots.
///
/// The watch forgets no entry: below a replica's base, its log stands for its state. A replica that has given up its
/// state holds nothing new until a snapshot is installed to its end.
extension LogWatch {
    /// The part of a write that comes before its entries.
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

    /// A base must be an entry that some replica has applied, and brings the history before it.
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
    /// What it has confirmed until now may still be in flight.
    fileprivate mutating func loseState() {
        heldThrough = heldThrough ?? log.count
        applied = 0
    }
}
