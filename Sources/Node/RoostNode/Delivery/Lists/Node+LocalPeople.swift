internal import RoostChat
package import RoostCore
package import RoostProtocol

extension Node {
    /// Returns the profiles of those users whom this node can look up without asking a leader: from its own replicas if
    /// they are recent enough for the list of conversations, or else from its cache.
    package func localPeople(_ users: [UserID], for list: ConversationList) async -> [UserID: Person] {
        for (partition, index) in list.leaderIndexes {
            replicas[partition]?.onCore { $0.noteLeaderIndex(index, askedAt: list.askedAt) }
        }
        guard !list.hasNewNames, !disk.isStalled else { return [:] }
        var people: [UserID: Person] = Dictionary(minimumCapacity: users.count)
        var uncached: [UserID] = []
        let now: UInt64 = now()
        for user in users {
            guard let replica = replicas[of: user], replica.onCore({ $0.hasOldNames(now: now) }) else {
                people[user] = recentPeople.person(user, now: now)
                continue
            }
            people[user] = replica.onCore { inPlace(&$0.state) { $0.cachedPerson(user) } }
            if people[user]?.status != nil { people[user] = people[user]?.current(at: context.clusterTime) }
            if people[user] == nil { uncached.append(user) }
        }
        guard !uncached.isEmpty else { return people }
        let reads: [LastKnownPeopleRead] = byPartition(uncached).sorted { $0.key < $1.key }.map {
            LastKnownPeopleRead($0.value)
        }
        let outcomes: [CallOutcome] = await withCheckedContinuation { continuation in
            leaders.callEach(here: reads.map(\.request), deadline: CallDeadline.current) {
                continuation.resume(returning: $0)
            }
        }
        for (read, outcome) in zip(reads, outcomes) {
            for person in (try? read.result(outcome.answer).get()) ?? [] { people[person.user] = person }
        }
        return people
    }

    package func remember(_ people: [UserID: Person], for list: ConversationList) async {
        recentPeople.add(people, askedAt: list.askedAt)
    }
}

extension Partition {
    fileprivate func noteLeaderIndex(_ index: UInt64, askedAt: UInt64) {
        freshness.note(leaderIndex: index, askedAt: askedAt, applied: inPlace(&state) { $0.appliedIndex })
    }

    /// Returns whether this replica is recent enough to supply names for a list. For some seconds after a name has
    /// changed, leaders report it as new, and it is read from a leader. The replica must be proven to have all older
    /// changes.
    fileprivate func hasOldNames(now: UInt64) -> Bool {
        !isAbandoned && !inPlace(&raft) { $0.hasDiverged }
            && freshness.isYounger(than: RecentPeople.maxAge, now: now, applied: inPlace(&state) { $0.appliedIndex })
    }
}
