extension Messenger {
    /// Has this device's pushes sent to an address, such as `.apns(token:)` with what the system gave the app.
    public func enablePush(at address: PushAddress) async throws(RoostError) {
        try await client.enablePush(on: device, at: address, token: token())
    }

    public func disablePush() async throws(RoostError) { try await client.disablePush(on: device, token: token()) }
}
