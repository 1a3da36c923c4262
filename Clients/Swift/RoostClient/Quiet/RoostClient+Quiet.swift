internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// Requests that set the user's status, pause their notifications, and set their quiet hours. Passing nil clears a
/// setting.
extension RoostClient {
    @discardableResult
    public func setStatus(_ status: UserStatus?, token: String) async throws(RoostError) -> Profile {
        try await set("status", to: status, token)
    }

    /// - Parameter end: when the pause ends, in UNIX seconds.
    @discardableResult
    public func pauseNotifications(until end: Int64?, token: String) async throws(RoostError) -> Profile {
        try await set("quiet_until", to: end, token)
    }

    @discardableResult
    public func setQuietHours(_ hours: QuietHours?, token: String) async throws(RoostError) -> Profile {
        try await set("quiet_hours", to: hours, token)
    }

    private func set(_ field: String, to value: some JSONWritable, _ token: String) async throws(RoostError) -> Profile
    {
        let json: JSONValue? = try? APICoding.value(JSONValue.self, of: JSONText { $0.value(value) }.bytes)
        return try await submit("PUT", "/api/me", [field: json ?? JSONValue.null], token).decoded()
    }
}
