import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostModel
import RoostNode
import Testing

@testable import RoostChat
@testable import RoostServer

@Suite("Backups of a scripted log") final class BackupTests: Sendable {
    private let directory = NSTemporaryDirectory() + "roost-backup-\(UUID())"
    private let log = NIOLockedValueBox<[RaftEntry]>([])
    private let clock = NIOLockedValueBox<Int64>(0)
    private var store: BackupStore { get throws { try BackupStore(directory + "/backup") } }

    private var node: ClusterConfig.Node {
        .init(id: "a", host: "127.0.0.1", clientPort: 1, peerPort: 2, adminPort: 3, dataDirectory: directory + "/data")
    }

    private var config: ClusterConfig {
        var config = ClusterConfig(cluster: "test", replication: 1, nodes: [node])
        config.partitions = 1
        return config
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func account(_ name: String) -> Command {
        Command(
            AccountRecord(
                user: UserID(foldedUsername: name), username: name, passwordHash: "", role: .user, createdAt: 1))
    }

    private func append(_ command: Command) {
        clock.withLockedValue { $0 += 1 }
        let payload = StampedCommand(stamp: clock.withLockedValue { $0 }, command: command).encoded
        log.withLockedValue {
            $0.append(RaftEntry(index: UInt64($0.count + 1), term: 1, kind: .command, payload: payload))
        }
    }

    /// - Parameter afterCut: runs when the files are listed for the second time.
    @discardableResult
    private func backUp(afterCut: @escaping @Sendable () async throws -> Void = {}) async throws -> BackupManifest {
        let listings = NIOLockedValueBox(0)
        let node: DataClient.Endpoint = { [log] _, _, body in
            let fields = try? JSONDecoder().decode([String: String].self, from: Data(body ?? []))
            switch ReadRequest(base64URL: fields?["request"] ?? "")?.read {
            case let read as LogRead:
                let entries = log.withLockedValue { Array($0.dropFirst(Int(read.after))) }
                return (200, Array(LogPage(entries: entries, isLast: true).encoded.readableBytesView))
            case let read as FilesRead:
                listings.withLockedValue { $0 += 1 }
                if listings.withLockedValue({ $0 }) == 2 { try await afterCut() }
                return (200, Array(try read.answer([]).get().readableBytesView))
            default: return (200, Array(#"{"name":"test","id":"1","partitions":1}"#.utf8))
            }
        }
        let client = DataClient([{ _, _, _ in (503, []) }, node], bytesPerSecond: 1e9, patience: .zero)
        return try await Backup.take(from: client, to: store).manifest
    }

    private func commands(in objects: [String]) async throws -> [Command] {
        var entries: [RaftEntry] = []
        for name in objects { entries += try LogPage.decoded(ByteBuffer(bytes: await store.object(name))).entries }
        return entries.compactMap { $0.stamped?.command }
    }

    @Test("Beyond the cut it takes accounts and files, but promises no bytes that it lacks")
    func prerequisites() async throws {
        let file = FileID(.zero)
        let later = [
            account("bob"), Command(RaiseFloorsCommand([])), Command(FileCommand(file, .store)),
            Command(FileCommand(file, .release([]))),
        ]
        append(account("ada"))
        let first = try await backUp { later.forEach(self.append) }
        #expect(try await commands(in: first.logs[0].segments) == [account("ada")])
        #expect(try await commands(in: first.logs[0].prerequisites) == [later[0], later[3]])
        #expect(try await commands(in: backUp().logs[0].segments) == later)
    }

    @Test("An interrupted backup leaves no trace in the next one")
    func interruption() async throws {
        append(account("ada"))
        try await backUp()
        append(account("bob"))
        await #expect(throws: NodeRunError.self) { try await self.backUp { throw CancellationError() } }
        let next = try await backUp()
        #expect(next.number == 2)
        #expect(try await commands(in: next.logs[0].segments) == [account("bob")])
    }

    @Test("A cluster that went back in time gets a full backup")
    func otherHistory() async throws {
        append(account("ada"))
        try await backUp()
        log.withLockedValue { $0 = [] }
        for name in ["bob", "eve"] { append(account(name)) }
        let next = try await backUp()
        #expect(next.isFull)
        #expect(try await store.manifests().all.chain.map(\.number) == [2])
    }

    @Test("A file that is removed after the cut stays in the backup")
    func lateRemoval() async throws {
        let file = FileID(.zero)
        try await commitAltered { $0.blobs[file.description] = [] }
        let next = try await backUp { self.append(Command(FileCommand(file, .release([])))) }
        #expect(next.logs[0].prerequisites.isEmpty)
    }

    @Test("Of two backups at once, the one that does not count says so")
    func twoAtOnce() async throws {
        let error = await #expect(throws: NodeRunError.self) { try await self.backUp { try await self.backUp() } }
        #expect(error?.message.contains("another backup") == true)
    }

    /// Takes a backup, and adds a changed copy with correct checksums.
    private func commitAltered(_ change: (inout BackupManifest) async throws -> Void) async throws {
        append(account("ada"))
        var manifest = try await backUp()
        (manifest.number, manifest.previous) = (2, try await store.manifests().latest)
        try await change(&manifest)
        try await store.commit(manifest)
    }

    @Test("A forged backup is refused", arguments: ["no log", "short", "twice", "term", "path", "pipe"])
    func forgery(_ kind: String) async throws {
        try await commitAltered { manifest in
            switch kind {
            case "no log": manifest.logs = []
            case "short": manifest.logs[0].segments = []
            case "twice": manifest.isFull = false
            case "path": manifest.logs[0].segments = ["../../latest"]
            case "term":
                let page = LogPage(entries: [RaftEntry(index: 1, term: .max, kind: .noop, payload: ByteBuffer())])
                manifest.logs[0].segments = [try await store.add(Data(page.encoded.readableBytesView))]
            default:
                let name = manifest.logs[0].segments.joined()
                let path = "\(directory)/backup/objects/\(name.prefix(2))/\(name)"
                try #require(unlink(path) == 0 && mkfifo(path, 0o600) == 0)
            }
        }
        let error = await #expect(throws: NodeRunError.self) {
            try await Restore(from: self.store).write(to: self.node, of: self.config)
        }
        #expect(error?.message.hasPrefix("the backup is damaged") == true)
    }

    @Test("A backup can be found by its number when latest is lost")
    func withoutLatest() async throws {
        for _ in 1...2 { try await backUp() }
        try FileManager.default.removeItem(atPath: directory + "/backup/latest")
        await #expect(throws: NodeRunError.self) { try await self.backUp() }
        for number in 1...2 { #expect(try await Restore(from: store, number: number).manifest.number == number) }
    }

    @Test("Damage is named, and nothing of the restore is left")
    func damage() async throws {
        append(account("ada"))
        try await backUp()
        append(account("bob"))
        let name = try await backUp().logs[0].segments.joined()
        try Data("other".utf8).write(to: URL(fileURLWithPath: "\(directory)/backup/objects/\(name.prefix(2))/\(name)"))
        let restore = try await Restore(from: store)
        await #expect(throws: NodeRunError.self) { try await restore.check() }
        let error = await #expect(throws: NodeRunError.self) { try await restore.write(to: self.node, of: self.config) }
        #expect(error?.message.hasSuffix("\(name) does not match its checksum") == true)
        try await Restore(from: store, number: 1).write(to: node, of: config)
    }
}
