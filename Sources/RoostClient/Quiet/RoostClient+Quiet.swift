internal import NIOCore
public import RoostModel
internal import RoostProtocol

/// Nil clears each of these.
extension RoostClient {
    @discardableResult
    public func setStatus(_ status: UserStatus?, token: String) async throws(RoostError) -> Profile {
        try await set("status", to: status, token)
    }

    /// - Parameter end: UNIX seconds.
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
        let answer = try await submit("PUT", "/api/me", [field: json ?? JSONValue.null], token)
        // An older node ignores the field.
        guard try (answer.decoded() as JSONValue)["quiet"] != nil else {
            throw RoostError(.unsupported, "\(field) needs nodes of version 1.3: upgrade the cluster")
        }
        return try answer.decoded()
    }
}
