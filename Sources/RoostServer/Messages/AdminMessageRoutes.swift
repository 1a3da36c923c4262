internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// Where a message is, since when on which replica, and what each device has done with it: why did Bob not get it?
struct AdminMessageRoutes: FeaturePart {
    /// The timeout for each replica. One that misses it is reported as not answering.
    private static let replicaMilliseconds = 1_000

    let services: Services

    func add(to table: RouteTable) {
        table.get("/admin/messages/:id", .admin) { try await message($0, $0.id("id")) }
    }

    private struct Answer: Sendable {
        var location: MessageLocation
        var partition: PartitionID
        var replicas: [ReplicaFate] = []
        var devices: [MessageFate] = []
        /// Users whose devices are unknown because their partition did not answer.
        var unknown: [UserID] = []
    }

    private func message(_ request: Request, _ id: MessageID) async throws -> Response {
        let users = try request.ids("user_id", UserID.self, atMost: 1_000)
        var answer = try await locate(id, among: users)
        let (location, partition) = (answer.location, answer.partition)
        async let replicas = self.replicas(location, partition)

        let asked = location.readers
        let records = try await concurrently(asked) { try? await node.ask(DevicesRead(of: $0)) }
        let online = await node.presence(of: asked).filter(\.online)
        answer.devices = records.flatMap { $0 ?? [] }.map { MessageFate(location, device: $0, online: online) }
        answer.unknown = zip(asked, records).filter { $0.1 == nil }.map(\.0)
        answer.replicas = try await replicas
        return .json { Self.write(id, answer, into: &$0) }
    }

    /// Finds the oldest message with this id. Otherwise anybody could hide a message by reusing its id.
    private func locate(_ id: MessageID, among users: [UserID]) async throws(Problem) -> Answer {
        var refusal: Rejection?
        var found: Answer?
        for (number, answer) in await node.readAll(MessageRead(id, among: users)).enumerated() {
            switch answer {
            case .success(let location?):
                if let found, found.location.sentAt <= location.sentAt { continue }
                found = Answer(location: location, partition: PartitionID(UInt16(number)))
            case .success(nil): break
            case .failure(let rejection): refusal = rejection
            }
        }
        guard let found else { throw Problem(refusal ?? .unknownMessage) }
        return found
    }

    private func replicas(_ location: MessageLocation, _ partition: PartitionID) async throws -> [ReplicaFate] {
        try await concurrently(location.replicas) { replica in
            let status = await node.within(milliseconds: Self.replicaMilliseconds) {
                await node.replicaStatus(of: partition, index: location.index, at: replica.node)
            }
            return ReplicaFate(location, replica, status)
        }
    }

    private static func write(_ id: MessageID, _ answer: Answer, into json: inout JSONText) {
        let location = answer.location
        json.object {
            $0.field("id", id.description)
            $0.field("conversation_id", location.conversation.description)
            $0.field("seq", location.seq)
            $0.field("sender_id", location.sender.description)
            $0.field("origin_device_id", location.originDevice.text)
            $0.field("sent_at", microseconds: location.sentAt)
            $0.field("partition", Int(answer.partition.value))
            $0.field("index", location.index)
            $0.field("term", location.term)
            $0.field("leader", location.leader.name)
            $0.array("replicas", answer.replicas) { $0.replica($1) }
            $0.field("readers", location.readers)
            $0.array("devices", answer.devices) { $0.fate($1) }
            $0.field("devices_unknown", answer.unknown)
        }
    }
}

/// What one replica has of a message.
struct ReplicaFate: Sendable, Equatable {
    let node: NodeID
    let isVoter: Bool
    /// Nil if the replica did not answer in time.
    let holds: Bool?
    /// To the second, by the replica's clock; microseconds since 1970.
    let syncedAt: Int64?
    let applied: Bool?
    let lastIndex: UInt64?

    init(_ location: MessageLocation, _ replica: MessageReplica, _ status: ReplicaStatus?) {
        node = replica.node
        isVoter = replica.isVoter
        // An entry of another term at this index is one that was never committed, and will be replaced.
        let holds = status.map { $0.term == location.term }
        self.holds = holds
        applied = status.map { holds == true && $0.appliedIndex >= location.index }
        lastIndex = status?.lastIndex
        syncedAt = holds == true ? status?.syncedAt : nil
    }
}

extension JSONText {
    mutating func replica(_ replica: ReplicaFate) {
        object {
            $0.field("node_id", replica.node.name)
            $0.field("role", replica.isVoter ? "voter" : "learner")
            $0.field("answered", replica.holds != nil)
            $0.field("holds", replica.holds)
            $0.field("synced_at", microseconds: replica.syncedAt)
            $0.field("applied", replica.applied)
            $0.field("last_index", replica.lastIndex)
        }
    }

    mutating func fate(_ fate: MessageFate) {
        object {
            $0.field("user_id", fate.user.description)
            $0.field("device_id", fate.device.text)
            $0.field("acknowledged", fate.acknowledged)
            $0.field("cursor", fate.cursor)
            $0.field("online", fate.session != nil)
            $0.field("node_id", fate.session?.node.name)
            $0.field("session", fate.session?.session.description)
            $0.field("online_since", fate.session.map { Timestamps.rfc3339($0.since) })
            $0.field("explanation", fate.explanation)
        }
    }
}
