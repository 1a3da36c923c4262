package import NIOCore

/// Proofs of leadership that whoever asks gathers beside a read: see decision 0047.
///
/// A leader's answer is current if no later leader was elected before the read began. That is so if a majority of the
/// voters were each still in the leader's term at some moment after the read began. The order of those moments does not
/// matter. So the leader answers at once with a `claim` about a second voter, the *witness*, and the asker accepts the
/// answer if that voter's `testimony` `confirms` it. Neither function changes the group, so a sleeping one sleeps on.
extension RaftGroup {
    /// What the voter on this node must testify to prove an answer as of `commitIndex`. Nil if its word would not be
    /// enough, or if `commitIndex` may be behind that of an earlier leader.
    package func claim(witnessedOn node: NodeID) -> RaftTestimony? {
        guard role == .leader, isVoter, !lacksState, commitIndex >= termStart,
            RaftQuorum.size(voters: configuration.voters.count) == 2,
            let place = peers.firstIndex(where: { $0.isVoter && $0.peer.node == node && !isReplaced($0.peer) })
        else { return nil }
        return RaftTestimony(replica: peers[place].peer.store, term: term)
    }

    /// Nil unless this peer accepts a leader for its term, which it never does if that is a rival. The term need not be
    /// synced: a restart can take it back only if no vote was given in it.
    package var testimony: RaftTestimony? { leader == nil ? nil : RaftTestimony(replica: me.store, term: term) }
}

/// States that a replica accepts the leader of a term, and is in no later one.
package struct RaftTestimony: Sendable, Equatable {
    /// A replica that was wiped or renewed has another identity, and has forgotten its votes.
    package let replica: StoreID
    package let term: UInt64

    package init(replica: StoreID, term: UInt64) {
        self.replica = replica
        self.term = term
    }

    /// The claim and the testimony must both have been made after the read began.
    package func confirms(_ claim: RaftTestimony, planted: PlantedFaults = []) -> Bool {
        replica == claim.replica && (term == claim.term || planted.contains(.witnessTermIgnored))
    }
}

extension RaftTestimony: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        replica.encode(into: &buffer)
        buffer.writeVarint(term)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(replica: buffer.read(), term: buffer.readVarint())
    }
}
