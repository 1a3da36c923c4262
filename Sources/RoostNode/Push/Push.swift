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
        /// It is tried again.
        case failed(retryAfterSeconds: Int?)
    }

    package var notice: PushRules.Notice
    package var conversation: Conversation
    package var subscription: PushSubscription
    /// What is recorded once it has been sent.
    package var mark: PushMark
    package var target: PushTarget { mark.target }

    package init(
        _ notice: PushRules.Notice, in conversation: Conversation, to subscription: PushSubscription, mark: PushMark
    ) {
        (self.notice, self.conversation, self.subscription, self.mark) = (notice, conversation, subscription, mark)
    }
}

/// Hands pushes to their services, with the cluster's VAPID key. Calls `done` once for each, later, on the core
/// executor.
package typealias PushSender =
    @Sendable (_ pushes: [Push], _ key: ByteBuffer, _ done: @escaping @Sendable (Push, Push.Outcome) -> Void) -> Void

/// The section `push` of `cluster.json`.
package struct PushConfig: Sendable, Equatable {
    /// How push services can reach the operator (RFC 8292, section 2.1). Some refuse a push without it.
    package var contact = "mailto:postmaster@example.com"
    /// Whether Web Push endpoints may be on private networks, and without TLS.
    package var allowsPrivate = false
    package init() {}
}

extension EventFilter {
    /// These carry device tokens and expect an answer, so `*` leaves them out.
    static let explicitTypes = ["push.message", "push.read"]
}
