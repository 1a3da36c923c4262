internal import Crypto
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostStorage
internal import RoostSystem

/// `/admin/data`: what `roost backup`, `export` and `import` call. The node that is called keeps no state for them, so
/// they can carry on at another at any time. Reads and commands travel in the encoding of the peer protocol.
package struct DataRoutes: FeaturePart {
    /// Leaves the last command of a batch most of the call's time.
    private static let batchNanoseconds: UInt64 = 500_000_000
    /// How long a replica may take to say whether it has a snapshot, and a node to report. One that hangs costs no more.
    private static let answerMilliseconds: Int = 2_000
    /// The most reads in one request, and the most bytes of their results in its response.
    package static let maxReads: Int = 256
    private static let maxResultBytes: Int = 4 << 20

    let services: Services

    func add(to table: RouteTable) {
        table.post("/admin/data/begin", .admin) { request in
            let purpose: String = try request.json().optional("purpose") ?? ""
            request.audit.set(String(purpose.prefix(128)))
            let id = await node.clusterID()
            let isRehearsal = await node.isRehearsal()
            guard id != .zero else { throw Problem.unavailable("the cluster is not founded yet") }
            return .object {
                $0.field("name", node.configuration.cluster)
                $0.field("id", id.description)
                $0.field("rehearsal", isRehearsal)
                $0.field("partitions", node.configuration.partitions)
                $0.field("issuers", node.configuration.auth.issuers.map(\.name))
                $0.field("max_members", node.configuration.limits.maxMembers)
                $0.field("retention_seconds", node.configuration.durability.retentionSeconds)
            }
        }
        // Not a GET, which a link or a URL fetcher on this machine could be made to send.
        table.post("/admin/data/read", .admin, .revealing) { request in
            guard let texts: [String] = try request.json().optional("requests") else { return try await read(request) }
            return try await read(many: texts)
        }
        table.post("/admin/data/piece", .admin, .revealing) { try await piece($0) }
        table.post("/admin/data/losses", .admin) { _ in
            let losses = try await losses()
            return .object { $0.array("losses", losses) { $0.value($1) } }
        }
        table.post("/admin/data/import", .admin) { try await apply($0.json().optional("commands") ?? []) }
        table.post("/admin/data/backed-up", .admin) { _ in
            // A node with a full disk can still be backed up.
            try? Data().write(to: URL(fileURLWithPath: backupMark))
            return .object { $0.field("status", "noted") }
        }
    }

    private var backupMark: String { services.dataDirectory + "/last-backup" }

    /// When the last backup through this node was finished.
    var lastBackup: Date? { try? FileManager.default.attributesOfItem(atPath: backupMark)[.modificationDate] as? Date }

    private func read(_ request: Request) async throws -> Response {
        let number = try request.query("partition", in: 0...UInt16(node.configuration.partitions - 1))
        let read: ReadRequest = try Self.decoded(request)
        guard read.isExport else { throw Problem.invalid("request is not part of a backup or an export") }
        let partition = number.map { PartitionID($0) }
        guard read.read is OpenSnapshotRead || read.read is CloseSnapshotRead else {
            return .bytes(try await node.read(read, of: partition).mapError(Problem.init).get())
        }
        return try await node.within(milliseconds: Self.answerMilliseconds) {
            .bytes(try await ask(read, of: partition ?? 0, for: request).mapError(Problem.init).get())
        }
    }

    /// Responds with the results of the first reads, each after its length. It stops before a read that is refused,
    /// and when the response is full or has taken long. The caller asks for the rest again.
    private func read(many texts: [String]) async throws -> Response {
        guard texts.count <= Self.maxReads else { throw Problem.invalid("requests may hold \(Self.maxReads) reads") }
        let reads = try texts.map { text in
            guard let read = ReadRequest(base64URL: text), read.isExport,
                read.partition(count: node.configuration.partitions) != nil
            else { throw Problem.invalid("requests must be those of roost export or import, in the node's version") }
            return read
        }
        let end = node.now() + Self.batchNanoseconds
        var body = ByteBuffer()
        for batch in reads.chunks(of: 16) where node.now() < end {
            for answer in try await concurrently(batch, { await node.read($0, of: nil) }) {
                guard let result = try? answer.get(), body.readableBytes + result.readableBytes <= Self.maxResultBytes
                else { return .bytes(body) }
                body.writeInteger(UInt32(result.readableBytes))
                body.writeImmutableBuffer(result)
            }
        }
        return .bytes(body)
    }

    /// Asks the replica on the node that the request names, or else the leader.
    private func ask(_ read: ReadRequest, of partition: PartitionID, for request: Request) async throws -> ReadAnswer {
        let name: String = try request.json().optional("node") ?? ""
        if name.isEmpty { return await node.read(read, of: partition) }
        return await node.read(read, of: partition, at: NodeID(name))
    }

    /// Collects the losses that the nodes report. A node that does not answer is left out.
    private func losses() async throws -> [String] {
        let others = await node.presentNodes().filter { $0 != node.nodeID }
        let reports = try await concurrently(others, width: max(1, others.count)) { other in
            await node.within(milliseconds: Self.answerMilliseconds) { await node.status(of: other) }
        }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let theirs = reports.compactMap {
            $0.flatMap { try? decoder.decode(NodeReport.self, from: Data($0.readableBytesView)) }
        }
        return await node.view().storage.losses + theirs.flatMap { $0.cluster?.storage.losses ?? [] }
    }

    private func piece(_ request: Request) async throws -> Response {
        let read: SnapshotPieceRead = try Self.decoded(request)
        let partition = read.snapshot.partition
        guard partition.value < node.configuration.partitions,
            let bytes = try await read.result(ask(read.request, of: partition, for: request)).mapError(Problem.init)
                .get()
        else { throw Problem(.notFound, "not_found", "the snapshot is not open at that replica") }
        return .bytes(try Self.outgoing(bytes, unless: request.json().optional("known")))
    }

    /// A piece of a snapshot, without what must not leave the cluster. Empty if its SHA-256 is `known`.
    static func outgoing(_ bytes: ByteBuffer, unless known: String?) throws -> ByteBuffer {
        guard let piece = try? SnapshotPiece.decoded(bytes) else { throw Problem.unavailable("the piece is damaged") }
        let portable = piece.portable
        let bytes = portable.items.count < piece.items.count ? portable.encoded : bytes
        return bytes.withUnsafeReadableBytes { hex(SHA256.hash(data: $0)) } == known ? ByteBuffer() : bytes
    }

    private static func decoded<Read: BinaryCodable>(_ request: Request) throws -> Read {
        guard let read = Read(base64URL: try request.json().optional("request") ?? "") else {
            throw Problem.invalid("request cannot be decoded: use the same version of roost as the node")
        }
        return read
    }

    /// Applies commands in their order, as many as it has time for. All of them are safe to repeat.
    private func apply(_ texts: [String]) async throws -> Response {
        let end = node.now() + Self.batchNanoseconds
        var results: [CommandResult] = []
        let commands = try texts.map { text in
            guard let command = Command(base64URL: text), command.isImport(of: services.features) else {
                throw Problem.invalid("commands must be those of roost import, in the same version as the node")
            }
            return command
        }
        while results.count < commands.count, results.isEmpty || node.now() < end {
            let rest = commands[results.count...]
            let run = Self.chained(rest)
            let count = node.configuration.partitions
            let partition =
                run[0].partition(count: Int(count)) ?? run[0].readMarks.map {
                    PartitionID(of: $0.uuid, count: Int(count))
                } ?? 0
            // Read marks wait for the next sync, which is far off in a quiet cluster. An entry without any forces it.
            let sync = run[0].readMarks == nil ? [] : [Command(AdvanceCursorsCommand([]))]
            let answers = await node.propose(atOnce: run + sync, to: partition).prefix(run.count)
            let settled = answers.prefix { $0 != .rejected(.unavailable) && $0 != .rejected(.outOfOrder) }
            if settled.isEmpty { throw Problem(Rejection.unavailable) }
            results += settled
        }
        return .object { $0.array("results", results) { $0.value($1.base64URL) } }
    }

    /// The first command, and the sends to the same conversation that follow it. Each of those is refused until its
    /// predecessor is in the log, so all can be under way at once.
    static func chained(_ commands: ArraySlice<Command>) -> [Command] {
        var run = Array(commands.prefix(1))
        for command in commands.dropFirst().prefix(255) {
            guard var send = command.sending, let before = run.last?.sending, send.conversation == before.conversation
            else { break }
            send.order.base = UInt64(clamping: before.importedTime ?? 0)
            run.append(.send(send))
        }
        return run
    }
}

extension Command {
    /// Their conversation, if these are read marks in one.
    fileprivate var readMarks: ConversationID? {
        guard let marks = self.as(AdvanceCursorsCommand.self)?.cursors, let id = marks.first?.conversation else {
            return nil
        }
        return marks.allSatisfy { $0.device == .reader && $0.conversation == id } ? id : nil
    }

    fileprivate func isImport(of features: [ServerFeature]) -> Bool {
        switch self {
        case .other(is AccountRecord), .other(is HideReceiptsCommand), .other(is ArchivedConversation),
            .other(is ArchivedAccess), .other(is RestrictImportCommand), .other(is HandOverImportCommand),
            .other(is ImportAbsenceCommand), .other(is ChangeTeamCommand):
            true
        case .other(let setup as SetUpTeamCommand): setup.link == nil
        case .other(let change as ChangeInvitesCommand):
            if case .create(let invite) = change.step {
                change.conversation == nil && invite.grant != .admin
            } else {
                false
            }
        default:
            sending?.importedTime != nil || readMarks != nil || features.contains { $0.imports(self) }
        }
    }
}
