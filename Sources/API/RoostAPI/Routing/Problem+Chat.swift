internal import NIOHTTP1
package import RoostChat
package import RoostHTTPServer
package import RoostProtocol

/// The errors that concern accounts, conversations and messages.
extension Problem {
    /// A client that gets this removes what it has stored of the account, so it must never rest on old knowledge.
    package static func signedOut(_ reason: SignOutReason, _ detail: String = "the token is revoked") -> Problem {
        var problem = reason == .disabled ? Problem(.accountDisabled) : .unauthorized(detail)
        problem.reason = reason.rawValue
        return problem
    }

    package static let signOnRequired = Problem(
        .forbidden, "sign_on_required", "this token works again once its user has signed on at the identity provider",
        retryAfterSeconds: 30)

    /// Refuses a credential that a restore has brought back, because it may have been revoked after the backup.
    /// - Parameter credentials: the name of that kind of credential, in the plural.
    package static func rehearsal(refusing credentials: String) -> Problem {
        Problem(
            .forbidden, "rehearsal",
            "this server was restored from a backup, and \(credentials) work only once its operator has run "
                + "roost take-over")
    }

    init(_ error: FrameError) {
        self.init(error.code == .tooLarge ? .payloadTooLarge : .badRequest, error.code.rawValue, error.detail)
    }

    /// What a partition's refusal means over HTTP.
    package init(_ rejection: Rejection) {
        switch rejection {
        case .unknownConversation:
            self.init(.notFound, "unknown_conversation", "there is no such conversation")
        case .unknownUser: self.init(.notFound, "unknown_user", "there is no such user")
        case .notMember: self.init(.forbidden, "not_member", "only members of the conversation may do this")
        case .notAllowed:
            self.init(.forbidden, "not_allowed", "the member's role in the conversation does not allow this")
        case .idReused: self.init(.conflict, "id_reused", "the id is already used for something else")
        case .screenedOut: self = .screenedOut
        case .conflict: self.init(.conflict, "conflict", "the name or id is already used with other parameters")
        case .limitExceeded: self = .limitExceeded("a limit of this cluster would be exceeded")
        case .invalid: self.init(.badRequest, "invalid_field", "the parameters contradict each other")
        case .accountDisabled: self = .unauthorized("the account is disabled")
        case .unavailable, .outOfOrder:
            self = .unavailable("no answer from a majority of the replicas; the outcome is unknown, try again")
        case .unknownMessage: self.init(.notFound, "unknown_message", "there is no such message")
        case .unknownFile: self.init(.notFound, "unknown_file", "there is no such file, or it is not yours to read")
        case .unknownDevice: self.init(.notFound, "unknown_device", "there is no such device")
        case .unknownKey: self.init(.notFound, "unknown_key", "there is no such key")
        case .unknownInvite: self.init(.notFound, "unknown_invite", "there is no such invite, or it was revoked")
        case .inviteEnded: self.init(.notFound, "unknown_invite", "the invite has expired or is used up")
        case .banned: self.init(.forbidden, "not_allowed", "a banned user cannot be added: unban them first")
        case .silenced: self.init(.forbidden, "not_allowed", "you are silenced in this conversation")
        case .closed: self.init(.forbidden, "not_allowed", rejection.toldToDevice.detail)
        case .blocked: self.init(.forbidden, "not_allowed", "you have blocked this user")
        case .textChanged: self.init(.conflict, "conflict", "the message has been edited meanwhile")
        case .ended: self.init(.forbidden, "not_allowed", "this has ended")
        case .notEditable:
            self.init(.forbidden, "not_allowed", "the server has written this message, so it cannot be edited")
        case .outdated: self.init(.conflict, "outdated", "the node's build is older than the cluster's")
        case .tokenRevoked: self = .unauthorized("the token is revoked")
        case .rateLimited: self = .rateLimited("too much at once")
        }
    }

    static var screenedOut: Problem {
        Problem(.forbidden, "rejected", "the before_send hook did not accept the message")
    }
}
