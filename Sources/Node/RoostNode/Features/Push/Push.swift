package import NIOCore
package import RoostChat
package import RoostModel

/// One notice for one device.
package struct Push: Sendable {
    package struct Conversation: Sendable {
        package var type: ConversationType
        package var name: String?
        package init(type: ConversationType, name: String?) { (self.type, self.name) = (type, name) }
    }

    package enum Outcome: Sendable, Equatable {
        /// The provider has taken it.
        case sent
        /// The subscription is no longer valid, and is removed.
        case rejected
        /// Trying again would not help. The subscription stays.
        case dropped
        /// It is tried again, and the device gets no other push before.
        case failed(retryAfterSeconds: Int?)
        /// It is tried again. Other pushes to the device go out meanwhile.
        case postponed(seconds: Int)
        /// It was not sent, because it would do no good. The mark is recorded all the same.
        case skipped
    }

    /// What a provider tells of a push.
    package struct Report: Sendable {
        package var outcome: Outcome
        /// For the operator, and without the subscription's secrets.
        package var reason: String
        /// A service that the operator has set up, and is alerted about.
        package var service: String?
        /// What to check, if a setting is or may be to blame.
        package var suspicion: (advice: String, isCertain: Bool)?
        package init(_ outcome: Outcome, _ reason: String = "", service: String? = nil) {
            (self.outcome, self.reason, self.service) = (outcome, reason, service)
        }
    }

    package var notice: PushRules.Notice
    package var conversation: Conversation
    package var subscription: PushSubscription
    /// What is recorded once it has been sent.
    package var mark: PushMark
    /// Set if it is about no message of the log. No mark is recorded then.
    package var urgent: UrgentNotice?
    /// The people whom the user has blocked. Their mentions do not count in the badge.
    package var blocked: [UserID]
    package var target: PushTarget { mark.target }
    /// The thread whose notification it replaces or removes. Nil stands for the main line.
    package var line: UInt64? { notice.message?.notifiedLine ?? mark.line?.id }

    package init(
        _ notice: PushRules.Notice, in conversation: Conversation, to subscription: PushSubscription, mark: PushMark,
        blocked: [UserID] = []
    ) {
        (self.notice, self.conversation, self.subscription, self.mark) = (notice, conversation, subscription, mark)
        self.blocked = blocked
    }
}

/// Hands pushes to their services, with the cluster's VAPID key. Calls `done` once for each, later, on the core
/// executor.
package typealias PushSender =
    @Sendable (_ pushes: [Push], _ key: ByteBuffer, _ done: @escaping @Sendable (Push, Push.Report) -> Void) -> Void

extension EventFilter {
    /// These carry device tokens and expect an answer, so `*` leaves them out.
    static let explicitTypes = ["push.message", "push.read"]
}
