import RoostModel

/// A model of keys whose last write wins. It says which values a read may find, given that writes overlap and that some
/// writes never get a result. All times are virtual nanoseconds.
struct LastWrites<Key: Hashable, Value: Equatable> {
    private struct Write {
        var id: MessageID
        var value: Value
        var beganAt: UInt64
        /// The device that made the write, if known. A device's later write overrides its earlier writes, in whatever
        /// order their results arrive.
        var writer: DeviceID?
        /// When the write was accepted, or nil while it may still take effect.
        var acceptedAt: UInt64?
    }

    private var writes: [Key: [Write]] = [:]
    /// The keys that each request writes, for the requests that have no result yet.
    private var pending: [MessageID: [Key]] = [:]

    mutating func begin(_ id: MessageID, writing value: Value, to key: Key, by writer: DeviceID? = nil, at time: UInt64)
    {
        writes[key, default: []].append(Write(id: id, value: value, beganAt: time, writer: writer))
        pending[id, default: []].append(key)
    }

    mutating func accept(_ id: MessageID, at time: UInt64) {
        for key in pending.removeValue(forKey: id) ?? [] {
            if let place = writes[key]?.lastIndex(where: { $0.id == id }) { writes[key]?[place].acceptedAt = time }
        }
    }

    /// Forgets the writes of a request. Call this method only if the request has certainly had no effect.
    mutating func discard(_ id: MessageID) {
        for key in pending.removeValue(forKey: id) ?? [] { writes[key]?.removeAll { $0.id == id } }
    }

    /// Returns the values of `key` that a read may have found, if the read began at `time` and has just ended.
    func values(of key: Key, initially initial: Value, since time: UInt64) -> [Value] {
        let all = writes[key] ?? []
        guard let last = all.lastIndex(where: { $0.acceptedAt ?? .max < time }) else {
            return [initial] + all.map(\.value)
        }
        return all.indices.filter { place in
            let isOverridden = place < last && all[place].writer != nil && all[place].writer == all[last].writer
            return !isOverridden && all[place].acceptedAt ?? .max >= all[last].beganAt
        }.map { all[$0].value }
    }
}
