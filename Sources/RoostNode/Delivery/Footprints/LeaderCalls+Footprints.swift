import RoostChat
import RoostCore
import RoostModel

extension LeaderCalls {
    /// Reads from the user's own partition, and their footprint with it.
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

    /// Adds the partition to the users' footprints, with an entry for each home that lacks it.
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
