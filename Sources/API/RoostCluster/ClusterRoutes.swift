internal import FoundationEssentials
internal import NIOCore
package import RoostAPI
internal import RoostCertificates
internal import RoostChat
internal import RoostConfig
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    /// What operators ask of the cluster as a whole.
    package static let cluster = ServerFeature(parts: [
        ClusterRoutes.self, HealthRoutes.self, MetricsRoutes.self, MetricsHistory.self, DataRoutes.self,
    ])
}

/// The cluster as this node sees it: members, partitions, links; and draining it.
struct ClusterRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/cluster", .observer) { request in
            let view = await node.view()
            let whole = cluster(view)
            return .json(request.hasCredential ? whole : whole.hidingIDs(except: view.clusterID.description))
        }
        table.get("/admin/partitions", .admin) { _ in .json(partitions(await node.view().partitions)) }
        table.get("/admin/links", .admin) { _ in .json(links(await node.view().links)) }
        table.get("/admin/log", .admin) { _ in .json { $0.value(services.log.oldestFirst) } }
        table.post("/admin/leave", .admin) { try await leave($0) }
        table.post("/admin/remove", .admin) { try await remove($0) }
        table.post("/admin/replication", .admin) { try await setReplication($0) }
        table.post("/admin/take-over", .admin) { _ in try await takeOver() }
        table.post("/admin/drain", .admin) { request in
            if let name: String = try request.json(mayBeEmpty: true).optional("node_id"), name != node.nodeID.name {
                throw Problem.invalid("node_id: this is \(node.nodeID.name), so use the other node's admin port")
            }
            await node.drain()
            return .object { $0.field("status", "drained") }
        }
    }

    // MARK: The ring

    private func leave(_ request: Request) async throws -> Response {
        let name = NodeID(try request.json().required("node_id") as String)
        request.audit.set("node_id=\(name.name)")
        return try answer(await node.leave(name), "leaving")
    }

    private func remove(_ request: Request) async throws -> Response {
        let body = try request.json()
        let name = NodeID(try body.required("node_id") as String)
        // A string, because it comes from a command line.
        let force = try body.optional("force") == "true"
        request.audit.set("node_id=\(name.name) force=\(force)")
        return try answer(await node.remove(name, force: force), "removed")
    }

    private func setReplication(_ request: Request) async throws -> Response {
        let body = try request.json()
        let copies: Int = try body.required("replication")
        let force = try body.optional("force") ?? false
        request.audit.set("replication=\(copies) force=\(force)")
        guard (1...Ring.maxMembers).contains(copies) else {
            throw Problem.invalid("replication must be 1 to \(Ring.maxMembers)")
        }
        return try answer(await node.setReplication(copies, force: force), "set")
    }

    /// Ends a rehearsal, unless this node can see that the old cluster, or a second restore, is running.
    private func takeOver() async throws -> Response {
        let view = await node.view()
        guard view.clusterID != .zero else { throw Problem.unavailable("the cluster is not founded yet") }
        if view.isRehearsal {
            if let other = view.successor ?? view.refused.first?.node {
                throw Problem.conflict(
                    "\(other) is running, but not as a part of this cluster, so the cluster is still a rehearsal. "
                        + "Follow what roost doctor says, and try again after half a minute")
            }
            try await node.apply(TakeOverCommand())
        }
        return .object { $0.field("status", "taken_over") }
    }

    private func answer(_ result: Result<Void, RingRefusal>, _ status: String) throws -> Response {
        if case .failure(let refusal) = result {
            throw refusal.retry ? Problem.unavailable(refusal.reason) : Problem.conflict(refusal.reason)
        }
        return .object { $0.field("status", status) }
    }

    /// Where users reach this node, for invite links.
    private var clientURL: String? {
        node.configuration.node(node.nodeID).map { $0.clientURL ?? $0.directURL(node.configuration.security) }
    }

    func cluster(_ view: NodeView) -> JSONText {
        JSONText.object {
            $0.field("cluster", view.cluster)
            $0.field("cluster_id", view.clusterID.description)
            $0.field("rehearsal", view.isRehearsal)
            $0.field("node_id", view.node.name)
            $0.field("client_url", clientURL)
            $0.field("version", Release.version)
            $0.field("peer_version", Int(node.configuration.speaks))
            $0.field("status", view.phase.rawValue)
            $0.field("waiting_for", view.waitingFor)
            $0.array("problems", view.problems) { $0.value($1) }
            $0.objects("alerts", view.alerts) { json, alert in
                json.field("what", alert.what)
                json.field("means", alert.means)
                json.field("first", alert.first)
                json.field("certain", alert.isCertain)
            }
            $0.field("sessions", view.localSessions)
            $0.field("unfilled_replicas", view.unfilled)
            $0.field("unfilled_replicas_everywhere", view.unfilledEverywhere)
            $0.array("leaderless_partitions", view.leaderless) { $0.value(Int($1.value)) }
            $0.field("unsettled_partitions", view.unsettled)
            $0.array("awaited_nodes", view.awaited) { $0.value($1.name) }
            $0.objects("filling", view.filling) { json, filling in
                json.field("node_id", filling.node.name)
                json.field("replicas", filling.replicas)
                json.field("missing_entries", filling.missingEntries)
            }
            $0.field("online_devices", view.onlineDevices)
            $0.objects("certificates", services.certificates?.inUse ?? []) { json, certificate in
                json.field("kind", certificate.kind)
                json.field("valid_from", Int(certificate.leaf.starts.timeIntervalSince1970))
                json.field("expires_at", Int(certificate.leaf.expires.timeIntervalSince1970))
            }
            $0.key("storage")
            $0.storage(view.storage)
            $0.objects("members", view.members) { json, member in
                json.field("id", member.id.name)
                json.field("status", member.status.name)
                json.field("epoch", member.epoch)
                json.field("incarnation", member.incarnation)
                json.field("host", member.host)
                if let port = member.clientPort { json.field("client_port", port) }
                if let port = member.adminPort { json.field("admin_port", port) }
            }
            $0.object("file") {
                $0.field("replication", view.replicationInFile ?? view.replication)
                $0.array("nodes", node.configuration.nodes) { $0.value($1.id.name) }
            }
            $0.object("exposure") {
                let config = node.configuration
                let exposure = NodeReport.Exposure(
                    of: config.node(node.nodeID), in: config, seen: services.proxyWatch.observations)
                $0.field("reachable", exposure.reachable)
                $0.field("untrusted_proxy", exposure.untrustedProxy)
                $0.field("proxy_address", exposure.proxyAddress)
                $0.field("dropped_upgrade", exposure.droppedUpgrade)
            }
            $0.object("recent") {
                $0.field("elections", view.recent.elections)
                $0.field("unavailable_sends", view.recent.unavailableSends)
                $0.field("overloaded", view.recent.isOverloaded)
                $0.field("slow_disk", view.recent.isDiskSlow)
            }
            $0.objects("refused", view.refused) { json, peer in
                json.field("node_id", peer.node.name)
                json.field("reason", peer.reason)
            }
            $0.object("ring") {
                $0.field("version", view.ringVersion)
                $0.field("replication", view.replication)
                $0.field("partitions", node.configuration.partitions)
                $0.objects("members", view.ring) { json, member in
                    json.field("id", member.node.name)
                    json.field("state", member.state.name)
                    json.field("host", member.host)
                    json.field("peer_port", Int(member.peerPort))
                    json.field("zone", member.effectiveZone)
                }
            }
        }
    }

    func partitions(_ partitions: [NodeView.PartitionView]) -> JSONText {
        JSONText {
            $0.objects(partitions) { json, partition in
                json.field("id", Int(partition.id.value))
                json.field("leader", partition.leader?.name)
                json.field("term", partition.term)
                json.array("replicas", partition.replicas) { $0.replica($1, asLeader: partition.leader == node.nodeID) }
                json.field("last_index", partition.lastIndex)
                json.field("commit_index", partition.commitIndex)
                json.field("applied_index", partition.appliedIndex)
                json.field("conversations", partition.conversations)
                json.field("accounts", partition.accounts)
                json.field("hibernating", partition.hibernating)
            }
        }
    }

    func links(_ links: [LinkInfo]) -> JSONText {
        JSONText {
            $0.objects(links) { json, link in
                json.field("node_id", link.node.name)
                json.field("connected", link.connected)
                json.field("relayed", link.isRelayed)
                json.field("store_id", link.store?.description)
                if let epoch = link.epoch { json.field("epoch", epoch) }
                json.field("bytes_in", link.bytesIn)
                json.field("bytes_out", link.bytesOut)
                json.field("frames_in", link.framesIn)
                json.field("frames_out", link.framesOut)
                json.field("queued_bytes", link.queuedBytes)
                if let trip = link.roundTripMicroseconds { json.field("round_trip_us", trip) }
                json.field("last_error", link.lastError)
            }
        }
    }
}

