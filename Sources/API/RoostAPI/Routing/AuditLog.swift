package import Logging
internal import NIOConcurrencyHelpers
package import NIOHTTP1
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostSystem

/// What operators and API keys did: a line for each call that changes something, and for each that was not let in.
package struct AuditLog: Sendable {
    let node: any NodeService
    /// Whoever guesses tokens must not fill the log.
    private let refusals = NIOLockedValueBox(TokenBucket())
    /// By the name of the admin token.
    private let dataReads = NIOLockedValueBox<[String: TokenBucket]>([:])

    /// Back ends make many calls, which must not drown the few notices of what operators did.
    static let apiKeyLevel = Logger.Level.info

    /// Runs the check of a call's credentials, and records a refusal.
    func admitting<Who>(_ request: Request, _ check: () async throws -> Who) async throws -> Who {
        do {
            return try await check()
        } catch let problem as Problem {
            if let limit = RateLimit(10), refusals.withLockedValue({ $0.take(limit, now: node.now()) }) == nil {
                Self.record(request, by: "unknown", problem.status, level: .warning)
            }
            throw problem
        }
    }

    /// Reads are left out, except those of messages and password hashes. A backup makes thousands of these, so each
    /// caller gets one line a minute.
    private func isRecorded(_ request: Request, by name: String) -> Bool {
        guard request.kind == .revealing, let limit = RateLimit(1, perSeconds: 60) else { return !request.isRead }
        return dataReads.withLockedValue { $0[name, default: TokenBucket()].take(limit, now: node.now()) } == nil
    }

    /// Runs a call, and records it.
    func run(_ request: Request, by name: String, _ next: Handler) async throws -> Response {
        guard isRecorded(request, by: name) else { return try await next(request) }
        let level = request.key == nil ? .notice : Self.apiKeyLevel
        return try await observing({ try await next(request) }) { Self.record(request, by: name, $0, level: level) }
    }

    package static func record(_ request: Request, by name: String, _ status: HTTPResponseStatus, level: Logger.Level) {
        request.logger.log(level: level, "audit", metadata: details(of: request, by: name, status))
    }

    static func details(of request: Request, by name: String, _ status: HTTPResponseStatus) -> Logger.Metadata {
        var metadata: Logger.Metadata = [
            "by": "\(name)", "from": "\(request.address.text)", "method": "\(request.method.rawValue)",
            "path": "\(request.loggedPath)", "status": "\(status.code)",
        ]
        if let user = request.head.actingAs { metadata["as"] = "\(user.prefix(UsernameRules.maxBytes))" }
        if let note = request.audit.value { metadata["what"] = "\(note)" }
        return metadata
    }
}
