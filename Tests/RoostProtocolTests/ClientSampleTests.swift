import NIOCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostCore
@testable import RoostProtocol
@testable import RoostSamples

/// Random values of every operation that a client can send.
@Suite struct ClientSampleTests {
    @Test func everyOperationSurvivesARoundTripAndDamage() throws {
        var source = SampleSource(seed: 7)
        for _ in 0..<2_000 {
            let frame = ClientFrame.sample(from: &source)
            var text = frame.text
            try #require(try ClientFrame(parsing: text, contentLimit: 1_000) == frame)

            text.setInteger(UInt8(source.below(256)), at: source.below(text.readableBytes))
            guard let damaged = try? ClientFrame(parsing: text, contentLimit: 1_000) else { continue }
            let again = damaged.text
            try #require(try ClientFrame(parsing: again, contentLimit: 1_000) == damaged)
        }
    }
}
