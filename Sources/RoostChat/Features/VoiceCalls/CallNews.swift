package import NIOCore
package import RoostCore
package import RoostModel

/// What one node tells all others about a call. It always has the whole call, so that a signal cannot overtake the news
/// that the call was answered.
package struct CallNews: FrameItem, Sendable, Equatable, WireRecord {
    package var call: VoiceCall
    /// The device that has just shown that it is there. Nil if the partition's leader says how the call stands.
    package var party: VoiceCall.Party?
    /// What `party` sends to the call's other device.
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
