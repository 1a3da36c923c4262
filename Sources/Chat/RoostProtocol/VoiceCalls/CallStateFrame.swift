package import NIOCore
package import RoostModel

/// Tells a session the state of a voice call. In this file, "call" always means a voice or video call.
package struct CallStateFrame: TextFrame, Sendable {
    private let key: VoiceCall.Key
    private let call: VoiceCall?

    package init(_ call: VoiceCall) {
        key = call.key
        self.call = call
    }
    /// Creates the frame for a call that the server does not know. The client is told that the call has ended.
    package init(unknown key: VoiceCall.Key) {
        self.key = key
        call = nil
    }

    package var op: String { "call" }

    package func writeFields(to json: inout JSONText) {
        key.writeFields(to: &json)
        json.field("state", (call?.state ?? .ended).name)
        guard let call else { return }
        json.field("video", call.isVideo)
        json.field("caller_id", call.caller.user)
        json.field("caller_device_id", call.caller.device)
        json.field("callee_id", call.callee)
        json.field("callee_device_id", call.answer?.device)
        json.field("answer_id", call.answer?.id)
        json.field("started_at", microseconds: call.startedAt)
        json.field("answered_at", microseconds: call.answer?.at)
        json.field("outcome", call.end?.outcome.name)
        if call.hasFailed { json.field("failed", true) }
    }
}

/// Relays signalling data from one device of a call to the other.
package struct CallSignalFrame: TextFrame, Sendable {
    private let key: VoiceCall.Key
    private let data: ByteBuffer

    package init(_ data: ByteBuffer, in key: VoiceCall.Key) {
        self.key = key
        self.data = data
    }

    package var op: String { "call.signal" }

    package func writeFields(to json: inout JSONText) {
        key.writeFields(to: &json)
        json.field("data", data)
    }
}