extension JSONText {
    /// Replaces all UUIDs, for a caller without a token. Reports of damage contain the ids of accounts and of direct
    /// chats, which anybody can derive from usernames.
    func hidingIDs(except kept: String? = nil) -> JSONText {
        let id = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/
        let text = String(buffer: bytes).replacing(id) { String($0.output) == kept ? String($0.output) : "(hidden)" }
        return JSONText { $0.value(ByteBuffer(string: text)) }
    }

    /// - Parameter asLeader: this node leads, and so knows how far the replica is.
    mutating func replica(_ replica: NodeView.Replica, asLeader: Bool) {
        object {
            $0.field("node_id", replica.node.name)
            $0.field("role", replica.isVoter ? "voter" : "learner")
            $0.field("match_index", asLeader ? replica.matchIndex : nil)
        }
    }

    mutating func storage(_ view: NodeView.Storage) {
        object {
            $0.field("full", view.isFull)
            $0.field("stalled", view.isStalled)
            $0.field("damaged_rows", view.damagedRows)
            $0.field("repaired_rows", view.repairedRows)
            $0.field("waiting_rows", view.waitingRows)
            $0.array("losses", view.losses) { $0.value($1) }
            $0.field("rebuilt_partitions", view.statesRebuilt)
            $0.object("scrub") {
                $0.field("rows", view.scrubbedRows)
                $0.field("percent", Int(view.scrubProgress * 100))
                $0.field("started_at", view.scrubStartedAt.map(Timestamps.rfc3339))
                $0.field("last_pass_at", view.lastScrubAt.map(Timestamps.rfc3339))
            }
        }
    }
}
