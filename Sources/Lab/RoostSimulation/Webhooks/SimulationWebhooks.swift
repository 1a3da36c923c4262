import NIOCore
package import RoostChat
import RoostModel
package import RoostNode
internal import RoostProtocol

/// The application's server that the nodes of a simulation post their webhooks to.
package final class SimulationWebhooks: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    private let executor: SimulationExecutor
    /// Called the moment a node posts a request. Nil lets it time out.
    package var answer: (Call) -> WebhookResponse? = { _ in WebhookResponse(status: 200) }
    /// Until the answer is back at the node, in nanoseconds.
    package var latency: ClosedRange<UInt64> = 1_000_000...50_000_000

    init(executor: SimulationExecutor) { self.executor = executor }

    package struct Call {
        let node: NodeID
        package let request: WebhookRequest

        /// The event in the body, or those of a batch; without their times.
        package var events: [WebhookEvent] {
            let event = WebhookEvent(parsing: request.body)
            guard event.type == "batch" else { return [event] }
            // No simulated message contains this.
            let start = #"{"id":"evt_"#
            return String(buffer: event.data).dropFirst().split(separator: start).map {
                WebhookEvent(parsing: ByteBuffer(string: start + $0.dropLast()))
            }
        }
    }

    /// The sender of one life of a node. Answers come by its clock, so a killed node gets none.
    struct Sender: WebhookSender {
        let server: SimulationWebhooks
        let node: NodeID
        let clock: SimulationClock

        func post(_ request: WebhookRequest, _ completion: @escaping @Sendable (WebhookResult) -> Void) {
            if let response = server.answer(Call(node: node, request: request)) {
                _ = clock.schedule(after: server.executor.random(server.latency)) { completion(.success(response)) }
            } else {
                _ = clock.schedule(after: UInt64(request.timeoutMilliseconds) * 1_000_000) {
                    completion(.failure(WebhookFailure("no answer in time")))
                }
            }
        }
    }
}

extension WebhookEvent {
    fileprivate init(parsing json: ByteBuffer) {
        func text(_ field: String) -> String { JSONBody.raw(field, in: json).flatMap(JSONBody.text) ?? "" }
        self.init(id: text("id"), type: text("type"), time: 0, data: JSONBody.raw("data", in: json) ?? ByteBuffer())
    }

    /// A field of its data.
    package func text(_ field: String) -> String? { JSONBody.raw(field, in: data).flatMap(JSONBody.text) }
    func number(_ field: String) -> UInt64? { JSONBody.raw(field, in: data).flatMap { UInt64(String(buffer: $0)) } }
}
