internal import RoostModel
internal import RoostProtocol

/// The push marks of one partition. They are kept apart from the conversations, which stay small without push.
struct PushMarkTable: Sendable {
    private var byUser: [UserID: [ConversationID: [PushMark]]] = [:]

    /// In no order.
    var all: [PushMark] { byUser.values.flatMap { $0.values.joined() } }

    func marks(of user: UserID, in conversation: ConversationID) -> [PushMark] { byUser[user]?[conversation] ?? [] }

    subscript(target: PushTarget) -> PushMark {
        marks(of: target.user, in: target.conversation).first { $0.target == target } ?? PushMark(target)
    }

    /// Returns the mark as it is now.
    @discardableResult
    mutating func merge(_ mark: PushMark) -> PushMark {
        let target = mark.target
        let merged = self[target].merged(with: mark)
        let others = marks(of: target.user, in: target.conversation).filter { $0.target != target }
        byUser[target.user, default: [:]][target.conversation] = others + [merged]
        return merged
    }

    /// Returns what was removed, sorted.
    mutating func remove(_ user: UserID, _ device: DeviceID) -> [PushTarget] {
        guard let own = byUser[user] else { return [] }
        let kept = own.mapValues { $0.filter { $0.target.device != device } }.filter { !$0.value.isEmpty }
        byUser[user] = kept.isEmpty ? nil : kept
        return own.values.joined().map(\.target).filter { $0.device == device }.sorted()
    }
}
