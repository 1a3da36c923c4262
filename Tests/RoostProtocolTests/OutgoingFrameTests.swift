import NIOCore
import RoostProtocol
import Testing

@Suite struct OutgoingFrameTests {
    /// The lengths lie around the two at which a WebSocket frame's header grows.
    @Test(arguments: [1, 9, 10, 99, 100, .max] as [UInt64], [false, true])
    func aDeliveryIsSentLikeItsText(n: UInt64, isChange: Bool) {
        var frames: [OutgoingFrame] = []
        var expected: ByteBuffer = ByteBuffer()
        for length in Array(80...110) + Array(65_490...65_520) {
            let tail: String = String(repeating: "x", count: length)
            let text: ByteBuffer = ByteBuffer(
                string: #"{"op":"\#(isChange ? "changed" : "message")","n":\#(n),\#(tail)"#)
            let delivery: OutgoingFrame = OutgoingFrame(
                isChange ? .changed : .message, n: n, tail: ByteBuffer(string: tail))
            #expect(delivery.text == text && delivery.count == text.readableBytes)
            frames += [delivery, OutgoingFrame(text)]
            for _ in 0..<2 { WebSocketFrames.write(.text, text, into: &expected) }
        }
        #expect(OutgoingFrame.encode(frames) == expected)
    }
}
