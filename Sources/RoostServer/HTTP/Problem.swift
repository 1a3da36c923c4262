package import NIOHTTP1
package import RoostChat
package import RoostProtocol

/// An error as RFC 9457 ("Problem Details for HTTP APIs") has it, with a `code` for programs.
package struct Problem: Error, Sendable, Equatable {
    package var status: HTTPResponseStatus
    /// Lower-case words joined by `_`; stable.
    package var code: String
    /// For people; says what to change.
    package var detail: String
    package var retryAfterSeconds: Int?
    /// It says why a request is unauthorized, if the client must act on that.
    private(set) var reason: String?
    /// Further headers.
    private var headers = HTTPHeaders()

    package init(_ status: HTTPResponseStatus, _ code: String, _ detail: String, retryAfterSeconds: Int? = nil) {
        self.status = status
        self.code = code
        self.detail = detail
        self.retryAfterSeconds = retryAfterSeconds
    }

    package func adding(_ headers: HTTPHeaders) -> Problem {
        var problem = self
        problem.headers.add(contentsOf: headers)
        return problem
    }

    var reply: Response {
        let json = JSONText.object {
            $0.field("type", "about:blank")
            $0.field("title", status.reasonPhrase)
            $0.field("status", Int(status.code))
            $0.field("detail", detail)
            $0.field("code", code)
            $0.field("reason", ifPresent: reason)
        }
        var reply = Response(status: status, body: json.bytes)
        reply.headers.add(name: "content-type", value: "application/problem+json")
        if let retryAfterSeconds { reply.headers.add(name: "retry-after", value: String(retryAfterSeconds)) }
        reply.headers.add(contentsOf: headers)
        return reply
    }
}

extension Problem {
    package static func invalid(_ detail: String) -> Problem { Problem(.badRequest, "invalid_field", detail) }

    package static func missing(_ field: String) -> Problem {
        Problem(.badRequest, "missing_field", "\(field) is missing")
    }

    package static func unauthorized(_ detail: String) -> Problem {
        Problem(.unauthorized, "unauthorized", detail).adding(["www-authenticate": "Bearer"])
    }

    /// A client that gets this removes what it has stored of the account, so it must never rest on old knowledge.
    package static func signedOut(_ reason: SignOutReason, _ detail: String = "the token is revoked") -> Problem {
        var problem = reason == .disabled ? Problem(.accountDisabled) : .unauthorized(detail)
        problem.reason = reason.rawValue
        return problem
    }

    package static let signOnRequired = Problem(
        .forbidden, "sign_on_required", "this token works again once its user has signed on at the identity provider",
        retryAfterSeconds: 30)

    static func invalidHTTP(_ detail: String) -> Problem { Problem(.badRequest, "invalid_http", detail) }

    package static func conflict(_ detail: String) -> Problem { Problem(.conflict, "conflict", detail) }

    /// Refuses a credential that a restore has brought back, because it may have been revoked after the backup.
    /// - Parameter credentials: the name of that kind of credential, in the plural.
    package static func rehearsal(refusing credentials: String) -> Problem {
        Problem(
            .forbidden, "rehearsal",
            "this server was restored from a backup, and \(credentials) work only once its operator has run "
                + "roost take-over")
    }

    package static func limitExceeded(_ detail: String) -> Problem { Problem(.badRequest, "limit_exceeded", detail) }

    /// - Parameter wait: nanoseconds.
    package static func rateLimited(_ detail: String, _ wait: UInt64 = 1_000_000_000) -> Problem {
        Problem(
            .tooManyRequests, "rate_limited", detail,
            retryAfterSeconds: Int(clamping: (wait + 999_999_999) / 1_000_000_000))
    }

    package static func forbidden(_ detail: String) -> Problem { Problem(.forbidden, "forbidden", detail) }

    package static func unavailable(_ detail: String) -> Problem {
        Problem(.serviceUnavailable, "unavailable", detail, retryAfterSeconds: 1)
    }

    static let tooLarge = Problem(.payloadTooLarge, "too_large", "the body is larger than this server allows")
    static let connectionClosed = unavailable("the connection was closed")
    static let notJSON = Problem(
        .unsupportedMediaType, "not_json", "the body must be JSON, sent with Content-Type: application/json")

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
}

extension Problem {
    static var screenedOut: Problem {
        Problem(.forbidden, "rejected", "the before_send hook did not accept the message")
    }
}
