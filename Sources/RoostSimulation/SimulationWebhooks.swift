package import RoostNode

/// The application's server that the nodes of a simulation post their webhooks to.
package final class SimulationWebhooks: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    private let executor: SimulationExecutor
    /// Called the moment a node posts a request. Nil lets it time out.
    package var answer: (WebhookRequest) -> WebhookResponse? = { _ in WebhookResponse(status: 200) }
    /// Until the answer is back at the node, in nanoseconds.
    package var latency: ClosedRange<UInt64> = 1_000_000...50_000_000

    init(executor: SimulationExecutor) { self.executor = executor }

    /// The sender of one life of a node. Answers come by its clock, so a killed node gets none.
    struct Sender: WebhookSender {
        let server: SimulationWebhooks
        let clock: SimulationClock

        func post(_ request: WebhookRequest, _ completion: @escaping @Sendable (WebhookResult) -> Void) {
            if let response = server.answer(request) {
                _ = clock.schedule(after: server.executor.random(server.latency)) { completion(.success(response)) }
            } else {
                _ = clock.schedule(after: UInt64(request.timeoutMilliseconds) * 1_000_000) {
                    completion(.failure(WebhookFailure("no answer in time")))
                }
            }
        }
    }
}
