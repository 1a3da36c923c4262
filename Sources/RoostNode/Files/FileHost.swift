package import RoostChat
package import RoostCore
package import RoostModel

/// Keeps the bytes of files for a node, which itself knows only their records. Called on the core executor, so no method
/// may wait for the disk.
package protocol FileHost: Sendable {
    /// A replica here has applied a change of the file's record.
    func changed(_ file: FileID)
    /// Answers a `FileCopyRead` or `FileBlockRead`. `reply` must be called on the core executor.
    func answer(_ request: ReadRequest, _ reply: @escaping @Sendable (ReadAnswer) -> Void)
    /// Whether the nodes that should have them, by this version of the ring, have all files that are kept here.
    func hasHandedOver(ring version: UInt64) -> Bool
    /// Partitions of which files are known to be missing here.
    var unfilledPartitions: Int { get }
    var metrics: [MetricsView.Family] { get }
}

/// Where files belong: with the replicas of their partition.
package struct FilePlacement: Sendable, Equatable {
    package var ringVersion: UInt64
    /// By partition. Empty until the cluster is founded.
    package var holders: [[NodeID]]
    /// All other nodes. Any of them may still have a copy.
    package var peers: [NodeID]
    /// The partitions that this node leads.
    package var led: Set<PartitionID>

    package init(ringVersion: UInt64, holders: [[NodeID]], peers: [NodeID], led: Set<PartitionID>) {
        self.ringVersion = ringVersion
        self.holders = holders
        self.peers = peers
        self.led = led
    }

    package func holders(of file: FileID) -> [NodeID] {
        holders.isEmpty ? [] : holders[Int(PartitionID(of: file.uuid, count: holders.count).value)]
    }
}

extension Node {
    package func keepFiles(in host: any FileHost) { fileHost = host }

    package func filePlacement() async -> FilePlacement {
        FilePlacement(
            ringVersion: ring?.version ?? 0, holders: layout, peers: peers.keys.filter { $0 != me }.sorted(),
            led: Set(partitions.keys.filter { leader(of: $0) == me }))
    }

    package func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer {
        guard isReachable(node) else { return .failure(.unavailable) }
        return await withCheckedContinuation { continuation in
            call(.read(request), to: node, deadline: CallDeadline.current) { continuation.resume(returning: $0.answer) }
        }
    }

    /// False if the call is not about the bytes of a file.
    func passToFileHost(_ call: ReadCall, from origin: NodeID) -> Bool {
        switch call.request {
        case .fileCopy, .fileBlock:
            fileHost?.answer(call.request) { [weak self] answer in
                self?.onCore { $0.send(reply: ReadReply(id: call.id, outcome: .answered(answer)), to: origin) }
            }
            return true
        default: return false
        }
    }

    /// A replica is not filled until its files are here too.
    var unfilledWithFiles: Int { max(unfilledReplicas, fileHost?.unfilledPartitions ?? 0) }
}
