import DequeModule
import RoostChat
import RoostModel

/// Records the outcomes of a node's latest push notifications, and raises an alert for each push service that needs an
/// operator's attention. Times are in microseconds.
struct PushJournal {
    /// The most successes that are kept, and the most failures. Each kind has its own limit, so that successes do not
    /// crowd out the failures, which need explaining.
    private static let capacity = 16_384
    /// How long an alert lasts. Failed pushes are retried sooner than that, so the alert is renewed while the problem
    /// remains.
    private static let alertLifetime: Int64 = 3_600_000_000
    /// If a service refuses the pushes for this many users in a row, their devices are unlikely to be the cause.
    private static let witnesses = 5

    private struct Service {
        var hasAccepted = false
        var refusedUsers: Set<UserID> = []
        var alert: (NodeView.Alert, at: Int64)?
    }

    /// The attempts that have succeeded, oldest first.
    private var successes = Deque<PushAttempt>()
    /// The attempts that have failed, oldest first.
    private var failures = Deque<PushAttempt>()
    private var services: [String: Service] = [:]

    var alerts: [NodeView.Alert] { services.sorted { $0.key < $1.key }.compactMap { $0.value.alert?.0 } }

    mutating func note(_ report: Push.Report, of target: PushTarget, seq: UInt64, now: Int64) {
        let attempt = PushAttempt(target, seq: seq, at: now, outcome: report.outcome.kind, reason: report.reason)
        func append(to attempts: inout Deque<PushAttempt>) {
            if attempts.count == Self.capacity { attempts.removeFirst() }
            attempts.append(attempt)
        }
        if report.outcome == .sent { append(to: &successes) } else { append(to: &failures) }
        if let name = report.service { judge(name, by: report, for: target.user, now: now) }
    }

    private mutating func judge(_ name: String, by report: Push.Report, for user: UserID, now: Int64) {
        if report.outcome == .sent { return services[name] = Service(hasAccepted: true) }
        guard let (advice, isCertain) = report.suspicion else { return }
        var service = services[name] ?? Service()
        if service.refusedUsers.count < Self.witnesses { service.refusedUsers.insert(user) }
        let isLikely = !service.hasAccepted || service.refusedUsers.count == Self.witnesses
        if isCertain || isLikely && service.alert?.0.isCertain != true {
            let alert = NodeView.Alert(
                what: "Pushes through \(name) fail", means: report.reason + ". The subscriptions stay.", first: advice,
                isCertain: isCertain)
            service.alert = (alert, now)
        }
        services[name] = service
    }

    func attempts(_ read: PushAttemptsRead) -> [PushAttempt] {
        struct Key: Hashable {
            let user: UserID
            let device: DeviceID
            let isAboutMessage: Bool
        }
        let users = Set(read.users)
        var latest: [Key: PushAttempt] = [:]
        for attempt in [successes, failures].joined() where users.contains(attempt.target.user) {
            let target = attempt.target
            let key = Key(user: target.user, device: target.device, isAboutMessage: read.isAboutMessage(attempt))
            if latest[key]?.at ?? .min <= attempt.at { latest[key] = attempt }
        }
        return latest.values.sorted { ($0.at, $0.target, $0.seq) < ($1.at, $1.target, $1.seq) }
    }

    mutating func prune(now: Int64) {
        while successes.first?.at ?? now < now - PushRules.lifetime { successes.removeFirst() }
        while failures.first?.at ?? now < now - PushRules.lifetime { failures.removeFirst() }
        for (name, service) in services where service.alert?.at ?? now < now - Self.alertLifetime {
            services[name]?.alert = nil
        }
    }
}

extension Push.Outcome {
    fileprivate var kind: PushAttempt.Outcome {
        switch self {
        case .sent: .sent
        case .rejected: .rejected
        case .dropped, .skipped: .dropped
        case .failed, .postponed: .failed
        }
    }
}
