package import NIOCore
package import RoostCore
package import RoostModel

/// What one node tells all others about a voice call. The news always carries the call's whole state, so that a WebRTC
/// signal cannot overtake the news that the call was accepted.
package struct CallNews: FrameItem, Sendable, Equatable, WireRecord {
    package var call: VoiceCall
    /// The device from which the node has just heard. It is nil if the news is the call's state as announced by the
    /// partition's leader.
    package var party: VoiceCall.Party?
    /// The WebRTC signal that `party` sends to the call's other device, if any.
    package var signal: ByteBuffer?
    /// Whether `party` has reached the other device.
    package var isConnected: Bool = false

    package init(_ call: VoiceCall, from party: VoiceCall.Party? = nil, signal: ByteBuffer? = nil) {
        self.call = call
        self.party = party
        self.signal = signal
    }

    static var tag: UInt8 { 0x5a }
    static func frame(_ items: [Self]) -> PeerFrame { .voiceCalls(items) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.call, $0.party, Widened($0.signal, $0.isConnected ? Connected() : nil)) }) {
            var news = Self($0, from: $1, signal: $2.first)
            news.isConnected = $2.second != nil
            return news
        }
    }

    private struct Connected: WireEmpty {}
}
