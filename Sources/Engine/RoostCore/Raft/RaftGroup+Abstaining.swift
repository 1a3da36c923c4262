/// A replica whose configuration is out of date may mistake itself, or a few such replicas, for a majority. While its
/// node knows or suspects this, the replica *abstains*: it does not lead or stand for election. It still votes and
/// follows.
extension RaftGroup {
    /// The newest configuration that is known to be committed. It is nil while that is the configuration with which the
    /// group was founded, which is in no log entry.
    package var committedConfiguration: CommittedConfiguration? {
        // A leader changes the configuration only once the previous change is committed. So all configuration entries
        // but the last are committed.
        let known: UInt64 = max(commitIndex, log.configurations.dropLast().last?.index ?? 0)
        guard let entry = log.configuration(at: known)?.entry else { return nil }
        return CommittedConfiguration(
            partition: id, index: entry.index, term: entry.term, voters: configuration.voters,
            tombstones: configuration.tombstones)
    }

    package mutating func setAbstaining(_ abstains: Bool, now: UInt64, into actions: inout [Action]) {
        guard abstains != isAbstaining else { return }
        isAbstaining = abstains
        if abstains, role != .follower {
            becomeFollower(term: term, leader: nil, now, &actions)
        } else if !abstains, isVoter, role == .follower, leader == nil, let due = electionDeadline {
            // The replica may have skipped an election while it abstained, so it waits only for the random part of the
            // election timeout.
            let rest: UInt64 = peers.contains { $0.isVoter } ? electionTimeout % max(1, options.electionTimeout) : 0
            electionDeadline = min(due, now + rest)
        }
        finish(now, &actions)
    }
}
