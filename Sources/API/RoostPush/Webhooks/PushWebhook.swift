internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// One call of the `push.message` or `push.read` webhook: one subject, for up to 100 users.
struct PushWebhook: Sendable {
    private static let maxUsers = 100

    let subject: Push
    /// The pushes of each user.
    let users: [[Push]]

    static func calls(for pushes: [Push]) -> [PushWebhook] {
        let subjects = Dictionary(grouping: pushes) {
            "\($0.reason ?? "") \($0.tag) \($0.target.conversation) \($0.notice.seq)"
        }
        return subjects.values.flatMap { alike in
            let users = Dictionary(grouping: alike, by: \.target.user).sorted { $0.key < $1.key }.map(\.value)
            return users.chunks(of: maxUsers).map { PushWebhook(subject: alike[0], users: $0) }
        }
    }

    /// The same for the same subject and devices, whichever node makes the call.
    var id: String {
        let devices = users.joined().map { "\($0.target.user) \($0.target.device)\(Self.version(of: $0))\n" }
        // The message's id counts too, because a restored cluster gives the seqs of lost messages to new ones.
        let message = subject.notice.message?.id.description ?? ""
        let hash = String(StableHash.of(subject.type + message + devices.sorted().joined()), radix: 16)
        return "push-\(subject.target.conversation)-\(subject.notice.seq)-\(hash)"
    }

    /// Several corrections can name the same seq, and none of them must pass for a repeat of another.
    private static func version(of push: Push) -> String {
        if push.urgent != nil { return " \(push.tag)" }
        return switch push.notice {
        case .message, .read: ""
        case .withdrawn, .badge: " \(push.mark.settled) \(push.mark.cleared)"
        }
    }

    func request(to hook: HookConfig, _ payloads: PushPayloads, now: Int64) -> WebhookRequest {
        let event = WebhookEvent(id: id, type: subject.type, time: now, data: payloads.webhook(users, about: subject))
        return WebhookRequest(
            to: hook.endpoint, id: event.id, body: event.json, timeoutMilliseconds: hook.timeoutMilliseconds)
    }

    /// Only `rejected` ends a subscription. A status speaks of the application's server, not of a device.
    func outcomes(_ response: WebhookResponse?) -> [(Push, Push.Outcome)] {
        guard let response, response.isSuccess else {
            let seconds = response?.retryAfterSeconds.map { Int($0) }
            return users.joined().map { ($0, .failed(retryAfterSeconds: seconds)) }
        }
        let answer = try? JSONBody(ByteBuffer(string: TextEncoding.text(response.body.readableBytesView)))
        let rejected = Set(answer?["rejected"] as [Rejected]? ?? [])
        return users.joined().map { push in
            let device = Rejected.device(push.target.user, push.target.device.text)
            return (
                push,
                rejected.contains(device) || rejected.contains(.token(push.subscription.token)) ? .rejected : .sent
            )
        }
    }

    private enum Rejected: Hashable, JSONReadable {
        case token(String)
        case device(UserID?, String?)

        static let expected = "a token or a device"

        init?(json: JSONNode) {
            if let token = json.string {
                self = .token(token)
            } else {
                guard let fields = JSONBody(json: json), json.members?.allSatisfy({ $0.value.kind == .string }) == true
                else { return nil }
                self = fields["token"].map { .token($0) } ?? .device(fields["user_id"], fields["device_id"])
            }
        }
    }
}

extension PushPayloads {
    /// The `data` of a webhook. All pushes have the same subject, and those of a user stand together.
    fileprivate func webhook(_ users: [[Push]], about subject: Push) -> ByteBuffer {
        JSONText.object { json in
            // The application's server passes the push on to a service.
            readableByService(subject).write(subject: subject, cutTo: nil, into: &json)
            json.objects("to", users) { json, pushes in
                write(recipientOf: pushes, into: &json)
                json.objects("devices", pushes) { json, push in
                    json.field("device_id", push.target.device.text)
                    json.field("provider", "\(push.subscription.provider)")
                    json.field("token", push.subscription.token)
                }
            }
        }.bytes
    }
}
