internal import Foundation
internal import RoostChat
internal import RoostCore
internal import RoostServer

/// Finds a replica that gives a snapshot of one partition: the leader if it can, and otherwise any other voter.
struct SnapshotSource: Sendable {
    /// Why a replica gave no snapshot.
    private enum Obstacle: Error {
        case busy
        case noRoom
        case unavailable
    }

    /// How long a replica is waited for while it makes this snapshot or others, before the next one is asked.
    private static let turn: Duration = .seconds(15)
    /// How long the search goes on while some replica is busy.
    private static let maxWait: Duration = .seconds(3_600)
    /// How many times all replicas are asked while none is. A restart of a replica or an election takes less.
    private static let maxRounds: Int = 5

    private let partition: PartitionID
    private let client: DataClient
    /// The replica that has the snapshot open.
    private(set) var replica: DataClient.Replica = .leader
    /// Replicas that have lost a snapshot on the way, the latest last. They are asked after the others.
    private var unreliable: [DataClient.Replica] = []

    init(_ partition: PartitionID, _ client: DataClient) {
        self.partition = partition
        self.client = client
    }

    /// Call it if the snapshot could not be read to its end.
    mutating func lost() { unreliable = unreliable.filter { $0 != replica } + [replica] }

    /// Opens a snapshot that has the entry at `index`.
    mutating func open(from index: UInt64) async throws -> SnapshotHeader {
        var waited = Duration.zero
        var rounds = 0
        var obstacles: [DataClient.Replica: Obstacle] = [:]
        func ask(_ candidate: DataClient.Replica, _ source: Self) async throws -> SnapshotHeader? {
            do { return try await source.open(from: index, at: candidate) } catch let obstacle as Obstacle {
                obstacles[candidate] = obstacle
                if obstacle == .busy { waited += Self.turn }
                return nil
            }
        }
        while true {
            replica = .leader
            if !unreliable.contains(.leader), let header = try await ask(.leader, self) { return header }
            let voters = try await client.voters(of: partition).map(DataClient.Replica.node)
            for candidate in voters.filter({ !unreliable.contains($0) }) + unreliable {
                replica = candidate
                if let header = try await ask(candidate, self) { return header }
            }
            let asked = voters.isEmpty ? [.leader] : voters
            if !asked.contains(where: { obstacles[$0] == .busy }) { rounds += 1 }
            let isHopeless = asked.allSatisfy { obstacles[$0] == .noRoom }
            guard rounds < Self.maxRounds, waited < Self.maxWait, !isHopeless else {
                throw failure(asked.map { ($0, obstacles[$0] ?? .unavailable) })
            }
            try await client.pause(.seconds(1))
        }
    }

    private func open(from index: UInt64, at replica: DataClient.Replica) async throws -> SnapshotHeader {
        var waited = Duration.zero
        var pause = Duration.milliseconds(10)
        var hasFailed = false
        while waited < Self.turn {
            do {
                if let header = try await client.ask(OpenSnapshotRead(from: index), of: partition, at: replica) {
                    return header
                }
            } catch let refusal as DataClient.Refusal where refusal.code == "limit_exceeded" {
                throw Obstacle.noRoom
            } catch let refusal as DataClient.Refusal where refusal.isTemporary {
                // A large snapshot takes longer than one call. Its replica then says that it is busy.
                if exchange(&hasFailed, with: true) { throw Obstacle.unavailable }
            }
            try await client.pause(pause)
            (waited, pause) = (waited + pause, min(pause * 2, .milliseconds(500)))
        }
        throw Obstacle.busy
    }

    private func failure(_ obstacles: [(DataClient.Replica, Obstacle)]) -> NodeRunError {
        let causes = obstacles.map { replica, obstacle in
            switch obstacle {
            case .busy: "\(replica) stays busy"
            case .noRoom: "\(replica) has no room for a temporary copy of it"
            case .unavailable: "\(replica) is down, behind or damaged"
            }
        }
        let lacksRoom = obstacles.contains { $0.1 == .noRoom }
        let cure = lacksRoom ? "Make room in a data directory that has none" : "Get one of them to serve"
        return NodeRunError(
            .unavailable,
            "no replica can give partition \(partition): \(causes.joined(separator: ", ")). \(cure), and try again")
    }
}
