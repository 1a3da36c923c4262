import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostAPI
import RoostCore
import RoostModel
import RoostStorage
import Testing

@testable import RoostBackup
@testable import RoostChat
@testable import RoostSystem

/// A backup of a partition whose leader `a` and followers `b` and `c` may be unable to give it.
@Suite struct BackupSourceTests {
    enum Trouble: CaseIterable, Sendable {
        case noRoom, down, busy, diesMidway, forgetsSnapshots
    }

    private let cluster: ScriptedCluster
    /// The nodes that have given pieces.
    private let sources: NIOLockedValueBox<Set<String>> = NIOLockedValueBox([])

    init() throws {
        cluster = try ScriptedCluster()
        for number in 0..<100 { try cluster.apply(ScriptedCluster.account("user-\(number)")) }
    }

    private func client(_ troubles: [String: Trouble], losses: [String] = []) -> DataClient {
        let healthy = cluster.client()
        let endpoint: DataClient.Endpoint = { [sources] method, target, body in
            if target.hasSuffix("losses") { return (200, Array(try JSONEncoder().encode(["losses": losses]))) }
            let fields = (try? JSONDecoder().decode([String: String].self, from: Data(body ?? []))) ?? [:]
            let (text, node) = (fields["request"] ?? "", fields["node"].map { $0.isEmpty ? "a" : $0 } ?? "")
            let piece = target.hasSuffix("piece") ? SnapshotPieceRead(base64URL: text) : nil
            let read = piece == nil ? ReadRequest(base64URL: text)?.read : nil
            if read is VotersRead {
                return (200, Array(try VotersRead().answer(["a", "b", "c"]).get().readableBytesView))
            }
            switch troubles[node] {
            case .noRoom: return (400, Array(#"{"status":400,"code":"limit_exceeded","detail":""}"#.utf8))
            case .down: return (503, [])
            case .busy: return (200, Array(try OpenSnapshotRead(from: 0).answer(nil).get().readableBytesView))
            case .diesMidway where piece?.number ?? 0 > 0: return (503, [])
            case .forgetsSnapshots where piece != nil: return (404, [])
            default: break
            }
            if piece?.number ?? 0 > 0 { sources.withLockedValue { _ = $0.insert(node) } }
            guard target.hasPrefix("/admin/data/") else { return (404, []) }
            return (200, try await healthy.call(method, String(target.dropFirst("/admin/data/".count)), body))
        }
        return DataClient([endpoint], bytesPerSecond: 1e9, patience: .zero)
    }

    @Test func theLeaderIsAskedFirst() async throws {
        _ = try await Backup.take(from: client([:]), to: cluster.store)
        #expect(sources.value == ["a"])
    }

    @Test(arguments: Trouble.allCases) func itIsTakenFromTheReplicaThatCanGiveIt(trouble: Trouble) async throws {
        _ = try await Backup.take(from: client(["a": trouble, "b": trouble]), to: cluster.store)
        #expect(try await cluster.restoredNames().count == 100)
        #expect(sources.value == ["c"])
    }

    @Test func ifNoneCanItSaysWhy() async throws {
        let error = await #expect(throws: NodeRunError.self) {
            _ = try await Backup.take(from: client(["a": .noRoom, "b": .down, "c": .noRoom]), to: cluster.store)
        }
        #expect(
            error?.message == "no replica can give partition 0: a has no room for a temporary copy of it, b is down, "
                + "behind or damaged, c has no room for a temporary copy of it. Make room in a data directory that has "
                + "none, and try again")
        #expect(try await cluster.store.newest() == nil)
    }

    @Test func whatTheClusterHasLostIsNamedAndTheRestIsSaved() async throws {
        let losses = ["partition 0: a device"]
        #expect(try await Backup.take(from: client([:], losses: losses), to: cluster.store).losses == losses)
        #expect(try await cluster.restoredNames().count == 100)
    }
}
