/// What went wrong, with a code that programs can compare.
public struct RoostError: Error, Sendable, Equatable, CustomStringConvertible {
    /// The server's codes (`docs/reference/client-protocol.md`) and some of the client's own.
    public struct Code: RawRepresentable, Sendable, Hashable, CustomStringConvertible {
        public let rawValue: String
        public init(rawValue: String) { self.rawValue = rawValue }
        public var description: String { rawValue }

        public static let invalidJSON = Code(rawValue: "invalid_json")
        public static let invalidField = Code(rawValue: "invalid_field")
        public static let unknownConversation = Code(rawValue: "unknown_conversation")
        public static let unknownUser = Code(rawValue: "unknown_user")
        public static let unknownMessage = Code(rawValue: "unknown_message")
        public static let unknownFile = Code(rawValue: "unknown_file")
        public static let unknownInvite = Code(rawValue: "unknown_invite")
        public static let peopleOff: Code = Code(rawValue: "people_off")
        public static let notAllowed = Code(rawValue: "not_allowed")
        public static let notMember = Code(rawValue: "not_member")
        /// The account has a second factor, and no code was given.
        public static let codeRequired: Code = Code(rawValue: "code_required")
        /// The code is wrong, or was used already.
        public static let wrongCode: Code = Code(rawValue: "wrong_code")
        /// The team requires a second factor, and the account has none.
        public static let totpRequired: Code = Code(rawValue: "totp_required")
        /// The token is paused until its user signs on again, on any device.
        public static let signOnRequired: Code = Code(rawValue: "sign_on_required")
        public static let idReused = Code(rawValue: "id_reused")
        /// A scheduled message was sent before it could be changed or deleted.
        public static let alreadySent: Code = Code(rawValue: "already_sent")
        public static let tooLarge = Code(rawValue: "too_large")
        public static let rateLimited = Code(rawValue: "rate_limited")
        public static let unavailable = Code(rawValue: "unavailable")

        /// No server answered. Nothing is known about what was asked for.
        public static let unreachable = Code(rawValue: "unreachable")
        /// Wrong password, or the token expired, was revoked or is missing.
        public static let unauthorized = Code(rawValue: "unauthorized")
        /// A newer session of the same device took over.
        public static let replaced = Code(rawValue: "replaced")
        /// Not answered in time. A send's outcome is unknown: sending again with the same id is safe.
        public static let timeout = Code(rawValue: "timeout")
        /// Too many sends wait already.
        public static let overloaded = Code(rawValue: "overloaded")
        /// The session or client was closed.
        public static let closed = Code(rawValue: "closed")
        /// The device's store can't be opened or written.
        public static let storage = Code(rawValue: "storage")
        /// The node is older than version 1.5. A session ends with this, and does not connect again by itself.
        public static let nodeTooOld = Code(rawValue: "node_too_old")
        /// The other side, or the caller, broke the protocol.
        public static let `protocol` = Code(rawValue: "protocol")
    }

    public let code: Code
    public let detail: String
    /// A retry may succeed and is safe. A send must keep its id.
    public let retryable: Bool
    /// How long to wait before retrying.
    public let retryAfterMilliseconds: Int?
    /// The HTTP status, where an HTTP answer said so.
    public let status: Int?
    /// It is set if a node has refused a token because somebody has ended the access.
    public internal(set) var reason: AccountEnd?

    public init(
        _ code: Code, _ detail: String, retryable: Bool = false, retryAfterMilliseconds: Int? = nil, status: Int? = nil
    ) {
        self.code = code
        self.detail = detail
        self.retryable = retryable
        self.retryAfterMilliseconds = retryAfterMilliseconds
        self.status = status
    }

    public var description: String { "\(detail) (\(code))" }

    /// Rule 2.13 of docs/internals/sdk-behaviour.md says how such a node is recognised.
    static func nodeTooOld(status: Int? = nil) -> RoostError {
        let detail = "this SDK needs Roost 1.5 or later, and the node is older: upgrade the nodes first"
        return RoostError(.nodeTooOld, detail, status: status)
    }
}
