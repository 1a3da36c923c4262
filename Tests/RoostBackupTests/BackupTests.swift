import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostStorage
import Testing

@testable import RoostBackup
@testable import RoostChat
@testable import RoostSystem

@Suite("Backups of a scripted cluster") struct BackupTests {
    private let cluster: ScriptedCluster
    private let file = FileID(.zero)
    private let use = FileUse(conversation: ConversationID(.zero), sender: .everybody, message: MessageID(.zero))

    init() throws {
        cluster = try ScriptedCluster()
        try add("ada")
    }

    private func add(_ name: String) throws { try cluster.apply(ScriptedCluster.account(name)) }

    // MARK: Partitions are cut at different moments

    @Test("It has the accounts and files that a later snapshot of another partition may name")
    func prerequisites() async throws {
        let older = FileID(UUID128(high: 0, low: 1))
        try cluster.upload(older, "older bytes")
        try await cluster.backUp { read in
            if read is CloseSnapshotRead {
                try add("bob")
                try cluster.upload(file, "newer bytes")
                for id in [file, older] { try cluster.apply(Command(FileCommand(id, .use(use)))) }
            }
        }
        let restored = try await cluster.restore()
        #expect(restored.state.accounts.map(\.username).sorted() == ["ada", "bob"])
        #expect(restored.state.totals.accounts == 2)
        #expect(restored.files.rows.map(\.stage) == [.stored, .stored])
        #expect(restored.files.rows.map(\.uses.count) == [1, 1])
        #expect(try ScriptedCluster.finds("newer bytes", in: restored.directory + "/files"))
    }

