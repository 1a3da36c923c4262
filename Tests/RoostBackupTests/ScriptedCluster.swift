import Crypto
import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostStorage
import Testing

@testable import RoostAPI
@testable import RoostBackup
@testable import RoostChat
@testable import RoostCluster
@testable import RoostSystem

/// One partition in a real database, which answers a backup as a node does, and a place for its backups.
final class ScriptedCluster: Sendable {
    /// Runs before each read is answered.
    typealias Script = @Sendable (any PartitionRead) async throws -> Void

    let directory = NSTemporaryDirectory() + "roost-backup-\(UUID())"
    let database: SQLiteStore
    let id = NIOLockedValueBox("1")
    let isRehearsal = NIOLockedValueBox(false)
    let bytesSent = NIOLockedValueBox(0)
    private let files = NIOLockedValueBox<[String: [UInt8]]>([:])

    var place: String { directory + "/backup" }
    var store: BackupStore { get throws { try BackupStore(place) } }

    init(speaks: UInt16 = PeerFrameCodec.oldest) throws {
        var options = SQLiteStore.Options()
        options.pieceBytes = 4 << 10
        database = try SQLiteStore(inMemory: options)
        var replay = try replay()
        try replay.end(voter: RaftPeer(node: "a", store: StoreID(1)))
        let member = RingMember(
            node: "old", host: "old.example", peerPort: 1, clientPort: 2, adminPort: 3, speaks: speaks)
        try apply(Command(Ring(version: 1, members: [member])))
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    // MARK: What users do

    func replay() throws -> LogReplay { try LogReplay(0, of: 1, into: database, cacheBytes: 1 << 20) }

    func apply(_ commands: Command...) throws {
        var replay = try replay()
        try replay.apply(commands)
    }

    static func account(_ name: String, hash: String = "") -> Command {
        Command(
            AccountRecord(
                user: UserID(foldedUsername: name), username: name, passwordHash: hash, role: .user, createdAt: 1))
    }

    /// The file's name is `text` too.
    func upload(_ file: FileID, _ text: String) throws {
        files.withLockedValue { $0[file.description] = Array(text.utf8) }
        let attachment = Attachment(file: file, name: text, size: UInt64(text.utf8.count))
        let digest = hex(SHA256.hash(data: Data(text.utf8)))
        for step in [
            .announce(attachment, owner: .everybody, cost: 0), .receive(digest: digest), FileCommand.Step.store,
        ] {
            try apply(Command(FileCommand(file, step)))
        }
    }

    func remove(_ file: FileID) throws {
        try apply(Command(FileCommand(file, .release(try replay().state.files[file]?.uses ?? []))))
        lose(file)
    }

    func lose(_ file: FileID) { files.withLockedValue { $0[file.description] = nil } }

    // MARK: Backing up

    @discardableResult
    func backUp(isFull: Bool = false, _ script: @escaping Script = { _ in }) async throws -> BackupManifest {
        try await Backup.take(from: client(script), to: store, isFull: isFull).manifest
    }

    func client(_ script: @escaping Script = { _ in }) -> DataClient {
        let node: DataClient.Endpoint = { [self] _, target, body in
            let fields = (try? JSONDecoder().decode([String: String].self, from: Data(body ?? []))) ?? [:]
            let answer = try await answer(target, fields, script)
            bytesSent.withLockedValue { $0 += answer.1.count }
            return answer
        }
        return DataClient([{ _, _, _ in (503, []) }, node], bytesPerSecond: 1e9, patience: .zero)
    }

    private func answer(_ target: String, _ fields: [String: String], _ script: Script) async throws -> (Int, [UInt8]) {
        if let file = target.firstMatch(of: /files\/(.{36})/)?.1 {
            return files.withLockedValue { $0[String(file)] }.map { (200, $0) } ?? (503, [])
        }
        guard let text = fields["request"] else {
            let cluster = """
                {"name":"test","id":"\(id.value)","partitions":1,"rehearsal":\(isRehearsal.value),
                 "issuers":[],"max_members":\(Int.max),"retention_seconds":0}
                """
            return (200, Array(cluster.utf8))
        }
        guard target.hasSuffix("piece") else {
            let request = try #require(ReadRequest(base64URL: text))
            try #require(request.isExport)
            try await script(request.read)
            return try perform(request.answer).map { (200, Array($0.readableBytesView)) } ?? (404, [])
        }
        let read = try #require(SnapshotPieceRead(base64URL: text))
        try await script(read)
        guard let bytes = try perform(read.answer) ?? nil else { return (404, []) }
        return (200, Array(try DataRoutes.outgoing(bytes, unless: fields["known"]).readableBytesView))
    }

    /// Nil if the read is refused.
    private func perform<Answer>(_ next: (ReplicaView) -> ReadStep<Answer>) throws -> Answer? {
        let replica = ReplicaView(
            state: try replay().state, known: database, node: "a", time: 0, generation: nil, isGone: false,
            group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        switch next(replica) {
        case .answer(let answer): return answer
        case .lookUp(_, _, let job, _): return try perform(job(database))
        default: return nil
        }
    }

    // MARK: Looking at backups

    /// Checks the backup, restores it to a new directory, and returns what is there.
    func restore(_ number: Int? = nil) async throws -> (state: StateSnapshot, files: FileTable, directory: String) {
        let data = "\(directory)/data-\(UUID())"
        let node = ClusterConfig.Node(
            id: "a", host: "127.0.0.1", clientPort: 1, peerPort: 2, adminPort: 3, dataDirectory: data)
        var config = ClusterConfig(cluster: "test", replication: 1, nodes: [node])
        config.partitions = 1
        let restore = try await Restore(from: store, number: number)
        do { try await restore.write(to: node, of: config) } catch {
            #expect(try FileManager.default.contentsOfDirectory(atPath: data).isEmpty)
            throw error
        }
        try await restore.check()
        let restored = try SQLiteStore(directory: data)
        defer { try? restored.close() }
        let state = try restored.wholeState(0)
        return (state, state.resident[FileRecord.self], data)
    }

    func restoredNames(_ number: Int? = nil) async throws -> [String] {
        try await restore(number).state.accounts.map(\.username).sorted()
    }

    /// Whether any file below `folder` contains the text.
    static func finds(_ text: String, in folder: String) throws -> Bool {
        try FileManager.default.subpathsOfDirectory(atPath: folder).contains {
            FileManager.default.contents(atPath: "\(folder)/\($0)")?.range(of: Data(text.utf8)) != nil
        }
    }

    /// Adds a backup as version 1.0 does, whose part of the log creates one account.
    /// - Parameter change: of the manifest's JSON.
    func backUpInFormat1(_ name: String, term: UInt64 = 1, _ change: (String) -> String = { $0 }) async throws {
        func write(_ data: Data, to key: String? = nil) async throws -> ObjectName {
            let name = ObjectName(of: data, in: nil)
            try await store.medium.write(data, to: key ?? name.key)
            return name
        }
        let (previous, number) = (try await store.newest(), try await store.numbers().count + 1)
        let payload = StampedCommand(stamp: Int64(number), command: Self.account(name)).encoded
        let page = LogPage(entries: [RaftEntry(index: UInt64(number), term: term, kind: .command, payload: payload)])
        let segment = try await write(Data(page.encoded.readableBytesView))
        let json = """
            {"format":1,"number":\(number),"previous":\(previous.map { "\"\($0)\"" } ?? "null"),"isFull":\(number == 1),\
            "cluster":{"name":"test","id":"1","partitions":1},"moment":"","files":{},"bytes":0,\
            "logs":[{"segments":["\(segment)"],"lastIndex":\(number),"lastMark":0,"prerequisites":[]}]}
            """
        let manifest = try await write(Data(change(json).utf8))
        for key in ["latest", "backups/\(number)"] { _ = try await write(Data("\(manifest)\n".utf8), to: key) }
    }
}
