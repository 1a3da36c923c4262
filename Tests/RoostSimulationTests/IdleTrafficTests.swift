import RoostChat
import RoostSimulation
import RoostTesting
import Testing

@Suite(.simulated) struct IdleTrafficTests {
    /// The transport's pings are not simulated. They add 0.4 packets a second in each direction.
    @Test func nineIdleNodesShareTheirPackets() throws {
        let world = try World(seed: 1, nodes: 9, partitions: 32)
        // The leaderships spread, and the groups fall asleep.
        world.run(15_000)
        var packets = 0
        var clocks = 0
        world.cluster.network.onSend = { _, _, frames in
            packets += 1
            for case .clock in frames { clocks += 1 }
        }
        world.run(6_000)
        let directionSeconds = 9.0 * 8 * 6
        print("\(Double(packets) / directionSeconds) packets a second from each idle node to each other")
        #expect(Double(packets) / directionSeconds < 6.6)
        #expect(abs(Double(clocks) / directionSeconds - 1) < 0.1)
    }
}