    @Test("Of many accounts, only the new one and its neighbours are stored twice")
    func newAccounts() async throws {
        var replay = try cluster.replay()
        try replay.apply((0..<1_500).map { ScriptedCluster.account("user\($0)") })
        #expect(try await cluster.backUp().parts[0].accounts.isEmpty)
        let manifest = try await cluster.backUp { if $0 is CloseSnapshotRead { try add("bob") } }
        let accounts: [AccountRecord] = try await cluster.store.list(#require(manifest.parts[0].accounts.first))
        #expect(accounts.count < 10 && accounts.contains { $0.username == "bob" })
    }

    @Test("A file that is removed meanwhile stays, for an earlier snapshot's message", arguments: [true, false])
    func lateRemoval(isBeforeOwnSnapshot: Bool) async throws {
        try cluster.upload(file, "some bytes")
        try cluster.apply(Command(FileCommand(file, .use(use))))
        try await cluster.backUp {
            if isBeforeOwnSnapshot ? $0 is AppliedIndexRead : $0 is CloseSnapshotRead { try cluster.remove(file) }
        }
        let restored = try await cluster.restore()
        #expect(restored.files[file]?.stage == .stored && restored.files[file]?.uses.count == 1)
        #expect(try ScriptedCluster.finds("some bytes", in: restored.directory + "/files"))
    }

    @Test("It promises no bytes that it lacks")
    func shortLivedFile() async throws {
        try await cluster.backUp { read in
            if read is AppliedIndexRead { try cluster.upload(file, "some bytes") }
            if read is CloseSnapshotRead { try cluster.remove(file) }
        }
        #expect(try await cluster.restore().files[file]?.stage == .removed)
    }

    @Test("A file that cannot be read keeps its record, and is tried again the next time")
    func unreadableFile() async throws {
        try cluster.upload(file, "some bytes")
        cluster.lose(file)
        #expect(try await cluster.backUp().newBlobs == 0)
        #expect(try await cluster.restore().files[file]?.stage == .stored)
        try cluster.upload(file, "some bytes")
        #expect(try await cluster.backUp().newBlobs == 1)
    }

    // MARK: What it stores

    @Test("A later backup neither fetches nor stores old messages and files again")
    func increments() async throws {
        let (ada, talk) = (UserID(foldedUsername: "ada"), ConversationID(UUID128(high: 1, low: 1)))
        func say(_ numbers: Range<UInt64>) throws {
            var replay = try cluster.replay()
            try replay.apply(
                numbers.map {
                    .send(
                        SendCommand(
                            conversation: talk, peer: nil, sender: ada, device: DeviceID.reader,
                            id: MessageID(UUID128(high: 0, low: $0)), type: "text",
                            content: ByteBuffer(repeating: 0x31, count: 1_000),
                            order: SendOrder(session: SessionID(1), run: 1, counter: $0 + 1, base: 1)))
                })
        }
        try cluster.apply(
            Command(CreateConversationCommand(id: talk, type: .group, name: "", creator: ada, members: [])))
        try cluster.upload(file, "some bytes")
        try say(0..<200)
        let first = try await cluster.backUp()
        try say(200..<202)
        cluster.bytesSent.set(0)
        let second = try await cluster.backUp()
        #expect(first.bytes > 200_000 && first.newBlobs == 1)
        #expect(!second.isFull && second.bytes < 20_000 && cluster.bytesSent.value < 20_000 && second.newBlobs == 0)
        #expect(try await cluster.restore().state.conversations == cluster.database.wholeState(0).conversations)
        #expect(try await cluster.backUp(isFull: true).bytes > 200_000)
    }

    @Test("It has no ring and no signing keys")
    func secrets() async throws {
        let secret = String(repeating: "k", count: 32)
        try cluster.apply(Command(SigningKey(id: "1", secret: ByteBuffer(string: secret), createdAt: 1)))
        try #require(try cluster.database.wholeState(0).resident[SigningKey.self].rows.count == 1)
        try await cluster.backUp()
        for text in [secret, "old.example"] { #expect(try !ScriptedCluster.finds(text, in: cluster.place)) }
        let ring = try await cluster.restore().state.resident[Ring.self].rows.first
        #expect(ring?.members.map(\.node) == ["a"] && ring?.speaks == PeerFrameCodec.versions.upperBound)
    }

    @Test("Another cluster of the same name is refused, and told how to restore")
    func otherHistory() async throws {
        try await cluster.backUp()
        cluster.id.set("2")
        let error = await #expect(throws: NodeRunError.self) { try await cluster.backUp() }
        #expect(error?.exitCode == 73 && error?.message.contains("roost restore --from \(cluster.place)") == true)
        #expect(try await cluster.store.numbers() == [1])
    }

    @Test("A restored cluster goes on with a full backup once it has taken over, and the former one is then refused")
    func successor() async throws {
        try await cluster.backUp()
        cluster.id.set(ClusterLineage.restoring(.zero, unique: .zero, milliseconds: 1).description)
        cluster.isRehearsal.set(true)
        let error = await #expect(throws: NodeRunError.self) { try await cluster.backUp() }
        #expect(error?.exitCode == 73 && error?.message.contains("roost take-over") == true)
        cluster.isRehearsal.set(false)
        #expect(try await cluster.backUp().isFull)
        cluster.id.set("1")
        await #expect(throws: NodeRunError.self) { try await cluster.backUp() }
    }

    @Test("A rehearsal may have a destination of its own")
    func rehearsal() async throws {
        cluster.isRehearsal.set(true)
        for number in 1...2 { #expect(try await cluster.backUp().number == number) }
    }

    @Test("A cluster with a node before 1.5 is refused")
    func duringAnUpgrade() async throws {
        let error = await #expect(throws: NodeRunError.self) { try await ScriptedCluster(speaks: 5).backUp() }
        #expect(error?.message.contains("finish the upgrade") == true)
    }

    @Test("An export blames the upgrade only if that is unfinished", arguments: [UInt16(5), 6])
    func exportDuringAnUpgrade(speaks: UInt16) async throws {
        let client = try ScriptedCluster(speaks: speaks).client { read in
            if speaks == 6, read is RingRead { throw DataClient.Refusal(status: 503, detail: "no leader") }
        }
        var export = Export(from: client) { _ in }
        let error = await #expect(throws: NodeRunError.self) { try await export.write(.cluster) }
        #expect(error?.message.contains(speaks == 5 ? "finish the upgrade" : "not available") == true)
    }

    // MARK: Trouble

    @Test("A snapshot that is lost on the way is taken again")
    func newLeader() async throws {
        let isLost = NIOLockedValueBox(false)
        try await cluster.backUp { read in
            if let read = read as? SnapshotPieceRead, !isLost.value {
                isLost.set(true)
                cluster.database.closeSnapshot(read.snapshot)
                try add("bob")
            }
        }
        #expect(try await cluster.restoredNames() == ["ada", "bob"])
    }

    @Test("An interrupted backup leaves no trace in the next one")
    func interruption() async throws {
        try await cluster.backUp()
        try add("bob")
        await #expect(throws: NodeRunError.self) {
            try await cluster.backUp { if $0 is AccountsRead { throw CancellationError() } }
        }
        #expect(try await cluster.restoredNames() == ["ada"])
        #expect(try await cluster.backUp().number == 2)
        #expect(try await cluster.restoredNames() == ["ada", "bob"])
    }

    @Test("Of two backups at once, the one that does not count says so")
    func twoAtOnce() async throws {
        let error = await #expect(throws: NodeRunError.self) {
            try await cluster.backUp { if $0 is CloseSnapshotRead { try await cluster.backUp() } }
        }
        #expect(error?.exitCode == 73 && error?.message.contains("another backup") == true)
    }

    @Test("A backup can be found by its number when latest is lost")
    func withoutLatest() async throws {
        for _ in 1...2 { try await cluster.backUp() }
        try await cluster.store.medium.remove(["backups/2"])
        try await cluster.backUp()
        try await cluster.store.medium.remove(["latest"])
        await #expect(throws: NodeRunError.self) { try await cluster.backUp() }
        for number in 1...3 {
            #expect(try await Restore(from: cluster.store, number: number).manifest.number == number)
        }
    }

    @Test("Damage is named, nothing of the restore is left, and a full backup is whole again")
    func damage() async throws {
        try await cluster.backUp()
        try add("bob")
        let name = try #require(try await cluster.backUp().parts[0].snapshot.first { $0.backup == 2 })
        try await cluster.store.medium.write(Data("other".utf8), to: name.key)
        await #expect(throws: NodeRunError.self) { try await Restore(from: cluster.store).check() }
        let error = await #expect(throws: NodeRunError.self) { try await cluster.restore() }
        #expect(error?.message.hasSuffix("\(name) does not match its checksum") == true)
        #expect(try await cluster.restoredNames(1) == ["ada"])
        try await cluster.backUp(isFull: true)
        #expect(try await cluster.restoredNames() == ["ada", "bob"])
    }

    @Test("A forged backup is refused", arguments: ["no part", "index", "term", "twice", "list", "pipe"])
    func forgery(_ kind: String) async throws {
        try cluster.upload(file, "some bytes")
        var manifest = try await cluster.backUp()
        manifest.number = 2
        switch kind {
        case "no part": manifest.parts = []
        case "index": manifest.parts[0].index = .max
        case "term": manifest.parts[0].term = .max
        case "twice": manifest.parts[0].snapshot += manifest.parts[0].snapshot
        case "list": manifest.parts[0].blobs = manifest.parts[0].snapshot
        default:
            let path = "\(cluster.place)/\(manifest.parts[0].snapshot[0].key)"
            try #require(unlink(path) == 0 && mkfifo(path, 0o600) == 0)
        }
        try await cluster.store.commit(manifest, after: cluster.store.newest())
        let error = await #expect(throws: NodeRunError.self) { try await cluster.restore() }
        #expect(error?.message.hasPrefix("the backup is damaged") == true)
    }

    // MARK: Format 1

    @Test("Backups of format 1 stay good beside later ones")
    func format1() async throws {
        for name in ["old", "older"] { try await cluster.backUpInFormat1(name) }
        #expect(try await cluster.backUp().isFull)
        #expect(try await cluster.store.manifests().map(\.format) == [1, 1, 6])
        #expect(try await cluster.restoredNames(1) == ["old"])
        #expect(try await cluster.restoredNames(2) == ["old", "older"])
        #expect(try await cluster.restoredNames() == ["ada"])
    }

    @Test("A forged backup of format 1 is refused", arguments: ["no log", "short", "gap", "term", "path"])
    func forgeryInFormat1(_ kind: String) async throws {
        try await cluster.backUpInFormat1("old")
        try await cluster.backUpInFormat1("older", term: kind == "term" ? .max : 1) {
            switch kind {
            case "no log": $0.replacing(/"logs":.*/, with: #""logs":[]}"#)
            case "short": $0.replacing(#""lastIndex":2"#, with: #""lastIndex":3"#)
            case "gap": $0.replacing("false", with: "true")
            case "path": $0.replacing(/"segments":\["\w+/, with: #""segments":["../../latest"#)
            default: $0
            }
        }
        let error = await #expect(throws: NodeRunError.self) { try await cluster.restore() }
        #expect(error?.message.hasPrefix("the backup is damaged") == true)
    }
}
