package import RoostCore
package import RoostModel
internal import RoostProtocol

/// A change by which the owner of a group leaves or steps down, together with the members who should not become the
/// next owner.
package struct HandOverCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var change: ChangeMembersCommand
    package var unfitHeirs: UnfitHeirs

    package var rights: OpenGroupRights {
        get { change.rights }
        set { change.rights = newValue }
    }

    package static let tag = CommandTag(244, "handOver")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { change.home }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { change.loads }
    package var extendedConversation: ConversationID? { change.conversation }
    package static var fields: some WireFields<Self> { FieldList({ ($0.change, $0.unfitHeirs) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard change.action != .add else { return .rejected(.invalid) }
        var whole = change
        whole.unfitHeirs = unfitHeirs
        return whole.apply(to: &state, stamp: stamp, into: &output)
    }
}

extension ChangeMembersCommand {
    package func passingOver(_ unfitHeirs: UnfitHeirs) -> Command {
        unfitHeirs.isEmpty ? Command(self) : Command(HandOverCommand(change: self, unfitHeirs: unfitHeirs))
    }
}

/// Finds the bots, guests and disabled people who would inherit a group after a change, ahead of anybody who can look
/// after it. Their accounts are in other partitions, so the command that makes the change cannot find this out itself.
package struct UnfitHeirsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most members who are passed over, apart from guests.
    private static let limit: Int = 200
    /// How many members are looked up together once the first heir has proved unfit. Each further batch is larger, so
    /// that a group of only guests takes few reads.
    private static let firstBatch: Int = 16
    private static let maxBatch: Int = 4_096

    package var change: ChangeMembersCommand

    package init(after change: ChangeMembersCommand) { self.change = change }

    static var tag: UInt8 { 246 }
    var home: HomePartition { change.home }
    var needs: StateNeeds { .conversations([change.conversation], for: change.actor) }
    package static var fields: some WireFields<Self> { FieldList({ $0.change }, Self.init(after:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<UnfitHeirs> {
        let state = replica.state
        let unfit = change.unfitHeirs
        guard unfit.lastResort.count < Self.limit,
            change.earlyAnswer(in: state, at: replica.time) == nil,
            let position = state.position(of: change.conversation),
            let heir = change.heir(after: change.users, in: state.conversations[position], at: replica.time),
            !unfit.lastResort.contains(heir), !unfit.guests.contains(heir)
        else { return .answer(unfit) }
        let read = AccountRead(heir)
        return .ask(read.request) { answer in
            guard case .success(let account) = read.result(answer) else { return { _ in .refuse(.unavailable) } }
            var next = self
            guard let account, next.change.unfitHeirs.addIfUnfit(Person(account)) else {
                return { _ in .answer(unfit) }
            }
            return { [next] replica in
                let state = replica.state
                let heirs = state.position(of: next.change.conversation).map {
                    next.change.remainingHeirs(in: state.conversations[$0], at: replica.time)
                }
                return next.skipUnfit(among: (heirs ?? [])[...], batch: Self.firstBatch, in: replica)
            }
        }
    }

    /// Passes over the first of `heirs`, up to one who is fit, and then starts the read again. That confirms the heir
    /// with their own account, because the profiles that are read here may be a moment old.
    private func skipUnfit(among heirs: ArraySlice<UserID>, batch: Int, in replica: ReplicaView) -> ReadStep<UnfitHeirs>
    {
        guard !heirs.isEmpty else { return .load(needs) { self.answer(in: $0) } }
        let asked = heirs.prefix(batch)
        let partitions = replica.state.limits.partitions
        let reads = Dictionary(grouping: asked) { PartitionID(of: $0.uuid, count: partitions) }
            .sorted { $0.key < $1.key }.flatMap { $0.value.chunks(of: ReadLimits.accounts).map { PeopleRead($0) } }
        return Self.findPeople(reads[...], found: [], in: replica) { people, replica in
            let byUser = Dictionary(people.joined().map { ($0.user, $0) }) { first, _ in first }
            var next = self
            let areAllUnfit = asked.allSatisfy { user in
                guard let person = byUser[user], next.change.unfitHeirs.lastResort.count < Self.limit else {
                    return false
                }
                return next.change.unfitHeirs.addIfUnfit(person)
            }
            return next.skipUnfit(
                among: areAllUnfit ? heirs.dropFirst(batch) : [], batch: min(4 * batch, Self.maxBatch), in: replica)
        }
    }

    /// Sends the reads one after the other, and passes all their results to `next`.
    private static func findPeople(
        _ reads: ArraySlice<PeopleRead>, found: [[Person]], in replica: ReplicaView,
        then next: @escaping @Sendable ([[Person]], ReplicaView) -> ReadStep<UnfitHeirs>
    ) -> ReadStep<UnfitHeirs> {
        guard let read = reads.first else { return next(found, replica) }
        return .ask(read.request) { answer in
            guard case .success(let people) = read.result(answer) else { return { _ in .refuse(.unavailable) } }
            return { findPeople(reads.dropFirst(), found: found + [people], in: $0, then: next) }
        }
    }
}
