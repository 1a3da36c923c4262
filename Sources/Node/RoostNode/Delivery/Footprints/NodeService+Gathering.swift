package import RoostChat
package import RoostCore
internal import RoostModel
package import RoostProtocol

/// The result of reading from several partitions, which is incomplete if some of them failed.
package struct Gathered<Value: Sendable>: Sendable {
    package var value: Value
    /// The reason why a part of `value` is missing, or nil if nothing is missing.
    package var failure: Rejection?

    package func map<Other: Sendable>(_ transform: (Value) -> Other) -> Gathered<Other> {
        Gathered<Other>(value: transform(value), failure: failure)
    }
}

extension Gathered {
    /// Decodes the partitions' results, which are in the order of `partitions`.
    init<Read: PartitionRead>(
        _ results: some Sequence<ReadAnswer>, of partitions: [PartitionID], to question: (PartitionID) -> Read
    ) where Value == [(partition: PartitionID, answer: Read.Answer)] {
        self.init(value: [])
        value.reserveCapacity(partitions.count)
        for (partition, result) in zip(partitions, results) {
            switch question(partition).result(result) {
            case .success(let answer): value.append((partition, answer))
            case .failure(let rejection): failure = failure ?? rejection
            }
        }
    }
}

/// Reads on behalf of a user. They ask only the partitions that they need, and wait for no partition that is down.
extension NodeService {
    /// Returns the user's footprint: the partitions in which they are or were a member of a conversation. Returns all
    /// partitions if the partition of the user's account is unavailable.
    package func footprint(of user: UserID) async -> [PartitionID] { await home(of: user).footprint.all }

    /// Returns the user's account and footprint. If the partition of the account is unavailable, the result has no
    /// account, and all partitions as the footprint.
    package func home(of user: UserID) async -> HomeAnswer<AccountRecord?> {
        let found = try? await readHome(AccountRead(user), .skipsLeaderless).get()
        return found ?? HomeAnswer(nil, footprint: PartitionSet(count: configuration.partitions))
    }

    /// Performs a read at each of the partitions. Returns the successful results in the order of `partitions`.
    package func gather<Read: PartitionRead>(
        from partitions: [PartitionID], _ question: @Sendable (PartitionID) -> Read
    ) async -> Gathered<[(partition: PartitionID, answer: Read.Answer)]> {
        guard !partitions.isEmpty else { return Gathered(value: []) }
        let results = await read(among: partitions, .skipsLeaderless) { question($0).request }
        return Gathered(results, of: partitions, to: question)
    }

    /// Returns the public profiles of the users, and omits unknown users. If a partition has no leader, any of its
    /// replicas is read, so that a user's list of conversations does not depend on the partitions of the people they
    /// talk to.
    package func findPeople(_ users: some Sequence<UserID>) async -> Gathered<[UserID: Person]> {
        await lookUpPeople(users).people
    }

    /// Returns the same profiles as `findPeople`, and whether all of them came from leaders. If not, a name may be out
    /// of date.
    func lookUpPeople(_ users: some Sequence<UserID>) async -> (people: Gathered<[UserID: Person]>, isCurrent: Bool) {
        let asked = byPartition(Set(users).sorted())
        let found = await gather(from: asked.keys.sorted()) { PeopleRead(asked[$0] ?? []) }
        var people = found.value.flatMap(\.answer)
        var failure = Rejection?.none
        for partition in Set(asked.keys).subtracting(found.value.map(\.partition)).sorted() {
            let known = await lastKnown(asked[partition] ?? [], of: partition)
            if let known { people += known } else { failure = found.failure }
        }
        let byUser = Dictionary(people.map { ($0.user, $0) }) { first, _ in first }
        return (Gathered(value: byUser, failure: failure), found.failure == nil)
    }

    private func lastKnown(_ users: [UserID], of partition: PartitionID) async -> [Person]? {
        let question = LastKnownPeopleRead(users)
        for node in await partitionPlacement().holders.dropFirst(Int(partition.value)).first ?? [] {
            // A replica that is still receiving its data lacks some users, so only a complete result is used.
            let people = try? question.result(await read(question.request, at: node)).get()
            if people?.count == users.count { return people }
        }
        return nil
    }

    func byPartition<Kind>(_ ids: [Identifier<Kind>]) -> [PartitionID: [Identifier<Kind>]] {
        Dictionary(grouping: ids) { PartitionID(of: $0.uuid, count: configuration.partitions) }
    }
}
