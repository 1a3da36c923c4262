internal import RoostCore
internal import RoostModel

/// A job of the partition's leader, which takes a direct conversation out of the archive of a member who has got a
/// message in it, unless they have muted it.
///
/// The send does not change the setting itself, because a log must replay alike in every version.
package struct UnarchiveDuty: Duty {
    package init() {}

    package var pace: DutyPace { .never }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.archivedWithNews.isEmpty }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        guard case .applied(let output) = event else { return }
        for (conversation, user) in output.archivedWithNews {
            effects.append(.propose(Command(SetMemberSettingsCommand(conversation, of: user, isArchived: false))))
        }
    }
}

extension PartitionState {
    /// Tells `UnarchiveDuty` if a message has come to a direct conversation that its recipient has archived.
    func noteNews(from sender: UserID, at position: Int, into output: inout ApplyOutput) {
        guard conversations[position].type == .direct,
            let user = conversations[position].members.unmutedArchiver(other: sender, at: time)
        else { return }
        let id = conversations[position].id
        if !output.archivedWithNews.contains(where: { $0 == (id, user) }) { output.archivedWithNews.append((id, user)) }
    }
}
