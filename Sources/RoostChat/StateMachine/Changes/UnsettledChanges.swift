package import RoostModel

/// A session's changes that have no final answer yet, in the order in which its client made them.
///
/// Any of them may still reach the leader after a later one: it may be on a slow link, or the client may repeat it after a
/// refusal. So each change names the earlier ones that it overrides.
package struct UnsettledChanges: Sendable {
    /// Changes override each other if they agree in all of this.
    private struct Subject: Equatable {
        var conversation: ConversationID
        var target: UInt64
        var kind: MessageChange.Kind.Tag
    }

    /// The most changes that are remembered. Beyond that, the oldest is forgotten.
    private static let capacity: Int = 512
    /// The most changes that one change names. Earlier ones are named by those.
    private static let maxNamed: Int = 32

    private var changes: [(subject: Subject, identity: ChangeIdentity)] = []

    package init() {}

    /// Remembers the change, and names in its terms what it overrides. A repeated change keeps its place in the order.
    package mutating func begin(_ command: inout SendCommand) {
        guard let change = command.change, change.kind.overridesEarlier else { return }
        let subject = Subject(conversation: command.conversation, target: change.target, kind: change.kind.tag)
        let identity = ChangeIdentity(of: command)
        let place: Int = changes.firstIndex { $0.identity.key == identity.key } ?? changes.endIndex
        let earlier: [ChangeIdentity] = changes[..<place].filter { $0.subject == subject }.map(\.identity)
        command.changeTerms { $0.replaced = earlier.suffix(Self.maxNamed) }
        guard place == changes.endIndex else { return }
        changes.append((subject, identity))
        if changes.count > Self.capacity { changes.removeFirst() }
    }

    /// The change is stored, or was refused for good. Those that it has named stay, because it may have been a repetition
    /// that had no effect.
    package mutating func settle(_ id: MessageID) { changes.removeAll { $0.identity.key.id == id } }
}

extension MessageChange.Kind {
    /// Whether it makes the same user's earlier changes of its kind void. The other kinds are final, in whatever order.
    var overridesEarlier: Bool {
        switch self {
        case .edit, .pin: true
        case .reactions, .extended: tally?.choices.isEmpty == false
        case .delete, .hide, .members, .conversation: false
        }
    }
}
