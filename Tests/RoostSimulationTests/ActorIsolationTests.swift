import Foundation
import RoostSimulation
import Testing

@testable import RoostNode

@Suite struct ActorIsolationTests {
    @Test func enteringAnActorOutsideItsExecutorEndsTheProcess() async throws {
        let result = await #expect(processExitsWith: .failure, observing: [\.standardErrorContent]) {
            let cluster = try SimulationCluster(seed: 1, nodes: 1, partitions: 1) { $0.replication = 1 }
            try cluster.startAll()
            let node = try #require(cluster.running.values.first?.node)
            #expect(cluster.onNode(node.nodeID) { $0.onCore { $0.sessionCount } } == 0)
            FileHandle.standardError.write(Data("entering from outside".utf8))
            _ = node.onCore { $0.sessionCount }
        }
        let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
        #expect(errors.contains("entering from outside"))
    }
}
