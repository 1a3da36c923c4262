internal import Logging
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
package import RoostChat
internal import RoostCore
package import RoostHTTPServer
internal import RoostModel
internal import RoostNode

/// Writes audit log lines for what happens to accounts, and for what a team's admins do. An account event names the
/// account by its id, never by its username: an unknown username may be a password that was typed into the wrong field,
/// and a known one must disappear when its account is deleted.
package struct AccountAudit: Sendable {
    package enum Event: String, Sendable {
        case login, registered
        case loginFailed = "login_failed"
        case passwordFailed = "password_failed"
        case codeFailed = "code_failed"
        case passwordChanged = "password_changed"
        case passwordReset = "password_reset"
        case placeholderClaimed = "placeholder_claimed"
        case factorEnabled = "totp_enabled"
        case factorDisabled = "totp_disabled"
        case recoveryCodeUsed = "recovery_code_used"
        case linkFailed = "link_failed"
        case linkApproved = "link_approved"
        case linkRefused = "link_refused"
        case deviceLinked = "device_linked"
        case accountDeleted = "account_deleted"
        case groupDeleted = "group_deleted"
        /// A team's admin has changed a message in an open group, by a right that their role there does not give.
        case moderated
    }

    /// The kinds of log line. Each kind has its own rate limit, so that a flood of wrong passwords cannot suppress
    /// other lines.
    private enum Lane { case failures, accounts, admins }

    private static let rate = RateLimit(perSecond: 20, atOnce: 200)

    let node: any NodeService
    let logger: Logger
    private let lanes = NIOLockedValueBox<[Lane: (bucket: TokenBucket, skipped: Int)]>([:])

    package func record(_ event: Event, of account: AccountRecord?, from address: ClientAddress, what: String? = nil) {
        var details: Logger.Metadata = ["event": "\(event.rawValue)", "from": "\(address.text)"]
        details["user"] = account.map { "\($0.user)" }
        details["what"] = what.map { "\($0)" }
        let isFailure = [.loginFailed, .passwordFailed, .codeFailed, .linkFailed].contains(event)
        write(details, in: isFailure ? .failures : event == .moderated ? .admins : .accounts)
    }

    /// Runs the handler of a team route, and logs the request unless it only reads.
    package func run(_ request: Request, by account: AccountRecord, _ work: () async throws -> Response) async throws
        -> Response
    {
        // Requests with an API key are already audited elsewhere.
        guard !request.isRead, request.key == nil else { return try await work() }
        return try await observing(work) { status in
            let lane: Lane = status.code >= 400 ? .failures : account.role == .admin ? .admins : .accounts
            write(AuditLog.details(of: request, by: account.username, status), in: lane)
        }
    }

    private func write(_ details: Logger.Metadata, in lane: Lane) {
        let skipped: Int? = lanes.withLockedValue { lanes in
            var (bucket, skipped) = lanes[lane] ?? (TokenBucket(), 0)
            let hasRoom = bucket.take(Self.rate, now: node.now()) == nil
            lanes[lane] = (bucket, hasRoom ? 0 : skipped + 1)
            return hasRoom ? skipped : nil
        }
        guard let skipped else { return }
        var details = details
        if skipped > 0 { details["skipped"] = "\(skipped)" }
        logger.log(level: lane == .admins ? .notice : .info, "audit", metadata: details)
    }
}
