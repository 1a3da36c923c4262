import RoostModel

/// Says which values a read may find if the last write counts, although writes overlap and some are never answered.
/// All times are virtual nanoseconds.
struct LastWrites<Key: Hashable, Value: Equatable> {
    private struct Write {
        var id: MessageID
        var value: Value
        var beganAt: UInt64
        /// A writer's later write overrides its earlier ones, in whatever order they are answered.
        var writer: DeviceID?
        /// It is nil while the write may still take effect.
        var acceptedAt: UInt64?
    }

    private var writes: [Key: [Write]] = [:]
    /// The keys that each unanswered request writes.
    private var unanswered: [MessageID: [Key]] = [:]

    mutating func begin(_ id: MessageID, writing value: Value, to key: Key, by writer: DeviceID? = nil, at time: UInt64)
    {
        writes[key, default: []].append(Write(id: id, value: value, beganAt: time, writer: writer))
        unanswered[id, default: []].append(key)
    }

    mutating func accept(_ id: MessageID, at time: UInt64) {
        for key in unanswered.removeValue(forKey: id) ?? [] {
            if let place = writes[key]?.lastIndex(where: { $0.id == id }) { writes[key]?[place].acceptedAt = time }
        }
    }

    /// Call it only if the request has certainly had no effect.
    mutating func discard(_ id: MessageID) {
        for key in unanswered.removeValue(forKey: id) ?? [] { writes[key]?.removeAll { $0.id == id } }
    }

    /// The values that a read may find which began at `time` and has just ended.
    func values(of key: Key, initially initial: Value, since time: UInt64) -> [Value] {
        let all: [Write] = writes[key] ?? []
        guard let last = all.lastIndex(where: { $0.acceptedAt ?? .max < time }) else {
            return [initial] + all.map(\.value)
        }
        return all.indices.filter { place in
            let isOverridden = place < last && all[place].writer != nil && all[place].writer == all[last].writer
            return !isOverridden && all[place].acceptedAt ?? .max >= all[last].beganAt
        }.map { all[$0].value }
    }
}
