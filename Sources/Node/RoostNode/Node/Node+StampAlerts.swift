internal import RoostChat
internal import RoostProtocol

extension Node {
    /// An alert for operators if the newest timestamps in the partitions' logs lie in the future. That happens when a
    /// clock was ahead earlier, or when this node's clock is behind.
    package var stampAlerts: [NodeView.Alert] {
        let now = clock.time
        let stamps = replicas.all.compactMap { replica in
            replica.onCore { $0.isAhead($0.state.lastStamp, of: now) ? $0.state.lastStamp : nil }
        }
        guard let newest = stamps.max() else { return [] }
        // The time is given only to the minute, so that all nodes show the same alert.
        let minute = Timestamps.rfc3339(newest).prefix(16).map { $0 == "T" ? " " : $0 }
        let alert = NodeView.Alert(
            what: "Timestamps are ahead of the clock",
            means: "New messages are dated \(String(minute)) UTC until the clock reaches that time. "
                + "Links, pauses and other deadlines go by the clock.",
            first: "Run an NTP client. If the clock is right now, nothing else is needed.", isCertain: false)
        return [alert]
    }
}
