package import RoostCore

extension FoundingRecord {
    /// For each partition, the Raft configuration with which it starts, before any entry of its log.
    var configurations: [RaftConfiguration] {
        let stores = Dictionary(uniqueKeysWithValues: members.map { ($0.node, $0.store) })
        return Placement.layout(partitions: Int(partitions), among: members.map(\.node), count: Int(replication)).map {
            RaftConfiguration(voters: $0.compactMap { node in stores[node].map { RaftPeer(node: node, store: $0) } })
        }
    }
}

extension Ring {
    /// Returns how many replicas each partition should have. That is the number from the cluster's founding, unless an
    /// operator has changed it since.
    func replication(foundedBy record: FoundingRecord) -> Int { Int(replication ?? record.replication) }

    /// Returns, for each partition, the nodes that should hold it. The first of them is the preferred leader.
    func layout(foundedBy record: FoundingRecord) -> [[NodeID]] {
        Placement.layout(
            partitions: Int(record.partitions), among: active, zones: zones, count: replication(foundedBy: record))
    }

    /// Creates the first version of the ring, the cluster's member list, from the record that founded the cluster.
    package init(founding record: FoundingRecord, _ configuration: ClusterConfig) {
        self.init(
            version: 1,
            members: record.members.compactMap { member in
                let node = configuration.node(member.node)
                return RingMember(
                    member.node, peerAddress: member.address, clientPort: node?.clientPort ?? 0,
                    adminPort: node?.adminPort ?? 0)
            })
    }
}

extension RingMember {
    /// Creates a member whose `peerAddress` has the form `host:port` or `[host]:port`. Any other address is kept as a
    /// name that nobody can connect to.
    init(_ node: NodeID, peerAddress: String, clientPort: Int, adminPort: Int) {
        let colon = peerAddress.lastIndex(of: ":")
        var host = colon.map { peerAddress[..<$0] } ?? peerAddress[...]
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        let port = colon.flatMap { UInt16(peerAddress[peerAddress.index(after: $0)...]) } ?? 0
        self.init(
            node: node, host: String(host), peerPort: port, clientPort: UInt16(clamping: clientPort),
            adminPort: UInt16(clamping: adminPort))
    }

    var knownClientPort: Int? { clientPort > 0 ? Int(clientPort) : nil }
    var knownAdminPort: Int? { adminPort > 0 ? Int(adminPort) : nil }

    package init(_ node: ClusterConfig.Node, speaks version: UInt16) {
        self.init(node.id, peerAddress: node.peerAddress, clientPort: node.clientPort, adminPort: node.adminPort)
        speaks = version
        zone = node.zone
    }

    /// Returns the addresses at which to try to reach the member. Its address in `cluster.json` (`file`) overrides the
    /// one in the ring, unless the node has announced that it has moved.
    func addresses(inFile file: String?) -> [String] {
        guard let file, file != peerAddress else { return [peerAddress] }
        return moved > 0 ? [peerAddress, file] : [file]
    }
}

/// Finds the nodes' addresses in the ring (the cluster's replicated member list) and in `cluster.json`.
extension RingKeeper {
    /// The URLs at which clients reach the nodes of the cluster.
    var clientURLs: [String] {
        var urls: [String] = []
        for id in newest?.active ?? configuration.nodes.map(\.id) {
            if let url = clientURL(of: id), !urls.contains(url) { urls.append(url) }
        }
        return urls
    }

    func clientURL(of id: NodeID) -> String? {
        if let url = configuration.node(id)?.clientURL { return url }
        let listed = self[id]
        let node = fileEntry(of: id)
        guard let host = node?.host ?? listed?.host, !ClusterConfig.Node.isWildcard(host),
            let port = node?.clientPort ?? listed?.knownClientPort
        else { return nil }
        let scheme = configuration.security.clientCertificate == nil ? "http" : "https"
        return "\(scheme)://\(authority(host: host, port: port))"
    }

    func view(of state: MemberState) -> NodeView.Member {
        let listed = self[state.node]
        let node = fileEntry(of: state.node)
        return NodeView.Member(
            id: state.node, status: state.isHeard ? state.status : .suspect, epoch: state.epoch,
            incarnation: state.incarnation, host: node?.host ?? listed?.host ?? state.address,
            clientPort: node?.clientPort ?? listed?.knownClientPort,
            adminPort: node?.adminPort ?? listed?.knownAdminPort)
    }

    /// Returns the node's entry in `cluster.json`. Returns nil for a node that has announced a new address, because
    /// that announcement is newer than the file.
    private func fileEntry(of node: NodeID) -> ClusterConfig.Node? {
        self[node].map { $0.moved > 0 } == true ? nil : configuration.node(node)
    }
}
