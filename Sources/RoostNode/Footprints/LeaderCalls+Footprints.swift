import RoostChat
import RoostCore
import RoostModel

extension LeaderCalls {
    /// Reads from the user's own partition, and their footprint with it.
    func askHome<Read: HomeRead>(
        _ read: Read, _ patience: Patience = .waits, deadline: UInt64? = nil,
        _ completion: @escaping @Sendable (Result<HomeAnswer<Read.Answer>, Rejection>) -> Void
    ) {
        let (home, count, both) = (context.partition(of: read.user), context.partitionCount, WithFootprint(read))
        let isSpoken = both.request.since <= spoken
        let request = isSpoken ? both.request : read.request
        call(.read(request), partition: home, patience: patience, deadline: deadline) { outcome in
            guard !isSpoken else { return completion(both.result(outcome.answer)) }
            completion(read.result(outcome.answer).map { HomeAnswer($0, footprint: PartitionSet(count: count)) })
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
