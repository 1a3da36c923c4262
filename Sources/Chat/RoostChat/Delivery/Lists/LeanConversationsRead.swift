package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// Reads several conversations as lean rows for a user's list. The lean row of a named group has no members but the
/// viewer, and has a single receipt for the viewer's last message instead. See
/// docs/internals/decisions/0046-lists-tell-changes.md.
package struct LeanConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var read: ConversationsRead
    package init(_ read: ConversationsRead) { self.read = read }

    static var tag: UInt8 { 100 }
    var needs: StateNeeds { read.needs }
    package static var fields: some WireFields<Self> { FieldList({ $0.read }, Self.init(_:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationSnapshot]> {
        let state = replica.state
        let viewer = read.viewer
        let rows: [ConversationSnapshot] = read.conversations.prefix(ReadLimits.conversations).compactMap { id in
            guard state.isMember(viewer, of: id), let position = state.position(of: id) else { return nil }
            return state.conversations.reading(position) {
                $0.isNamedGroup ? $0.snapshot([viewer], for: viewer) : state.shown($0, to: viewer)
            }
        }
        return replica.describe(rows, for: viewer).then { described in
            let waiting = described.filter { $0.needsReceipt(for: viewer) }.map(\.id)
            guard !waiting.isEmpty else { return .answer(described) }
            return .load(.conversations(waiting, for: viewer)) { replica in
                .answer(described.map { withReceipt($0, replica.state) })
            }
        }
    }

    /// Adds the receipt of the viewer's last message to a row. If some members have not read the message, the row also
    /// gets those members, and one member who has read it. Disabled members do not count for a receipt, and only the
    /// node that asked knows who is disabled. That node therefore makes the final receipt, and then drops the added
    /// members.
    private func withReceipt(_ row: ConversationSnapshot, _ state: PartitionState) -> ConversationSnapshot {
        let viewer = read.viewer
        guard row.needsReceipt(for: viewer), let position = state.position(of: row.id) else { return row }
        let conversation = state.conversations[position]
        var whole = row
        whole.members = state.shown(conversation, to: viewer).members
        let absences = conversation.readingDetails(of: whole).absences
        whole.reading?.details?.absences = absences
        let laggards = whole.laggards(for: viewer)
        let reader = whole.recipients(for: viewer).first { !laggards.contains($0) }
        var lean = row
        lean.reading?.details?.receipt = whole.receipt(for: viewer, disabled: [])
        if !laggards.isEmpty { lean.members += laggards + (reader.map { [$0] } ?? []) }
        return lean
    }
}

/// Whether all other recipients of the viewer's own last message have received it, or have read it.
package enum LastReceipt: UInt64, Sendable {
    case delivered = 1
    case read = 2
}

extension ConversationState {
    /// Whether this is a group or channel with a name. Clients show any other conversation by the names of its members.
    var isNamedGroup: Bool { name != nil && !isDirect }
}

extension ConversationSnapshot {
    private var isNamedGroup: Bool { name != nil && (type == .group || type == .channel) }

    /// Returns the row without the members that a client does not need for showing it.
    /// - Parameter disabled: the disabled members, who do not count for the receipt.
    package func lean(for viewer: UserID, disabled: Set<UserID> = []) -> ConversationSnapshot {
        guard isNamedGroup, members.count > 1 else { return self }
        var row = self
        row.members = members.filter { $0.user == viewer }
        row.reading?.details?.absences = []
        if needsReceipt(for: viewer) { row.reading?.details?.receipt = receipt(for: viewer, disabled: disabled) }
        return row
    }

    fileprivate func needsReceipt(for viewer: UserID) -> Bool {
        isNamedGroup && memberCount <= ConversationState.membersShown && reading?.lastMessage?.sender == viewer
    }

    /// Returns the members who have not read the viewer's last message, if the lean row needs a receipt. The member who
    /// has received the least comes first, so the others matter only if that member is disabled.
    package func laggards(for viewer: UserID) -> [MemberSnapshot] {
        guard needsReceipt(for: viewer), let seq = reading?.lastMessage?.seq else { return [] }
        return recipients(for: viewer).filter { $0.read < seq }.sorted { $0.delivered < $1.delivered }
    }

    /// Returns the other members to whom the last message was sent.
    fileprivate func recipients(for viewer: UserID) -> [MemberSnapshot] {
        guard let seq = reading?.lastMessage?.seq else { return [] }
        let absent = reading?.details?.absences.filter { $0.missed.contains { $0.from <= seq && seq <= $0.to } } ?? []
        return members.filter { member in member.user != viewer && !absent.contains { $0.user == member.user } }
    }

    /// Returns the receipt of the last message, ignoring disabled recipients. If all recipients are disabled, they
    /// count after all. Otherwise a message that nobody has received would show as read.
    fileprivate func receipt(for viewer: UserID, disabled: Set<UserID>) -> LastReceipt? {
        let all = recipients(for: viewer)
        let active = all.filter { !disabled.contains($0.user) }
        let counted = active.isEmpty ? all : active
        guard let seq = reading?.lastMessage?.seq, !counted.isEmpty, counted.allSatisfy({ $0.delivered >= seq }) else {
            return nil
        }
        return counted.allSatisfy { $0.read >= seq } ? .read : .delivered
    }
}
