import NIOCore
import RoostSystem
import Testing

@Suite struct LogGateTests {
    @Test func theLogIsNotFlooded() {
        var gate = LogGate()
        let start = NIODeadline.uptimeNanoseconds(1_000_000_000)
        let seen = [("x", 0), ("x", 9), ("y", 9), ("x", 10)].map { gate.admits($0.0, at: start + .seconds($0.1)) }
        #expect(seen == [true, false, true, true])
        var admitted = 0
        for source in 0..<1_000 where gate.admits("\(source)", at: start + .seconds(11)) { admitted += 1 }
        #expect(admitted < 256)
    }
}
