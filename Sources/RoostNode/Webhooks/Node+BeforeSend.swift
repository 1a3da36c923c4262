import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// What becomes of a send that had to pass `before_send`.
enum SendVerdict: Sendable, Equatable {
    case accept
    case replace(ByteBuffer)
    case reject(detail: String)
    /// The hook was not asked: the send repeats an accepted one, would be refused anyway, or must be tried again.
    case settled(CommandResult)

    /// Reads the hook's answer.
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
}

extension SendCommand {
    /// Whether it must pass `Node.check`: it names files, or brings content that `before_send` must see.
    func needsChecks(_ context: NodeContext) -> Bool {
        (context.hasBeforeSend || details?.attachments.isEmpty == false)
            && (change == nil || change?.kind == .edit) && importedTime == nil
    }

    /// The client does not know the new content, so a repeated send is still compared with the old.
    func replacing(content: ByteBuffer) -> SendCommand {
        var send = self
        send.originalHash = ContentHash.of(self)
        send.content = content
        return send
    }
}

extension Node {
    /// Fills in the attachments, so that the hook sees their names and types, then asks the hook if there is one.
    func check(
        _ send: SendCommand, deadline: UInt64? = nil, _ done: @escaping @Sendable (SendCommand, SendVerdict) -> Void
    ) {
        lookUp(send.details?.attachments ?? [], for: send.sender) { [self] result in
            var send = send
            switch result {
            case .success(let attachments): send.details?.attachments = attachments
            case .failure(let rejection): return done(send, .settled(.rejected(rejection)))
            }
            onCore { [send] in $0.screen(send, deadline: deadline) { done(send, $0) } }
        }
    }

    /// Asks the conversation's leader, then the hook. Without the first step, a message that is sent again after a lost
    /// answer could be reported as rejected although everybody has it. Files are claimed last, so that a refused send
    /// does not keep them.
    private func screen(_ send: SendCommand, deadline: UInt64?, _ done: @escaping @Sendable (SendVerdict) -> Void) {
        let claim: @Sendable (SendVerdict) -> Void = { [self] verdict in
            switch verdict {
            case .reject, .settled: done(verdict)
            case .accept, .replace:
                onCore { node in
                    node.claimFiles(of: send) { refusal in done(refusal.map { .settled(.rejected($0)) } ?? verdict) }
                }
            }
        }
        ask(SendPreviewRead(send), deadline: deadline) { [self] answer in
            guard case .success(let preview) = answer else { return done(.settled(.rejected(.unavailable))) }
            if let result = preview.result { return done(.settled(result)) }
            guard let hook = configuration.beforeSend else { return claim(.accept) }
            onCore { $0.consult(hook, about: send, preview, claim) }
        }
    }

    private func consult(
        _ hook: BeforeSendConfig, about send: SendCommand, _ preview: SendPreview,
        _ done: @escaping @Sendable (SendVerdict) -> Void
    ) {
        guard webhookActivity.screenings.take(1, for: send.sender) else {
            return done(.settled(.rejected(.rateLimited)))
        }
        // Not made from the message's id: a client could reuse that to get a cached answer for other content.
        let event = WebhookEvent(
            id: "ask_\(UUID128.version4(using: &generator))", type: "message.before_send", time: clusterTime,
            data: Self.question(about: send, preview))
        let request = WebhookRequest(
            to: hook.endpoint, id: event.id, body: event.json, timeoutMilliseconds: hook.timeoutMilliseconds)
        context.webhooks.post(request) { [self] result in
            onCore { node in
                node.webhookActivity.screenings.giveBack(1, of: send.sender)
                done(node.isStopped ? .settled(.rejected(.unavailable)) : node.verdict(result, of: hook))
            }
        }
    }

    private func verdict(_ result: WebhookResult, of hook: BeforeSendConfig) -> SendVerdict {
        do {
            let verdict = try SendVerdict(result, maxContent: configuration.limits.maxContent)
            let outcome = if case .reject = verdict { "reject" } else { verdict == .accept ? "accept" : "replace" }
            webhookActivity.verdicts[outcome, default: 0] += 1
            return verdict
        } catch {
            webhookActivity.verdicts["failure", default: 0] += 1
            let consequence = hook.acceptsOnFailure ? "accepted unchecked" : "rejected"
            warnRarely("before_send failed, so messages are \(consequence)", error.reason)
            return hook.acceptsOnFailure
                ? .accept : .reject(detail: "the message could not be checked; try again later")
        }
    }

    private static func question(about send: SendCommand, _ preview: SendPreview) -> ByteBuffer {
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
}
