internal import RoostChat
internal import RoostCore
internal import RoostModel
package import RoostNode

/// Health findings on whether the running cluster matches the configuration that the operator has asked for.
extension ClusterPicture {
    var setupFindings: [Health.Finding] {
        let says = members.compactMap(\.says)
        let known = Set(members.filter(\.isUp).map(\.id))
        let refused = says.flatMap { $0.refused ?? [] }.filter { !known.contains($0.nodeId) }.map { peer in
            Health.Finding(
                .error, "\(peer.nodeId) is running, but the cluster refuses it",
                means: "The reason is: \(peer.reason).",
                first: members.contains { $0.id == peer.nodeId }
                    ? "Stop it, move its data directory away, and start it again. Keep that directory: messages that "
                        + "only this node has accepted are not carried over."
                    : "Stop it. To add it, start it with an empty data directory and --join \(seed).")
        }
        return says.compactMap(\.file).flatMap(differences) + refused + twinFindings + versionFindings
            + rehearsalFindings
    }

    private var rehearsalFindings: [Health.Finding] {
        guard own.rehearsal == true else { return [] }
        return [
            .init(
                .warning, "This restored cluster is a rehearsal", means: "People can chat. \(Rehearsal.limits)",
                first: "If it replaces the old cluster, make sure that the old one is stopped, and take over.",
                run: "roost take-over")
        ]
    }

    /// Findings about connected nodes whose id is also used by a second process, which the cluster refuses.
    private var twinFindings: [Health.Finding] {
        let refused: [NodeReport.Refused] = members.flatMap { $0.says?.refused ?? [] }
        return members.filter(\.isUp).compactMap { member in
            refused.first { $0.nodeId == member.id && $0.reason.hasSuffix(LinkRules.sameID) }.map {
                Health.Finding(
                    .error, "Two nodes run as \(member.id)", means: "The second is refused: \($0.reason).",
                    first: "Stop the copy. A new node needs an id of its own and an empty data directory.")
            }
        }
    }

    /// Compares the running cluster with the current `cluster.json`, which may have changed since the nodes read it.
    package func differences(to config: ClusterConfig) -> [Health.Finding] {
        guard isFounded else { return [] }
        let listed = config.nodes.map(\.id.name)
        var found = differences(NodeReport.File(replication: config.replication, nodes: listed))
        let fixed = [
            ("cluster", config.cluster, own.cluster), ("partitions", "\(config.partitions)", "\(own.ring.partitions)"),
        ]
        for (key, inFile, running) in fixed where inFile != running {
            found.append(
                .init(
                    .error, "cluster.json says \(key) \(inFile), but the cluster was founded with \(running)",
                    means: "That cannot change, and the nodes that founded it do not start with this file.",
                    first: "Put \(running) back."))
        }
        // The next two checks apply only to the current file. The copy that a node read at its start may still list a
        // removed node, or lack a new one, and that does no harm.
        let removed = own.ring.members.filter { $0.state == "removed" && listed.contains($0.id) }.map(\.id)
        if !removed.isEmpty {
            let what = "\(Words.list(removed, "is", "are")) out of the cluster, but still in cluster.json"
            found.append(.init(.warning, what, first: "Correct the file, or roost up will not start."))
        }
        let unlisted = members.map(\.id).filter { !listed.contains($0) }
        if !unlisted.isEmpty {
            let what = "\(Words.list(unlisted, "is", "are")) in the cluster, but not in cluster.json"
            let first =
                listed.count == 1
                ? "Correct the file: with it, a node that has lost its disk founds another cluster."
                : "Correct the file when convenient: commands read it."
            found.append(.init(.warning, what, first: first))
        }
        return found
    }

    private func differences(_ file: NodeReport.File) -> [Health.Finding] {
        var found: [Health.Finding] = []
        let kept = own.ring.replication
        if file.replication != kept {
            found.append(
                .init(
                    file.replication > kept ? .error : .warning,
                    "cluster.json asks for \(Words.copies(file.replication)), but the cluster keeps \(kept)",
                    means: "The file counts only when a cluster is founded. Adding nodes adds no copies.",
                    first:
                        "Change the cluster's number, or put \(kept) into the file. The nodes read that at their next start.",
                    run: "roost replication \(file.replication)"))
        }
        let strangers = file.nodes.filter { id in !own.ring.members.contains { $0.id == id } }
        if let one = strangers.first {
            found.append(
                .init(
                    .error, "\(Words.list(strangers, "is", "are")) in cluster.json, but not in the cluster",
                    means: "The cluster refuses a node that has not joined, whatever the file says. If they did join, "
                        + "\(asked) runs on an old copy of its data: stop it, and start it after them.",
                    first: "Start each with --join, or correct the file and restart the nodes.",
                    run: "roost node --id \(one) --join \(seed)"))
        }
        return found
    }

    private var versionFindings: [Health.Finding] {
        let versions = members.compactMap { member in
            member.says.map { (id: member.id, text: "\($0.version) (peer protocol \($0.peerVersion))") }
        }
        let texts = Set(versions.map(\.text)).sorted()
        let running = texts.map { text in
            "\(Words.list(versions.filter { $0.text == text }.map(\.id), "runs", "run")) \(text)"
        }
        let isOld = own.peerVersion < Int(PeerFrameCodec.versions.upperBound)
        guard texts.count > 1 || isOld else { return [] }
        return [
            .init(
                .warning, "An upgrade is not finished",
                means: running.joined(separator: "; ") + ". New features wait until every node has them.",
                first: "Install the same version everywhere, and restart the nodes one at a time.")
        ]
    }
}
