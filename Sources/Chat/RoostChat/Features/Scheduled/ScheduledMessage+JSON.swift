internal import RoostModel
package import RoostProtocol

extension ScheduledMessage: JSONRecord {
    private static let reasons: [(failure: Rejection, code: String, detail: String)] = [
        (.notMember, "not_member", "you were no longer a member of the conversation"),
        (.notAllowed, "not_allowed", "only the owner and admins may post in a channel"),
        (.silenced, "silenced", "you were silenced in the conversation"),
        (.closed, "group_closed", "the group was closed"),
        (.blocked, "blocked", "you had blocked the recipient"),
        (.unknownUser, "unknown_user", "the recipient's account was deleted or replaced"),
        (.unknownMessage, "unknown_message", "the message that it replies to is gone"),
        (.accountDisabled, "account_disabled", "your account was disabled"),
        (.idReused, "id_reused", "another message has its id: schedule it with a new one"),
        (.ended, "overdue", "its time passed before a restore or an import: check whether it was sent already"),
    ]

    package static func failure(named code: String) -> Rejection {
        reasons.first { $0.code == code }?.failure ?? .invalid
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", send.id)
        json.field("conversation_id", send.conversation)
        json.field("at", microseconds: dueAt)
        json.field("state", failure == nil ? "waiting" : "failed")
        if let failure {
            let reason = Self.reasons.first { $0.failure == failure }
            json.object("error") {
                $0.field("code", reason?.code ?? failure.toldToDevice.code.rawValue)
                $0.field("detail", reason?.detail ?? failure.toldToDevice.detail)
            }
        } else {
            json.field("error", String?.none)
        }
        var message = ClientSend(
            id: nil, conversation: nil, type: send.type, content: send.content, details: send.details)
        message.yieldsToTimer = send.yieldsToTimer
        json.object("message") { message.writeFields(to: &$0) }
    }
}

extension SendCommand {
    /// Makes the send for a message that is to be scheduled.
    package init(_ given: ClientSend, _ key: ScheduledMessage.Key) {
        self.init(
            conversation: key.conversation, peer: nil, sender: key.sender, device: .server, id: key.id,
            type: given.type, content: given.content, order: .none, details: given.details)
        yieldsToTimer = given.yieldsToTimer
    }
}

/// The numbers of a member's scheduled messages in one conversation, which are part of the conversation's JSON for that
/// member.
struct ScheduledCounts: Sendable, Equatable, JSONRecord {
    var waiting: UInt64 = 0
    var failed: UInt64 = 0
    var changedAt: Int64 = 0

    init() {}

    init(_ messages: ArraySlice<ScheduledMessage>, in conversation: ConversationID) {
        for message in messages where message.send.conversation == conversation {
            if message.failure == nil { waiting += 1 } else { failed += 1 }
            changedAt = max(changedAt, message.changedAt)
        }
    }

    func writeFields(to json: inout JSONText) {
        json.field("waiting", waiting)
        json.field("failed", failed)
        json.field("changed_at", microseconds: changedAt)
    }
}
