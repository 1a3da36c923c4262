internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem
internal import Synchronization

/// `/push` and `/devices/{id}/push`: subscribing to push notifications.
final class PushRoutes: FeaturePart {

    let services: Services
    /// All partitions are known to push. That never changes back.
    private let isOn = Atomic(false)

    init(services: Services) { self.services = services }

    func add(to table: RouteTable) {
        table.get("/api/push", .userOrGuest) { [self] _ in
            let key = try await VAPIDKey(stored: key())
            return .object { $0.field("vapid_public_key", key.publicKey) }
        }
        table.put("/api/devices/:id/push", .userOrGuest) { [self] in
            try await subscribe($0.device("id"), subscription($0.json()), $0.caller())
        }
        table.delete("/api/devices/:id/push", .userOrGuest) { [self] request in
            try await node.apply(UnsubscribePushCommand(user: request.caller().user, device: request.device("id")))
            return .object { $0.field("status", "unsubscribed") }
        }
    }

    private func subscribe(_ device: DeviceID, _ subscription: PushSubscription, _ caller: Caller) async throws
        -> Response
    {
        // Or a stolen device could leave a subscription behind that outlives its removal.
        guard caller.device == nil || caller.device == device else {
            throw Problem.forbidden("the token belongs to another device")
        }
        try await turnOn()
        let registration = RegisterDeviceCommand(user: caller.user, device: device, startAt: 0, token: caller.token)
        try await node.apply(
            SubscribePushCommand(registration, subscription),
            explaining: [
                .limitExceeded: .limitExceeded(
                    "too many devices (limits.max_devices_per_user): remove one, or connect this one first")
            ])
        return .object {
            $0.field("status", "subscribed")
            $0.field("warning", ifPresent: subscription.provider.sender.lack(in: node.configuration))
        }
    }

    // MARK: Setting up

    /// Made when it is first asked for. If two nodes make one at once, the log keeps the first.
    private func key() async throws -> ByteBuffer {
        if let setup = try await node.ask(PushSetupRead(), of: 0) { return setup.key }
        try await node.apply(PushSetup(in: 0, key: VAPIDKey().stored, isOn: false))
        guard let setup = try await node.ask(PushSetupRead(), of: 0) else { throw Problem(Rejection.unavailable) }
        return setup.key
    }

    /// Partition 0 comes last, so it tells whether all are done.
    private func turnOn() async throws {
        if isOn.load(ordering: .relaxed) { return }
        if try await node.ask(PushSetupRead(), of: 0)?.isOn != true {
            let key = try await key()
            let setups = (0..<node.configuration.partitions).map {
                PushSetup(in: PartitionID(UInt16($0)), key: key, isOn: true)
            }
            _ = try await concurrently(Array(setups.dropFirst())) { [node] in try await node.apply($0) }
            try await node.apply(setups[0])
        }
        isOn.store(true, ordering: .relaxed)
    }

    // MARK: The body

    private func subscription(_ body: JSONBody) throws -> PushSubscription {
        let clears: Bool? = try body.optional("clear")
        let (name, known) = (try body.required("provider") as String, PushSubscription.Provider.allCases)
        guard let provider = known.first(where: { "\($0)" == name }) else {
            throw Problem.invalid("provider must be one of " + known.map { "\($0)" }.joined(separator: ", "))
        }
        return try provider.sender.subscription(body, clears: clears, at: node)
    }

}
