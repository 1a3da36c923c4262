internal import ArgumentParser
internal import Foundation
internal import NIOCore
internal import NIOPosix
package import RoostClient
internal import RoostHTTPClient

/// Asks the admin endpoint of one node, or of the first of several that answers.
package struct AdminClient {
    private static let timeoutSeconds = 10

    package let transport: HTTPTransport
    /// What to tell the operator if a node asks for a token that the command does not have.
    let missingToken: String?

    /// Runs `body` with a client of the endpoints.
    package static func with<Value>(
        _ endpoints: [AdminEndpoint], tls: ClientTLS? = nil, _ body: (AdminClient) async throws -> Value
    ) async throws -> Value {
        let addresses = try endpoints.map { endpoint in
            guard let address = ServerAddress(endpoint.url) else {
                throw Failure("--admin: \"\(endpoint.url)\" is not http://host:port", .usage)
            }
            return address
        }
        var options = HTTPClient.Options()
        options.connectTimeout = .seconds(2)
        if addresses.contains(where: \.isSecure) {
            options.tls = try await reporting { try tls ?? ClientTLS() }.context
        }
        let http = HTTPClient(on: MultiThreadedEventLoopGroup.singleton.next(), options: options)
        var transport = HTTPTransport(
            client: http, servers: addresses, timeoutSeconds: timeoutSeconds, hedges: addresses.count > 1)
        for (address, endpoint) in zip(addresses, endpoints) { transport.tokens[address] = endpoint.token }
        let lacking = endpoints.filter { $0.token == nil }
        let advice = lacking.compactMap(\.problem).first ?? AdminEndpoint.generalAdvice
        let client = AdminClient(transport: transport, missingToken: lacking.isEmpty ? nil : advice)
        return try await ensuring(http.shutdown) { try await reporting { try await body(client) } }
    }

    package func get(_ target: String) async throws -> JSONValue { try await call("GET", target) }

    package func post(_ target: String, _ body: [String: String]) async throws -> JSONValue {
        try await post(target, encoding: body)
    }

    func post(_ target: String, encoding body: some Encodable) async throws -> JSONValue {
        try await call("POST", target, body: Array(JSONEncoder().encode(body)))
    }

    func put(_ target: String, _ body: [String: some Encodable]) async throws -> JSONValue {
        try await call("PUT", target, body: Array(JSONEncoder().encode(body)))
    }

    package func delete(_ target: String) async throws -> JSONValue { try await call("DELETE", target) }

    private func call(_ method: String, _ target: String, body: [UInt8]? = nil) async throws -> JSONValue {
        let isRepeatable: Bool = method != "POST"
        // Such a request cannot be sent again, so a node is found first that is neither stopping nor frozen.
        if !isRepeatable, transport.servers.count > 1 {
            _ = try? await transport.call("GET", "/readyz", repeatable: true)
        }
        let answer = try await transport.call(method, target, body: body, repeatable: isRepeatable)
        if answer.status == 401, let missingToken { throw Failure(missingToken, .noPermission) }
        guard answer.isSuccess else {
            let error: RoostError = APICoding.error(of: answer)
            var failure = Failure(error)
            // The code is the same for an unknown route and an unknown user, so only this text tells them apart.
            if error.detail == "there is nothing at this path" {
                failure.message += ". Check that this is an admin port, and that all nodes have this version of Roost"
            }
            throw failure
        }
        return (try? JSONDecoder().decode(JSONValue.self, from: Data(answer.body))) ?? .null
    }
}
