internal import Foundation
internal import RoostChat
internal import RoostCore
internal import RoostSystem

/// Finds a replica from which a backup can read a snapshot of one partition. It prefers the leader, and otherwise uses
/// any other voter.
struct SnapshotSource: Sendable {
    /// Why a replica gave no snapshot.
    private enum Obstacle: Error {
        case busy
        case noRoom
        case unavailable
    }

    /// How long to wait for a replica that is busy making this snapshot or others, before the next replica is asked.
    private static let turn: Duration = .seconds(15)
    /// How long the search goes on while some replica is busy.
    private static let maxWait: Duration = .seconds(3_600)
    /// How many times all replicas are asked while none of them is busy. That takes longer than the restart of a
    /// replica or an election.
    private static let maxRounds: Int = 5

    private let partition: PartitionID
    private let client: DataClient
    /// The replica that has the snapshot open.
    private(set) var replica: DataClient.Replica = .leader
    /// The replicas that have lost a snapshot while it was being read, the most recent last. They are asked after the
    /// others.
    private var unreliable: [DataClient.Replica] = []

    init(_ partition: PartitionID, _ client: DataClient) {
        self.partition = partition
        self.client = client
    }

    /// Records that the open snapshot could not be read to its end, so that the next `open` prefers other replicas.
    mutating func lost() { unreliable = unreliable.filter { $0 != replica } + [replica] }

    /// Opens a snapshot that includes the log entry at `index`.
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
                // Making a large snapshot takes longer than one request may last, so one failure is tolerated. A
                // working replica says on the next request that it is busy.
                if exchange(&hasFailed, with: true) { throw Obstacle.unavailable }
            }
            try await client.pause(pause)
            waited += pause
            pause = min(pause * 2, .milliseconds(500))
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
