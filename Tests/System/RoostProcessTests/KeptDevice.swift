import Testing

struct KeptCall {
    let id: String
    let conversation: String
}

/// A user's session, whose methods wait for the node's answer.
struct KeptDevice {
    let account: Account
    let session: WireSession

    /// Sends a message or a change, and returns its seq.
    @discardableResult
    func submit(_ fields: String, in conversation: String) async throws -> Int {
        let id: String = newID()
        try session.text(#"{"id":"\#(id)","conversation_id":"\#(conversation)",\#(fields)}"#)
        let answer: JSON = try await session.answer(to: id)
        return try answer["seq"].int.orThrow("\(fields): \(answer)")
    }

    func ring(_ user: String, video: Bool) async throws -> KeptCall {
        let id: String = newID()
        try session.text(#"{"op":"call.start","id":"\#(id)","to_user":"\#(user)","video":\#(video)}"#)
        let ringing: JSON = try await frame(ofCall: id, in: "ringing")
        return KeptCall(id: id, conversation: try #require(ringing["conversation_id"].string))
    }

    /// - Parameter fields: further ones, each with a comma before it.
    func act(_ action: String, _ fields: String = "", on call: KeptCall, until state: String) async throws {
        let place: String = #""id":"\#(call.id)","conversation_id":"\#(call.conversation)""#
        try session.text(#"{"op":"call.\#(action)",\#(place)\#(fields)}"#)
        _ = try await frame(ofCall: call.id, in: state)
    }

    private func frame(ofCall id: String, in state: String) async throws -> JSON {
        var found: JSON?
        try await eventually("the call is \(state), after the errors \(session.frames("error"))") {
            found = session.frames("call").first { $0["id"].string == id && $0["state"].string == state }
            return found != nil
        }
        return try #require(found)
    }
}
