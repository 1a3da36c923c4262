import NIOCore
import RoostChat
internal import RoostCore
package import RoostModel
package import RoostProtocol

/// A notification of something that is happening now, and is not in a conversation's log.
package struct UrgentNotice: Sendable {
    /// The message that devices show. Its seq is 0, and its id distinguishes this notification from others.
    package var message: Message
    package var recipient: UserID
    /// The name of an extra field in the push's payload. The value of that field is the JSON object `fields`.
    package var name: String
    package var fields: JSONText
    /// For how many seconds the notification is still worth delivering.
    package var seconds: Int
    /// Whether this notice withdraws the earlier notification with the same id.
    package var isWithdrawn: Bool

    package init(message: Message, recipient: UserID, name: String, fields: JSONText, seconds: Int, isWithdrawn: Bool) {
        self.message = message
        self.recipient = recipient
        self.name = name
        self.fields = fields
        self.seconds = seconds
        self.isWithdrawn = isWithdrawn
    }
}

/// Pushes each `UrgentNotice` at once to all devices of its recipient. It makes only one attempt, and does not record
/// the push in the log.
final class UrgentNotifier: NodePart {
    private struct Progress {
        var unanswered: Int = 0
        /// A later notice with the same id. It waits until the current one is sent, so that a withdrawal does not
        /// overtake the notification that it withdraws.
        var next: UrgentNotice?
    }

    /// The most notices that can be under way at once. Further ones are dropped.
    private static let capacity: Int = 1_024

    let life: NodeLife
    private let leaders: LeaderCalls
    private let outbox: PushOutbox
    private var underWay: [MessageID: Progress] = [:]

    init(_ parts: FeatureParts, outbox: PushOutbox) {
        life = parts.life
        leaders = parts.leaders
        self.outbox = outbox
    }

    static func of(_ node: isolated Node) -> UrgentNotifier { node.features.push.urgent }

    func send(_ notice: UrgentNotice) {
        let id = notice.message.id
        guard underWay[id] == nil else { return underWay[id, default: Progress()].next = notice }
        guard outbox.sender != nil, !life.isRehearsal, underWay.count < Self.capacity else { return }
        underWay[id] = Progress()
        let recipients = PushRecipientsRead(among: [notice.recipient])
        let setup = PushSetupRead()
        let home = context.partition(of: notice.recipient)
        let answered: @Sendable ([CallOutcome]) -> Void = callback { notifier, outcomes in
            guard case .success(let found) = recipients.result(outcomes[0].answer),
                case .success(let setup?) = setup.result(outcomes[1].answer)
            else { return notifier.finish(id) }
            notifier.push(notice, to: found.first, key: setup.key)
        }
        leaders.callEach([(home, .read(recipients.request)), (home, .read(setup.request))], .waits, answered)
    }

    private func push(_ notice: UrgentNotice, to recipient: PushRecipient?, key: ByteBuffer) {
        let devices = recipient?.devices ?? []
        let pushes: [Push] = devices.filter { !notice.isWithdrawn || $0.subscription.clears }.map { device in
            let target = PushTarget(
                conversation: notice.message.conversation, user: notice.recipient, device: device.id)
            var push = Push(
                notice.isWithdrawn ? .withdrawn(0) : .message(notice.message, mention: false),
                in: Push.Conversation(type: .direct, name: nil), to: device.subscription, mark: PushMark(target),
                blocked: recipient?.blocked ?? [])
            push.urgent = notice
            return push
        }
        guard !pushes.isEmpty, let sender = outbox.sender else { return finish(notice.message.id) }
        underWay[notice.message.id]?.unanswered = pushes.count
        let pushed: @Sendable ((Push, Push.Report)) -> Void = callback { notifier, sent in
            notifier.outbox.record(sent.1, of: sent.0)
            notifier.underWay[notice.message.id]?.unanswered -= 1
            if notifier.underWay[notice.message.id]?.unanswered == 0 { notifier.finish(notice.message.id) }
        }
        sender(pushes, key) { pushed(($0, $1)) }
    }

    private func finish(_ id: MessageID) {
        if let next = underWay.removeValue(forKey: id)?.next { send(next) }
    }
}
