package import RoostCore
import RoostNode

/// Nodes that join, leave and are removed while the cluster runs.
extension SimulationCluster {
    /// The delay between attempts to join, leave or remove.
    private static let retry: UInt64 = 500_000_000

    /// Adds a machine, whose node keeps asking to join and then starts.
    package func join(_ id: NodeID) throws {
        guard try prepareToJoin(id) else { return }
        note("\(id) wants to join")
        askToJoin(id)
    }

    private func askToJoin(_ id: NodeID) {
        let own = configuration(of: id)
        guard isJoining(id), let member = own.node(id).map({ RingMember($0, speaks: own.speaks) }) else { return }
        ask(anyRunning) {
            await $0.join(member)
        } then: { [weak self] result in
            if case .success(let grant) = result { self?.taken(in: id, grant) }
        }
        executor.schedule(after: Self.retry) { [weak self] in self?.askToJoin(id) }
    }

    private func taken(in id: NodeID, _ grant: JoinGrant) {
        guard isJoining(id) else { return }
        note("\(id) joins, ring \(grant.ring.version)")
        do { try joined(id, grant) } catch { note("\(id) can't start: \(error)") }
    }

    /// The node gives away what it has, and ends.
    package func leave(_ id: NodeID) {
        note("\(id) is to leave")
        leavers.insert(id)
        until { [weak self] in
            self?.nodeIDs.contains(id) != true
        } ask: {
            await $0.leave(id)
        }
    }

    /// The machine is gone permanently, and the operator says so.
    package func remove(_ id: NodeID) {
        kill(id)
        note("\(id) is gone for good")
        gone(id)
        until {
            false
        } ask: {
            await $0.remove(id, force: false)
        }
    }

    /// All simulated nodes are on one host, so it takes `force`.
    package func setReplication(_ copies: Int) {
        note("replication is to be \(copies)")
        wantedReplication = copies
        expect(copies: copies)
        until {
            false
        } ask: {
            await $0.setReplication(copies, force: true)
        }
    }

    func expect(copies: Int) {
        replication = min(copies, replication.lowerBound)...max(copies, replication.upperBound)
    }

    private func until(
        _ isOver: @escaping () -> Bool,
        ask body: @escaping @Sendable (Node) async -> Result<Void, RingRefusal>
    ) {
        deedsUnderWay += 1
        ask(again: Deed(isOver: isOver, body: body))
    }

    private func ask(again deed: Deed) {
        guard !deed.isDone, !deed.isOver() else {
            deedsUnderWay -= 1
            return
        }
        ask(anyRunning, deed.body) { result in if case .success = result { deed.isDone = true } }
        executor.schedule(after: Self.retry) { [weak self] in self?.ask(again: deed) }
    }

    var anyRunning: NodeID {
        let up = nodeIDs.filter { running[$0] != nil }
        return up.isEmpty ? "none" : up[Int(executor.random(0...UInt64(up.count - 1)))]
    }

    /// Every node that is there has the same ring, and all replicas are where it wants them.
    package var isSettled: Bool { unsettled().isEmpty }

    /// Describes what has not settled yet.
    package func unsettled() -> [String] {
        var found: [String] = []
        if isAnybodyJoining { found.append("somebody joins") }
        if deedsUnderWay > 0 { found.append("an operator waits") }
        let versions = Set(nodeIDs.map { id in onNode(id) { $0.ringVersion } ?? 0 }).sorted()
        if versions.count != 1 { found.append("rings \(versions)") }
        return found + nodeIDs.flatMap { id in onNode(id) { $0.unsettled() } ?? ["\(id) is down"] }
    }
}

private final class Deed: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    typealias Body = @Sendable (Node) async -> Result<Void, RingRefusal>
    let isOver: () -> Bool
    let body: Body
    var isDone = false

    init(isOver: @escaping () -> Bool, body: @escaping Body) {
        self.isOver = isOver
        self.body = body
    }
}
