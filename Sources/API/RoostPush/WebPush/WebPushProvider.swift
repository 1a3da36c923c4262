internal import Foundation
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// Sends pushes to browsers through Web Push.
struct WebPushProvider: PushProvider {
    private let node: any NodeService
    private let client: WebPushClient

    init(_ services: Services) {
        node = services.node
        client = WebPushClient(node.configuration.features.push, outbound: services.outbound)
    }

    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
    {
        await pushes.send(done) { await client.send($0, payload: payloads.webPush($0), key: key, now: node.wall()) }
    }

    static func subscription(_ body: JSONBody, clears: Bool?, at node: any NodeService) throws -> PushSubscription {
        // The token is the object that `PushSubscription.toJSON()` returns in a browser.
        let browser: JSONBody = try body.required("token")
        let url: String = try browser.required("endpoint")
        let given: JSONBody = try browser.required("keys")
        guard url.utf8.count <= Self.maxTokenBytes,
            let endpoint = WebPushEndpoint(url, allowPrivate: node.configuration.features.push.allowsPrivate(url))
        else {
            throw Problem.invalid(
                "token.endpoint must be a public https:// URL of at most \(Self.maxTokenBytes) bytes "
                    + "(a private one needs its host in push.allow_hosts in cluster.json)")
        }
        func bytes(_ text: String) -> Data { Base64URL.decode(text.utf8.prefix { $0 != UInt8(ascii: "=") }) ?? Data() }
        guard let keys = try WebPushKeys(p256dh: bytes(given.required("p256dh")), auth: bytes(given.required("auth")))
        else {
            throw Problem.invalid("token.keys must be base64url: p256dh an uncompressed P-256 point, auth 16 bytes")
        }
        return PushSubscription(
            .webpush, token: url, keys: keys.stored, clears: clears ?? endpoint.toleratesSilentPushes)
    }
}
