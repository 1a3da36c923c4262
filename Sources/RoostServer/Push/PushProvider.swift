internal import NIOCore
internal import RoostChat
internal import RoostNode
internal import RoostProtocol

/// A way to reach devices. Each has a folder here, and is listed in `PushSubscription.Provider.sender`.
protocol PushProvider: Sendable {
    /// Reads the body of `PUT /api/devices/{id}/push`.
    static func subscription(_ body: JSONBody, clears: Bool?, _ configuration: ClusterConfig) throws -> PushSubscription
    /// What the operator has to set up before it can send.
    static func lack(in configuration: ClusterConfig) -> String?

    init(_ services: Services, warn: @escaping @Sendable (String) -> Void)
    /// Calls `done` once for each push.
    func send(_ pushes: [Push], _ payloads: PushPayloads, key: ByteBuffer, _ done: @escaping PushDispatcher.Done) async
}

extension PushProvider {
    static var maxTokenBytes: Int { 2_048 }
    static func lack(in configuration: ClusterConfig) -> String? { nil }
}

extension PushSubscription.Provider {
    var sender: any PushProvider.Type {
        switch self {
        case .webpush: WebPushProvider.self
        case .webhook: WebhookPushProvider.self
        }
    }
}
