package import RoostChat
package import RoostCore
internal import RoostModel
package import RoostProtocol

/// What could be read from several partitions.
package struct Gathered<Value: Sendable>: Sendable {
    package var value: Value
    /// Why something is missing.
    package var failure: Rejection?

    package func map<Other: Sendable>(_ transform: (Value) -> Other) -> Gathered<Other> {
        Gathered<Other>(value: transform(value), failure: failure)
    }
}

/// Reads on behalf of a user, which ask only the partitions that they must, and wait for none that is down.
extension NodeService {
    /// All partitions if the user's own cannot be asked.
    package func footprint(of user: UserID) async -> [PartitionID] { await home(of: user).footprint.all }

    /// Returns no account, and all partitions, if the user's own cannot be asked.
    package func home(of user: UserID) async -> HomeAnswer<AccountRecord?> {
        let found = try? await readHome(AccountRead(user), .skipsLeaderless).get()
        return found ?? HomeAnswer(nil, footprint: PartitionSet(count: configuration.partitions))
    }

    /// The answers are in the order of `partitions`.
    package func gather<Read: PartitionRead>(
        from partitions: [PartitionID], _ question: @Sendable (PartitionID) -> Read
    ) async -> Gathered<[(partition: PartitionID, answer: Read.Answer)]> {
        var gathered = Gathered<[(partition: PartitionID, answer: Read.Answer)]>(value: [])
        guard !partitions.isEmpty else { return gathered }
        let answers = await read(among: partitions, .skipsLeaderless) { question($0).request }
        for (partition, answer) in zip(partitions, answers) {
            switch question(partition).result(answer) {
            case .success(let answer): gathered.value.append((partition, answer))
            case .failure(let rejection): gathered.failure = gathered.failure ?? rejection
            }
        }
        return gathered
    }

    /// The users' public profiles; unknown users are omitted. Where a partition has no leader, any replica answers, so
    /// that nobody's list depends on the partitions of those whom they talk to.
    package func findPeople(_ users: some Sequence<UserID>) async -> Gathered<[UserID: Person]> {
        await lookUpPeople(users).people
    }

    /// - Returns: what `findPeople` does, and whether leaders have answered for all. Otherwise a name may be old.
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
            // A replica that is being filled lacks some.
            let people = try? question.result(await read(question.request, at: node)).get()
            if people?.count == users.count { return people }
        }
        return nil
    }

    func byPartition<Kind>(_ ids: [Identifier<Kind>]) -> [PartitionID: [Identifier<Kind>]] {
        Dictionary(grouping: ids) { PartitionID(of: $0.uuid, count: configuration.partitions) }
    }
}
