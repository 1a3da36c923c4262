import RoostChat
import RoostModel
import RoostProtocol

/// The `error` frames with which a client's message, or its change to a message, is refused.
extension ServerError {
    static let tooFastDetail = "the user sends more messages or bytes a second than allowed"

    static func tooFast(_ id: MessageID?, retryAfter delay: UInt32) -> ServerError {
        ServerError(code: .rateLimited, detail: tooFastDetail, retryAfterMilliseconds: delay, id: id)
    }

    static func tooManyPending(_ id: MessageID?) -> ServerError {
        ServerError(code: .rateLimited, detail: "too many sends not yet answered", retryAfterMilliseconds: 250, id: id)
    }

    /// Returns an error that asks the client to send the message or change again after `delay` milliseconds.
    static func retry(_ id: MessageID?, _ reason: SendHalt.Reason, after delay: UInt32 = 250) -> ServerError {
        switch reason {
        case .unavailable:
            let detail = Rejection.unavailable.toldToDevice.detail
            return ServerError(code: .unavailable, detail: detail, retryAfterMilliseconds: delay, id: id)
        case .rateLimited:
            let detail = "this message or an earlier one came too fast: send the refused ones again, in order"
            return ServerError(code: .rateLimited, detail: detail, retryAfterMilliseconds: delay, id: id)
        }
    }

    /// Creates the error for the result of checking whether the user may write to a recipient. Returns nil if they may.
    init?(_ reception: Reception, id: MessageID?) {
        switch reception {
        case .welcome: return nil
        case .refused: self.init(code: .notAllowed, detail: "to_user: they do not accept messages from you", id: id)
        case .stranger: self.init(code: .notAllowed, detail: "to_user: \(Reception.strangerRule)", id: id)
        case .blocked: self.init(code: .notAllowed, detail: "you have blocked this user", id: id)
        case .unknownUser: self.init(code: .unknownUser, detail: "to_user: there is no such user", id: id)
        case .unavailable: self = .retry(id, .unavailable)
        }
    }

    /// Creates the error for a rejection by the leader.
    /// - Parameter command: the rejected command. It is nil for a message that has been proposed, because the session
    ///   does not keep its command.
    init(_ rejection: Rejection, of command: SendCommand?, id: MessageID?) {
        let (code, detail) =
            command?.explanation(of: rejection) ?? Self.explanation(of: rejection, to: command)
            ?? rejection.toldToDevice
        let delay: UInt32? = code == .unavailable ? 250 : code == .rateLimited ? 1_000 : nil
        self.init(code: code, detail: detail, retryAfterMilliseconds: delay, id: id)
    }

    /// Explains the rejections that mean one thing for a message and another for a change.
    private static func explanation(of rejection: Rejection, to command: SendCommand?)
        -> (code: ErrorCode, detail: String)?
    {
        guard let command, let change = command.change else {
            guard rejection == .unknownMessage else { return nil }
            return (.unknownMessage, "reply_to: there is no such message that you can read")
        }
        guard rejection == .notAllowed else { return nil }
        guard command.conversation.isDerived else { return (.notAllowed, "seq: this message is not yours to change") }
        // The text must not reveal a block, which is the only reason for which a direct conversation refuses a
        // reaction. So it stays vague.
        let closed = "this conversation takes no changes to this message from you at the moment"
        let needsAuthor = change.kind == .edit || change.kind == .delete
        return (.notAllowed, needsAuthor ? "seq: either you did not send it, or \(closed)" : "seq: \(closed)")
    }
}
