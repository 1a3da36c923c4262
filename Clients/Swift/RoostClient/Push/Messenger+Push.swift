extension Messenger {
    /// Registers the address to which this device's push notifications are sent, such as `.apns(token:)` with the token
    /// that the system gave the app.
    public func enablePush(at address: PushAddress) async throws(RoostError) {
        try await client.enablePush(on: device, at: address, token: token())
    }

    public func disablePush() async throws(RoostError) { try await client.disablePush(on: device, token: token()) }
}
