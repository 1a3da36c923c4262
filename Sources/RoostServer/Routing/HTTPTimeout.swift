internal import RoostNode

extension NodeService {
    /// Gives `body` nine tenths of the HTTP timeout, which leaves time to report a failure.
    func withinHTTPTimeout<Answer>(_ body: () async throws -> Answer) async rethrows -> Answer {
        try await within(milliseconds: configuration.timing.httpTimeoutMilliseconds * 9 / 10, body)
    }
}
