import NIOCore
import RoostChat
internal import RoostModel
import RoostProtocol

/// The decision of an application's `before_send` hook, which checks each message before it is sent. This type also
/// builds the data of the request to the hook, and parses the response.
///
/// The hook `before_send` is asked during a rehearsal too, because a cluster that is restored in earnest must not
/// accept unchecked messages. If the hook replaces the content, the entry keeps the original's hash, so that retries
/// are still recognised.
enum BeforeSend: Sendable {
    case accept
    case replace(ByteBuffer)
    case reject(detail: String)

    static func question(about send: SendCommand, _ preview: SendPreview) -> ByteBuffer {
        let json = JSONText.object {
            $0.field("message", send)
            $0.object("sender") {
                $0.field("id", send.sender.description)
                $0.field("device_id", send.device.text)
            }
            $0.object("conversation") {
                $0.field("id", send.conversation.description)
                $0.field("type", preview.type.name)
                $0.field("name", preview.name)
                $0.field("peer_id", preview.peer?.description)
            }
        }
        return json.bytes
    }

    init(_ result: WebhookResult, maxContent: Int) throws(WebhookFailure) {
        let response = try result.get()
        guard response.isSuccess else { throw WebhookFailure("the endpoint answered \(response.status)") }
        do { _ = try JSONBody(response.body).duplicate } catch {
            throw WebhookFailure("the answer is not a JSON object: \(error.detail)")
        }
        func text(_ field: String) -> String? { JSONBody.raw(field, in: response.body).flatMap(JSONBody.text) }
        switch text("action") {
        case "accept": self = .accept
        case "reject": self = .reject(detail: String((text("detail") ?? "the message was rejected").prefix(256)))
        case "replace":
            guard let content = JSONBody.raw("content", in: response.body), content.readableBytes <= maxContent else {
                throw WebhookFailure("\"replace\" needs a content of at most \(maxContent) bytes")
            }
            self = .replace(content)
        default: throw WebhookFailure("action must be \"accept\", \"reject\" or \"replace\"")
        }
    }

    var action: String {
        switch self {
        case .accept: "accept"
        case .replace: "replace"
        case .reject: "reject"
        }
    }

    func verdict(on send: SendCommand) -> Screening.Verdict {
        switch self {
        case .accept: return .accept(send)
        case .reject(let detail): return .reject(.screenedOut, detail: detail)
        case .replace(let content):
            // The client does not know the new content, so keep the hash of the original, with which a retry is
            // compared.
            var replaced = send
            replaced.originalHash = ContentHash.of(send)
            replaced.replaceContent(by: content)
            return .accept(replaced)
        }
    }
}
