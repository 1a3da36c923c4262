package import RoostModel

/// A session's changes of messages, such as edits and reactions, that have no final result yet. They are in the order
/// in which the client made them.
///
/// Any of them may still reach the leader after a later one, because it is on a slow link or the client repeats it
/// after a refusal. So each change names the earlier ones that it overrides.
package struct UnsettledChanges: Sendable {
    /// A later change overrides an earlier one if both have the same subject.
    private struct Subject: Equatable {
        var conversation: ConversationID
        var target: UInt64
        var kind: MessageChange.Kind.Tag
    }

    /// The most changes that are remembered. Beyond that, the oldest is forgotten, and may then overtake a later one.
    private static let capacity: Int = 512
    /// The most earlier changes that one change names. Still earlier changes are named by the named ones.
    private static let maxNamed: Int = 32

    private var changes: [(subject: Subject, identity: ChangeIdentity)] = []

    package init() {}

    /// Remembers the change, and lists in its `terms` the earlier changes that it overrides. A repeated change keeps
    /// its place in the order.
    package mutating func begin(_ command: inout SendCommand) {
        guard let change = command.change, change.kind.overridesEarlier else { return }
        let subject = Subject(conversation: command.conversation, target: change.target, kind: change.kind.tag)
        let identity = ChangeIdentity(of: command)
        let place = changes.firstIndex { $0.identity.key == identity.key } ?? changes.endIndex
        let earlier = changes[..<place].filter { $0.subject == subject }.map(\.identity)
        command.changeTerms { $0.replaced = earlier.suffix(Self.maxNamed) }
        guard place == changes.endIndex else { return }
        changes.append((subject, identity))
        if changes.count > Self.capacity { changes.removeFirst() }
    }

    /// Forgets a change that has been stored or finally refused. The earlier changes that it named are still
    /// remembered, because it may have been a repetition that had no effect.
    package mutating func settle(_ id: MessageID) { changes.removeAll { $0.identity.key.id == id } }
}

extension MessageChange.Kind {
    /// Whether a change of this kind overrides the same user's earlier changes of that kind. The other kinds have the
    /// same result in any order.
    var overridesEarlier: Bool {
        switch self {
        case .edit, .pin: true
        case .reactions, .extended: tally?.choices.isEmpty == false
        case .delete, .hide, .members, .conversation: false
        }
    }
}
