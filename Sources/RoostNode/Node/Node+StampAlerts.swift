internal import RoostChat
internal import RoostProtocol

extension Node {
    /// Tells operators if the logs' stamps lie in the future, because a clock was ahead or this one is behind.
    package var stampAlerts: [NodeView.Alert] {
        let now = clock.time
        let stamps = replicas.all.compactMap { replica in
            replica.onCore { $0.isAhead($0.state.lastStamp, of: now) ? $0.state.lastStamp : nil }
        }
        guard let newest = stamps.max() else { return [] }
        // The time is given to the minute, so that all nodes say the same.
        let minute = Timestamps.rfc3339(newest).prefix(16).map { $0 == "T" ? " " : $0 }
        let alert = NodeView.Alert(
            what: "Timestamps are ahead of the clock",
            means: "New messages are dated \(String(minute)) UTC until the clock reaches that time. "
                + "Links, pauses and other deadlines go by the clock.",
            first: "Run an NTP client. If the clock is right now, nothing else is needed.", isCertain: false)
        return [alert]
    }
}
