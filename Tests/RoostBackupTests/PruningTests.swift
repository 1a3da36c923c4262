import Foundation
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostBackup
@testable import RoostSystem

@Suite("roost backup --keep") struct PruningTests {
    private let cluster: ScriptedCluster
    private let file = FileID(.zero)

    init() throws { cluster = try ScriptedCluster() }

    @discardableResult
    private func backUp(adding name: String, keeping count: Int = .max) async throws -> [Int] {
        try cluster.apply(ScriptedCluster.account(name))
        return try await Pruning.keep(count, through: cluster.backUp(), in: cluster.store)
    }

    private func numbers() async throws -> [Int] { try await cluster.store.manifests().map(\.number) }

    @Test("What was erased leaves the place with the last backup that has it")
    func erasure() async throws {
        let (kept, eve) = (FileID(UUID128(high: 0, low: 1)), UserID(foldedUsername: "eve"))
        try cluster.upload(kept, "kept bytes")
        try cluster.upload(file, "regrettable bytes")
        try cluster.apply(ScriptedCluster.account("eve", hash: "regrettable hash"))
        try await backUp(adding: "ada")
        try cluster.remove(file)
        try cluster.apply(Command(ChangeAccountCommand(eve, .deleted(.removeMessages))))
        #expect(try await backUp(adding: "bob", keeping: 2) == [])
        #expect(try await cluster.restore(1).files[file]?.stage == .stored)
        #expect(try await backUp(adding: "cyd", keeping: 2) == [1])
        #expect(try !ScriptedCluster.finds("regrettable", in: cluster.place))
        for number in 2...3 {
            #expect(try await ScriptedCluster.finds("kept bytes", in: cluster.restore(number).directory + "/files"))
        }
        let error = await #expect(throws: NodeRunError.self) { try await cluster.restore(1) }
        #expect(error?.message.hasSuffix("has only the backups 2 to 3") == true)
    }

    @Test("It removes what killed runs have left, and nothing that no backup wrote")
    func leftovers() async throws {
        for name in ["ada", "bob"] { try await backUp(adding: name) }
        let (medium, digest) = (try cluster.store.medium, String(repeating: "a", count: 64))
        // A pruning was killed after its first step, and a backup while it wrote.
        try await medium.remove(["backups/1"])
        let left = ["snapshots/3/\(digest)", "snapshots/3/\(digest).1.tmp"]
        let foreign = ["notes", "backups/notes", "snapshots/1/notes", "snapshots/x/\(digest)", "objects/a/\(digest)"]
        for key in left + foreign { try await medium.write(Data(), to: key) }
        #expect(try await numbers() == [2])
        #expect(try await backUp(adding: "cyd", keeping: 1) == [2])
        for key in left + foreign { #expect(try await (medium.read(key) != nil) == foreign.contains(key), "\(key)") }
        #expect(try await cluster.restoredNames() == ["ada", "bob", "cyd"])
    }

    @Test("It spares a run that began after its backup, however late it comes", arguments: [false, true])
    func laterRun(hasFinished: Bool) async throws {
        try cluster.upload(file, "some bytes")
        let first = try await cluster.backUp()
        try cluster.apply(ScriptedCluster.account("ada"))
        let second = try await cluster.backUp {
            if $0 is AccountsRead, !hasFinished { _ = try await Pruning.keep(1, through: first, in: cluster.store) }
        }
        for newest in [second, first] { _ = try await Pruning.keep(1, through: newest, in: cluster.store) }
        #expect(try await cluster.restoredNames() == ["ada"])
    }

    @Test("A run that began before its backup does not count, and says so")
    func earlierRun() async throws {
        try cluster.upload(file, "some bytes")
        try await backUp(adding: "ada")
        let error = await #expect(throws: NodeRunError.self) {
            try await cluster.backUp { read in
                if read is CloseSnapshotRead {
                    try cluster.remove(file)
                    try await backUp(adding: "bob", keeping: 1)
                }
            }
        }
        #expect(error?.exitCode == 73)
        #expect(try await cluster.restoredNames() == ["ada", "bob"])
    }

