/// Health findings on whether messages can be sent, and on how many copies of them are stored.
extension ClusterPicture {
    var startFindings: [Health.Finding] {
        let waits = "It is waiting: \(own.waitingFor ?? "for the other nodes")."
        switch own.status {
        case "founding":
            let first =
                "Start every node of cluster.json. If one does not start, check ROOST_NODE and run roost doctor on its "
                + "machine. If the cluster exists already and \(asked) is new to it, start \(asked) with --join instead."
            return [.init(.critical, "The cluster is not founded yet", means: waits, first: first, node: asked)]
        case "starting":
            let first = "Give it a few seconds. If it keeps waiting, start the nodes that are down."
            return [.init(.critical, "\(asked) is starting", means: waits, first: first, node: asked)]
        default: return []
        }
    }

    var leaderFindings: [Health.Finding] {
        guard own.status != "starting" else { return [] }
        let all = own.ring.partitions
        let gone = self.gone.map(\.id)
        let lacks = votes.map { $0.needed - $0.up }.filter { $0 > 0 }
        if let most = lacks.max(), let one = gone.first {
            let means =
                "\(Words.list(gone, "does", "do")) not answer: \(lacks.count) of \(all) partitions have lost the "
                + "majority of their copies. What people write is sent later, and nothing that was accepted is lost."
            let choice = most == 1 && gone.count < 4 ? gone.joined(separator: " or ") : "\(most) of \(Words.list(gone))"
            return [
                .init(
                    .critical, lacks.count == all ? "No message can be sent" : "Some messages cannot be sent",
                    means: means, first: "Start \(most < gone.count ? choice : Words.list(gone)).",
                    run: startCommand(for: one))
            ]
        }
        if !leaderless.isEmpty {
            let isFull = members.contains { $0.says?.storage.full == true }
            let then = gone.isEmpty ? "check the links between the nodes" : "start \(Words.list(gone))"
            let wait = "Wait two seconds: new leaders are being elected. If it lasts, \(then)."
            return [
                .init(
                    .critical, "\(Words.several(leaderless.count, "partition has", "partitions have")) no leader",
                    means: "Messages to their conversations wait. Nothing that was accepted is lost.",
                    first: isFull ? "Make space on the full disks: a node that cannot write cannot vote." : wait)
            ]
        }
        let failed = members.reduce(0) { $0 + ($1.says?.recent?.unavailableSends ?? 0) }
        guard failed > 0 else { return [] }
        return [
            .init(
                .critical, "Some messages are not accepted in time",
                means: "\(Words.several(failed, "send")) got no answer in the last seconds. Clients send them again.",
                first: "Look for a slow disk or a broken link.")
        ]
    }

    var copies: String {
        guard isFounded else { return "There are no copies yet." }
        let wanted = own.ring.replication
        let short = votes(of: members.filter { $0.says?.storage.stalled != true }).map(\.up).filter { $0 < wanted }
        guard let fewest = short.min() else {
            if own.unfilledReplicasEverywhere > 0 { return "Some copies are not complete yet." }
            return "Every partition has \(Words.several(wanted, "complete copy", "complete copies"))."
        }
        let count = short.allSatisfy { $0 == fewest } ? "only \(fewest)" : "as few as \(fewest)"
        return "\(short.count) of \(own.ring.partitions) partitions \(short.count == 1 ? "has" : "have") \(count) of "
            + "\(Words.copies(wanted)) available."
    }

    var copyFindings: [Health.Finding] {
        var found: [Health.Finding] = []
        let wanted = own.ring.replication
        let staying = members.count { !$0.isLeaving }
        if staying < wanted {
            let risk = staying > 2 ? "If a node fails, no other may." : "If a node fails, messages stop."
            found.append(
                .init(
                    .error, "Only \(Words.several(staying, "node")) for \(Words.copies(wanted))",
                    means: "Every message has only \(Words.copies(staying)). \(risk)", first: "Add a node.",
                    run: "roost node --id NAME --join \(seed)"))
        }
        let says = members.compactMap(\.says)
        let unfilled = says.map(\.unfilledReplicasEverywhere).max() ?? 0
        if unfilled > 0 {
            let lacking = members.filter { $0.says?.unfilledReplicas ?? 0 > 0 }
            let place = lacking.isEmpty ? "" : " on \(Words.list(lacking.map(\.id)))"
            // A node that reports problems has a replica that it has stopped or taken out of use, and waiting does not
            // bring that replica back.
            let needsOperator = lacking.contains { $0.says?.problems.isEmpty == false }
            let state = needsOperator ? "out of use" : "being filled"
            let step = needsOperator ? "Do what the node asks for" : "Wait"
            let first: String =
                leaderless.isEmpty || !gone.isEmpty || needsOperator
                ? "\(step), and take no other node or disk away meanwhile."
                : "Only a leader fills copies. If partitions stay without one although all nodes are up, most of "
                    + "their disks are lost: put one back, or use roost recover, or restore a backup."
            found.append(
                .init(
                    .warning, "\(Words.several(unfilled, "copy is", "copies are")) \(state)\(place)",
                    means: "Until that is done, there are fewer complete copies than there should be.",
                    first: first))
        }
        if found.isEmpty, gone.isEmpty, leaderless.isEmpty, votes.contains(where: { $0.up < wanted }) {
            let first = "Wait for the new copies, and take no node away meanwhile."
            found.append(.init(.warning, "Some copies are missing", means: copies, first: first))
        }
        let awaited = Set(says.flatMap(\.awaitedNodes)).sorted()
        let moving = says.reduce(0) { $0 + $1.unsettledPartitions }
        if !awaited.isEmpty {
            found.append(
                .init(
                    .warning, "Partitions cannot move: \(Words.list(awaited, "is", "are")) not there",
                    means: "New copies belong there.", first: "Start what is down, or remove what is gone for good."))
        } else if moving > 0, !members.contains(where: \.isLeaving) {
            found.append(
                .init(
                    .note, "\(Words.several(moving, "partition is", "partitions are")) moving",
                    means: "Their copies go to the nodes where they belong.",
                    first: "Wait for that before you remove a node."))
        }
        return found
    }

    /// Returns the shell command that starts a node. Returns nil for a node that `cluster.json` does not list, because
    /// only its operator knows which options it needs.
    func startCommand(for node: String) -> String? {
        own.file?.nodes.contains(node) == false ? nil : "roost node --id \(node) --config cluster.json"
    }
}
