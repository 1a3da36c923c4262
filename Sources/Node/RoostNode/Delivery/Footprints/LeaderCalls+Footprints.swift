import RoostChat
import RoostCore
import RoostModel

extension LeaderCalls {
    /// Performs a read at the user's home, which is the partition of their account. The result also has the user's
    /// footprint: the partitions in which they are or were a member of a conversation.
    func askHome<Read: HomeRead>(
        _ read: Read, _ patience: Patience = .waits, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable (Result<HomeAnswer<Read.Answer>, Rejection>) -> Void
    ) {
        let both = WithFootprint(read)
        let home = context.partition(of: read.user)
        call(.read(both.request), partition: home, patience: patience, deadline: deadline) {
            completion(both.result($0.answer))
        }
    }

    /// Adds `partition` to the users' footprints, with one log entry in each of their home partitions that lacks it.
    /// `completion` receives the users for whom that has failed.
    func note(
        _ partition: PartitionID, for users: [UserID], _ completion: @escaping @Sendable (_ failed: Set<UserID>) -> Void
    ) {
        let count = context.partitionCount
        let notes = NoteFootprintsCommand.all(partition, for: users, among: count)
        callEach(notes.map { .propose(Command($0)) }) { outcomes in
            completion(Set(zip(notes, outcomes).flatMap { $1.result == .done ? [] : $0.users }))
        }
    }
}
