package import NIOCore
package import RoostModel

/// A frame in which a client starts, accepts, ends or otherwise controls a voice call. In this file, "call" always
/// means a voice or video call.
package struct ClientCall: ClientOperation, Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        /// Starts a call. `to` is the id or the username of the user who is called.
        case start(MessageID, to: String, isVideo: Bool)
        /// Accepts a call.
        case answer(VoiceCall.Key, id: MessageID?)
        case decline(VoiceCall.Key, isBusy: Bool)
        case end(VoiceCall.Key, hasFailed: Bool = false)
        /// Says that the device is still in the call, and asks for the call's state.
        case alive(VoiceCall.Key, isConnecting: Bool = false)
        /// Sends signalling data, which can be any JSON value, to the call's other device.
        case signal(VoiceCall.Key, ByteBuffer)
    }

    package static let maxSignalBytes: Int = 32_768

    package var kind: Kind

    package init(_ kind: Kind) { self.kind = kind }

    /// The call's id. Error frames include it, so that the client knows which call they are about.
    package var id: MessageID {
        switch kind {
        case .start(let id, _, _): id
        case .answer(let key, _), .decline(let key, _), .end(let key, _), .alive(let key, _), .signal(let key, _):
            key.id
        }
    }

    package var op: String {
        switch kind {
        case .start: "call.start"
        case .answer: "call.answer"
        case .decline: "call.decline"
        case .end: "call.end"
        case .alive: "call.alive"
        case .signal: "call.signal"
        }
    }

    static var ops: [String] { ["call.start", "call.answer", "call.decline", "call.end", "call.alive", "call.signal"] }
    var frame: ClientFrame { .call(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        switch input.op {
        case "call.start":
            kind = try .start(
                json.required("id"), to: json.required("to_user"), isVideo: json.optional("video") ?? false)
        case "call.answer": kind = try .answer(VoiceCall.Key(json), id: json.optional("answer_id"))
        case "call.decline": kind = try .decline(VoiceCall.Key(json), isBusy: json.optional("busy") ?? false)
        case "call.end": kind = try .end(VoiceCall.Key(json), hasFailed: json.optional("failed") ?? false)
        case "call.alive": kind = try .alive(VoiceCall.Key(json), isConnecting: json.optional("connecting") ?? false)
        default:
            let data: ByteBuffer = try json.required("data")
            guard data.readableBytes <= Self.maxSignalBytes else {
                throw FrameError(code: .tooLarge, detail: "data must be at most \(Self.maxSignalBytes) bytes")
            }
            kind = .signal(try VoiceCall.Key(json), data)
        }
    }

    package func writeFields(to json: inout JSONText) {
        switch kind {
        case .start(let id, let user, let isVideo):
            json.field("id", id)
            json.field("to_user", user)
            json.field("video", isVideo)
        case .answer(let key, let id):
            key.writeFields(to: &json)
            json.field("answer_id", ifPresent: id)
        case .decline(let key, let isBusy):
            key.writeFields(to: &json)
            json.field("busy", isBusy)
        case .end(let key, let hasFailed):
            key.writeFields(to: &json)
            if hasFailed { json.field("failed", true) }
        case .alive(let key, let isConnecting):
            key.writeFields(to: &json)
            if isConnecting { json.field("connecting", true) }
        case .signal(let key, let data):
            key.writeFields(to: &json)
            json.field("data", data)
        }
    }
}

extension VoiceCall.Key {
    package init(_ json: JSONObject) throws(FrameError) {
        try self.init(json.required("id"), in: json.required("conversation_id"))
    }

    func writeFields(to json: inout JSONText) {
        json.field("id", id)
        json.field("conversation_id", conversation)
    }
}
