package import RoostModel

/// A node's copy of all voice calls in the cluster, with when it last heard from their devices. Every node keeps one,
/// so a new leader knows at once which device has fallen silent. Times are in nanoseconds on the node's clock, unless
/// noted.
///
/// The copy also lets a node ring a device that has just connected, check a signal, and tell that somebody is busy. Two
/// people who call a third within a few milliseconds therefore both ring. Copying every call to every node suits
/// thousands of simultaneous calls. Beyond that, news would have to go only to the nodes of the two users.
package struct KnownCalls: Sendable {
    /// A call that nobody has accepted is missed after this time.
    package static let ringingSeconds: Int = 45
    /// Devices send a heartbeat every 5 s. A call ends when one of its devices has been silent for this long.
    private static let silence: UInt64 = 25_000_000_000
    /// The copy of a call is trusted for this long after the leader of the call's partition has confirmed it.
    private static let trust: UInt64 = 10_000_000_000
    /// The copy of a call is dropped after this long without any news.
    private static let lifetime: UInt64 = 30_000_000_000

    private struct Entry {
        var call: VoiceCall
        /// When this node learned of the call's present state.
        var changedAt: UInt64
        var touchedAt: UInt64
        var confirmedAt: UInt64?
        var heardAt: [VoiceCall.Party: UInt64] = [:]
        /// Whether this node has seen the call ring, but has heard from neither device that it has reached the other.
        var isUnconnected: Bool = false
    }

    private var entries: [VoiceCall.Key: Entry] = [:]
    private var keysOfUser: [UserID: [VoiceCall.Key]] = [:]

    package init() {}

    package subscript(key: VoiceCall.Key) -> VoiceCall? { entries[key]?.call }

    /// Returns the call, or nil unless the leader of its partition has confirmed it recently.
    package func trusted(_ key: VoiceCall.Key, now: UInt64) -> VoiceCall? {
        guard let entry = entries[key], let time = entry.confirmedAt, now < time + Self.trust else { return nil }
        return entry.call
    }

    /// Returns the calls that ring or are active, and that the user may know of.
    package func calls(of user: UserID, now: UInt64) -> [VoiceCall] {
        (keysOfUser[user] ?? []).compactMap { trusted($0, now: now) }
            .filter { $0.state != .ended && $0.audience.contains(user) }
    }

    /// Records news about a call. Returns whether the call has reached a later state, of which its users must be told.
    package mutating func take(_ news: CallNews, now: UInt64) -> Bool {
        let call = news.call
        let known = self[news.call.key]
        // Only news from a leader makes devices ring, because another node's copy may be of a call that ended long ago.
        guard known != nil || news.party == nil || call.state != .ringing else { return false }
        // A client may use an id again once its call is forgotten.
        let isNewer: Bool = known.map { ($0.startedAt, $0.state) < (call.startedAt, call.state) } ?? true
        if known == nil {
            for user in [call.caller.user, call.callee] { keysOfUser[user, default: []].append(call.key) }
        }
        var entry = entries[call.key] ?? Entry(call: call, changedAt: now, touchedAt: now)
        if isNewer {
            entry.call = call
            entry.changedAt = now
        }
        entry.touchedAt = now
        entry.isUnconnected = entry.call.state == .ringing || entry.isUnconnected && !news.isConnected
        if let party = news.party {
            entry.heardAt[party] = now
        } else if entry.call == call {
            entry.confirmedAt = now
        }
        entries[call.key] = entry
        return isNewer
    }

    package mutating func remove(_ key: VoiceCall.Key) {
        guard let call = entries.removeValue(forKey: key)?.call else { return }
        for user in [call.caller.user, call.callee] {
            keysOfUser[user]?.removeAll { $0 == key }
            if keysOfUser[user]?.isEmpty == true { keysOfUser[user] = nil }
        }
    }

    package mutating func prune(now: UInt64) {
        for (key, entry) in entries where now >= entry.touchedAt + Self.lifetime { remove(key) }
    }

    /// Returns the command that ends an accepted call as failed, if its devices have never reached each other.
    package func failure(of call: VoiceCall) -> ActOnCallCommand? {
        guard call.state == .active, entries[call.key]?.isUnconnected == true else { return nil }
        return ActOnCallCommand(.fail, call.key, by: call.caller)
    }

    /// Returns the command that ends the call, if it has rung for too long or a device has fallen silent.
    /// - Parameter time: the cluster's time, in microseconds since 1970.
    package func timeOut(of call: VoiceCall, now: UInt64, time: Int64) -> TimeOutCallCommand? {
        guard call.state != .ended, let entry = entries[call.key] else { return nil }
        let lastHeard = call.parties.map { entry.heardAt[$0] ?? entry.changedAt }.min() ?? now
        let isSilent = now >= lastHeard + Self.silence
        guard let acceptance = call.answer else {
            // The node's own clock counts too, because the cluster's may be set back.
            let rung: Int64 = max(time - call.startedAt, Int64((now - entry.changedAt) / 1_000))
            let isOver = isSilent || rung >= Int64(Self.ringingSeconds) * 1_000_000
            return isOver ? TimeOutCallCommand(call.key, duration: nil) : nil
        }
        guard isSilent else { return nil }
        // A node that has heard neither device, as after a restore, cannot tell how long the call went on.
        let length: Int64 = entry.heardAt.isEmpty ? 0 : time - Int64((now - lastHeard) / 1_000) - acceptance.at
        return TimeOutCallCommand(call.key, duration: UInt32(clamping: length / 1_000_000))
    }
}