    @Test("After a tie, which only a bucket allows, it waits for the next backup")
    func tie() async throws {
        try await backUp(adding: "ada")
        try await cluster.store.medium.write(Data(), to: "claims/\(ObjectName(of: Data(), in: 2))")
        #expect(try await backUp(adding: "bob", keeping: 1) == [])
        let stale = try #require(try await cluster.store.medium.read("latest"))
        #expect(try await backUp(adding: "cyd", keeping: 1) == [1, 2])
        // The other run's last write arrives only now.
        try await cluster.store.medium.write(stale, to: "latest")
        #expect(try await cluster.restoredNames() == ["ada", "bob", "cyd"])
    }

    @Test("It removes nothing while a backup that it must keep is damaged")
    func damage() async throws {
        for name in ["ada", "bob"] { try await backUp(adding: name) }
        try await cluster.store.medium.write(Data("other".utf8), to: "backups/2")
        let error = await #expect(throws: NodeRunError.self) { try await backUp(adding: "cyd", keeping: 2) }
        #expect(error?.message.hasPrefix("backup 3 counts") == true)
        #expect(try await cluster.restoredNames(1) == ["ada"])
    }

    @Test("It removes nothing if the new backup shares a file that is lost")
    func lostFile() async throws {
        try cluster.upload(file, "some bytes")
        let first = try await cluster.backUp()
        let lists = first.parts.flatMap(\.blobs)
        let blobs = try await cluster.store.list(try #require(lists.first), of: SavedBlob.self)
        try await cluster.store.medium.remove(blobs.flatMap { $0.objects ?? [] }.map(\.key))
        let error = await #expect(throws: NodeRunError.self) { try await backUp(adding: "ada", keeping: 1) }
        #expect(error?.message.contains("--full") == true)
        #expect(try await numbers() == [1, 2])
    }

    /// Version 1.5 let a cluster that had lost its data write to the place of the real backups.
    @Test("The newest backup of an unrelated cluster stays")
    func unrelatedCluster() async throws {
        try cluster.upload(file, "some bytes")
        for name in ["ada", "bob"] { try await backUp(adding: name) }
        var empty = try await cluster.store.manifest(numbered: 2)
        empty.number = 3
        empty.cluster.id = "2"
        empty.parts = [BackupManifest.Part()]
        try await cluster.store.commit(empty, after: cluster.store.newest())
        cluster.id.set("2")
        try cluster.remove(file)
        #expect(try await backUp(adding: "cyd", keeping: 1) == [1, 3])
        #expect(try await backUp(adding: "dan", keeping: 1) == [4])
        #expect(try await cluster.restoredNames(2) == ["ada", "bob"])
        #expect(try await ScriptedCluster.finds("some bytes", in: cluster.restore(2).directory + "/files"))
    }

    @Test("A restored cluster removes the backups of its own past, but not of a stranger", arguments: [true, false])
    func restoredCluster(isRelated: Bool) async throws {
        let first = UUID128(high: 0, low: 1)
        cluster.id.set(first.description)
        try await backUp(adding: "ada")
        let origin = isRelated ? first : UUID128(high: 0, low: 2)
        cluster.id.set(ClusterLineage.restoring(origin, unique: .zero, milliseconds: 1).description)
        #expect(try await backUp(adding: "bob", keeping: 1) == (isRelated ? [1] : []))
    }

    @Test("Backups of format 1 go together")
    func format1() async throws {
        for name in ["first", "second"] { try await cluster.backUpInFormat1(name) }
        #expect(try await backUp(adding: "ada", keeping: 2) == [])
        #expect(try await cluster.restoredNames(2) == ["first", "second"])
        #expect(try await backUp(adding: "bob", keeping: 2) == [1, 2])
        #expect(try await numbers() == [3, 4])
        #expect(try !ScriptedCluster.finds("second", in: cluster.place))
    }
}
