internal import RoostPeers

/// Health findings on which nodes are up, and on the state of each node and its machine.
extension ClusterPicture {
    var nodeFindings: [Health.Finding] {
        // A node whose links the cluster refuses is running, so it is not reported as absent. `setupFindings` reports
        // such nodes.
        let refused = Set(members.flatMap { $0.says?.refused ?? [] }.map(\.nodeId))
        return members.compactMap { member in
            member.isUp ? member.phaseFinding : refused.contains(member.id) ? nil : absence(of: member)
        }
    }

    private func absence(of member: Member) -> Health.Finding {
        let id = member.id
        let links = members.flatMap { $0.report?.links ?? [] }
        let error = links.first { $0.nodeId == id && $0.lastError != nil }?.lastError
        var means: [String] = []
        if let error, member.status != "left" { means.append("The last error was: \(error).") }
        let command = startCommand(for: id)
        var first = "Start it again on \(member.host)\(command == nil ? ", with the options that it had" : "")."
        if 2 * gone.count >= members.count {
            first += " If it is running, \(asked) is cut off: check the clock, certificate and network there."
        } else {
            first += " If it is running, open its peer_port to the others. If it is gone for good: roost remove \(id)"
        }
        let spare = votes.map { $0.up - $0.needed }.min() ?? 0
        if leaderless.isEmpty, spare >= 0 {
            let last = spare > 0 ? "" : " But no other node may fail until it is back."
            means.insert("The others have taken over.\(last)", at: 0)
        }
        let state = ["dead": "is down", "left": "was stopped"][member.status] ?? "does not answer"
        return .init(
            .error, "\(id) \(state)", means: means.joined(separator: " "), first: first, node: id, run: command)
    }

    var linkFindings: [Health.Finding] {
        let up = Set(members.filter(\.isUp).map(\.id))
        return members.flatMap { member in
            (member.report?.links ?? []).filter { (!$0.connected || $0.relayed == true) && up.contains($0.nodeId) }.map
            { link in
                Health.Finding(
                    .warning, "\(Words.list([member.id, link.nodeId].sorted())) cannot reach each other",
                    means: link.lastError.map { "The last error was: \($0)." } ?? "",
                    first: "Check the network between them. Each must reach the peer_port of the other.")
            }
        }
    }
}

extension ClusterPicture.Member {
    fileprivate var phaseFinding: Health.Finding? {
        if isLeaving {
            let means = "It hands its copies over to the other nodes."
            return .init(.note, "\(id) is leaving", means: means, first: "Wait: it stops by itself.", node: id)
        }
        guard let says else {
            let means = "It is connected, but its report is missing, so it was not checked."
            return .init(.warning, "\(id) is slow to answer", means: means, first: "Look again.", node: id)
        }
        let waits = says.waitingFor.map { "It is waiting: \($0)." }
        switch says.status {
        case "serving":
            return waits.map {
                Health.Finding(.warning, "\(id) is not ready", means: $0, first: "Stop no other node yet.", node: id)
            }
        case "draining":
            let means = "It takes no sessions and leads nothing, but keeps its copies."
            return .init(.error, "\(id) is drained", means: means, first: "Restart it to have it back.", node: id)
        default:
            let first = "Give it a few seconds. If it keeps waiting, read its log."
            return .init(.error, "\(id) is starting", means: waits ?? "", first: first, node: id)
        }
    }

    func machineFindings(in picture: ClusterPicture) -> [Health.Finding] {
        guard let says else { return [] }
        var found: [Health.Finding] = []
        func add(_ level: Health.Level, _ what: String, _ means: String, _ first: String, run: String? = nil) {
            found.append(.init(level, what, means: means, first: first, node: id, run: run))
        }
        if says.storage.full {
            add(
                .critical, "The disk of \(id) is full or read-only",
                "It stores nothing and leads nothing, but its clients stay connected. Nothing is lost.",
                "Make space on \(host), or repair its file system. The node then continues by itself.")
        } else if says.storage.stalled == true {
            add(
                .critical, "The disk of \(id) hangs or is very slow",
                "Nodes with a quicker disk take over, if there are enough of them. Nothing is lost.",
                "Check the disk of \(host), and its kernel log. The node continues by itself once the disk answers.")
        } else if says.storage.waitingRows > 0 {
            add(
                .critical,
                "\(Words.several(says.storage.waitingRows, "damaged row")) on the disk of \(id) cannot be repaired yet",
                "No other node that is up has a good copy.",
                picture.gone.isEmpty ? "If it lasts for minutes, read its log." : "Start the nodes that are down.")
        } else if let losses = says.storage.losses, !losses.isEmpty {
            let more = losses.count > 3 ? "; and more" : ""
            add(
                .error, "Damage on the disk of \(id) has destroyed data",
                "There was no other copy. Everything else is served. Lost: \(losses.prefix(3).joined(separator: "; "))\(more).",
                "Check the disk, and read the file losses in its data directory. Restore a backup if you need what "
                    + "it lists, or else delete the file.")
        } else if says.storage.damagedRows > 0 {
            add(
                .note, "The disk of \(id) had \(Words.several(says.storage.damagedRows, "damaged row"))",
                "The damage was repaired.", "If the number keeps rising, replace the disk.")
        }
        if !says.problems.isEmpty {
            add(.critical, "\(id) needs an operator", "", says.problems.joined(separator: "; ") + ".")
        }
        for alert in says.alerts ?? [] {
            // Nodes with the same alert produce the same text, which `Health` then shows only once.
            let affected = picture.members.filter { $0.says?.alerts?.contains(alert) == true }.map(\.id)
            add(alert.certain ? .error : .warning, "\(alert.what) on \(Words.list(affected))", alert.means, alert.first)
        }
        for certificate in says.certificates {
            let name = "The \(certificate.kind) certificate of \(id)"
            let renew = "Renew it, and copy its files over the old ones. The node needs no restart."
            let command = certificate.kind == "peer" ? "roost certs renew --id \(id)" : nil
            let left = certificate.expiresAt - picture.now
            if certificate.validFrom > picture.now {
                let first = "Check the clock of \(host). If it is right, renew the certificate."
                add(.critical, "\(name) is not valid yet", "No new connection can be made.", first, run: command)
            } else if left <= 0 {
                add(.critical, "\(name) has expired", "No new connection can be made.", renew, run: command)
            } else if left < Double(LocalAuthority.renewalDays) * 86_400 {
                let means = "After that, no new connection can be made."
                add(.warning, "\(name) expires in \(Words.duration(left))", means, renew, run: command)
            }
        }
        if let ahead = report?.metrics?.roostClockSkewSeconds, abs(ahead) >= 1 {
            add(
                .warning, "The clock of \(id) is \(Words.duration(abs(ahead))) \(ahead > 0 ? "fast" : "slow")",
                "Messages may get wrong dates.", "Run an NTP client on \(host).")
        }
        if says.recent?.overloaded == true {
            add(
                .warning, "\(id) is overloaded", "Its work is repeatedly more than 100 ms late.",
                "See what else runs on \(host), or add a node.")
        }
        if says.recent?.slowDisk == true, says.storage.stalled != true {
            add(
                .warning, "The disk of \(id) is slow", "Most writes take more than 100 ms, and messages wait for them.",
                "See what else writes to the disk of \(host).")
        }
        return found
    }
}
