internal import NIOHTTP1
internal import RoostHTTPServer
package import RoostNode

extension Request {
    /// Returns whether a web page has sent the request that is neither the cluster's own, nor named in
    /// `security.allowed_origins`. The entry `*` names no page.
    package func isFromUnlistedPage(by config: ClusterConfig) -> Bool {
        // A proxy may have changed `Host`, but the browser knows whether the page came from the same place.
        guard head.headers.whole("sec-fetch-site") != "same-origin" else { return false }
        let own = head.headers["host"].flatMap { ["http://\($0)", "https://\($0)"] }
        let listed = config.security.allowedOrigins ?? []
        return !head.headers["origin"].allSatisfy { origin in
            (own + listed).contains(origin)
                || config.nodes.contains { $0.clientURL == origin || $0.clientURL?.hasPrefix(origin + "/") == true }
        }
    }
}
