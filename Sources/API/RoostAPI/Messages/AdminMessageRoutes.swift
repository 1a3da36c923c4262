internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

extension ServerFeature {
    package static let adminMessages: ServerFeature = ServerFeature(parts: [AdminMessageRoutes.self])
}

/// Where a message is, since when on which replica, and what each device has done with it: why did Bob not get it?
/// And its deletion by an operator.
struct AdminMessageRoutes: FeaturePart {
    /// The timeout for each replica. One that misses it is reported as not answering.
    private static let replicaMilliseconds = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/messages/:id", .admin) { try await message($0, $0.id("id")) }
        table.delete("/admin/conversations/:id/messages/:seq", .admin) {
            try await delete($0.seq("seq"), in: $0.id("id"))
        }
    }

    /// The reports are closed second, so that no message stays without them if a step fails.
    private func delete(_ seq: UInt64, in conversation: ConversationID) async throws -> Response {
        let id = MessageID(await node.makeUUID())
        let deletion = SendCommand(.delete, of: seq, in: conversation, by: ChangeMembersCommand.theOperator, id: id)
        try await node.apply(.send(deletion))
        try await node.apply(CloseReportsCommand(of: seq, in: conversation))
        return .object { $0.field("status", "deleted") }
    }

    private func message(_ request: Request, _ id: MessageID) async throws -> Response {
        let (location, partition) = try await node.locate(id, among: request.ids("user_id", UserID.self, atMost: 1_000))
        async let asked = concurrently(location.replicas) { replica in
            await node.within(milliseconds: Self.replicaMilliseconds) {
                await node.replicaStatus(of: partition, index: location.index, at: replica.node)
            }
        }
        let records = try await concurrently(location.readers) { try? await node.ask(DevicesRead(of: $0)) }
        let online = await node.presence(of: location.readers).filter(\.online)
        let statuses = try await asked
        return .object {
            $0.field("id", id.description)
            $0.field("conversation_id", location.conversation.description)
            $0.field("seq", location.seq)
            $0.field("sender_id", location.sender.description)
            $0.field("origin_device_id", location.originDevice.text)
            $0.field("sent_at", microseconds: location.sentAt)
            $0.field("partition", Int(partition.value))
            $0.field("index", location.index)
            $0.field("term", RaftTerm.number(of: location.term))
            $0.field("leader", location.leader.name)
            $0.objects("replicas", zip(location.replicas, statuses)) { $0.fate(of: location, at: $1.0, $1.1) }
            $0.field("readers", location.readers)
            $0.field("read_by", location.cursors.filter { $0.device == .reader && $0.seq >= location.seq }.map(\.user))
            $0.objects("devices", records.flatMap { $0 ?? [] }) { $0.fate(of: location, at: $1, online: online) }
            // Their partition did not answer.
            $0.field("devices_unknown", zip(location.readers, records).filter { $0.1 == nil }.map(\.0))
        }
    }
}

extension JSONText {
    /// What one replica has of a message.
    /// - Parameter status: nil if the replica did not answer in time.
    fileprivate mutating func fate(of location: MessageLocation, at replica: MessageReplica, _ status: ReplicaStatus?) {
        // An entry of another term at this index is one that was never committed, and will be replaced.
        let holds = status.map { $0.term == location.term }
        field("node_id", replica.node.name)
        field("role", replica.isVoter ? "voter" : "learner")
        field("answered", status != nil)
        field("holds", holds)
        field("synced_at", microseconds: holds == true ? status?.syncedAt : nil)
        field("applied", status.map { holds == true && $0.appliedIndex >= location.index })
        field("last_index", status?.lastIndex)
    }

    /// What became of a message at one device.
    fileprivate mutating func fate(of location: MessageLocation, at record: DeviceRecord, online: [PresenceView]) {
        // The last seq the device acknowledged in the conversation, as far as it is committed.
        let cursor = location.cursors.first { $0.user == record.user && $0.device == record.device }?.seq
        let session = online.first { $0.user == record.user && $0.device == record.device }
        let isOrigin = record.user == location.sender && record.device == location.originDevice
        let acknowledged = (cursor ?? 0) >= location.seq
        let explanation =
            if isOrigin {
                "sent the message itself, and so does not get it"
            } else if acknowledged {
                "acknowledged: its cursor is at \(cursor ?? 0)"
            } else if cursor == nil, record.startAt > location.sentAt {
                "connected for the first time later, and asked only for messages from then on"
            } else if let session {
                "connected to \(session.node): on its way, waiting in a full window, or not yet acknowledged"
            } else {
                "not connected: gets it when it connects"
            }
        field("user_id", record.user.description)
        field("device_id", record.device.text)
        field("acknowledged", acknowledged)
        field("came_later", max(record.createdAt, record.startAt) > location.sentAt)
        field("cursor", cursor)
        field("online", session != nil)
        field("node_id", session?.node.name)
        field("session", session?.session.description)
        field("online_since", session.map { Timestamps.rfc3339($0.since) })
        field("explanation", explanation)
    }
}
