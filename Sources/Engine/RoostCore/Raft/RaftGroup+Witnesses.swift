package import NIOCore

/// Lets the node that requests a read gather the proof of leadership itself, in parallel with the read.
///
/// A leader's result is current if no later leader was elected before the read began. That is so if a majority of the
/// voters were each still in the leader's term at some moment after the read began. The order of those moments does not
/// matter. So the leader returns its result at once, with a `claim` about a second voter, the *witness*. The requesting
/// node accepts the result if that voter's `testimony` `confirms` the claim. Neither a claim nor a testimony changes
/// the group, so an idle, hibernating group is not woken.
///
/// Leaders hold no leases, and for a list that asks many partitions, a round of heartbeats in each would cost more than
/// the results. Heartbeats remain the proof wherever the leader and one witness are no majority. The claim holds in
/// these cases too:
/// - A witness that was wiped has another identity.
/// - A witness that restarted and lost an unsynced term has not voted in that term, because a vote is synced first.
/// - Voters change one at a time, so the majorities of successive configurations overlap.
/// - In a handover, the successor needs a vote from the leader or the witness, which raises their term.
/// - A witness with another history does not accept a rival as its leader, and gives no testimony once it is set aside.
extension RaftGroup {
    /// Returns what the voter on `node` must testify to prove that a result as of `commitIndex` is current. Returns nil
    /// if that voter and the leader are not a majority, or if `commitIndex` may be behind that of an earlier leader.
    package func claim(witnessedOn node: NodeID) -> RaftTestimony? {
        guard role == .leader, isVoter, !lacksState, commitIndex >= termStart,
            RaftQuorum.size(voters: configuration.voters.count) == 2,
            let place = peers.firstIndex(where: { $0.isVoter && $0.peer.node == node && !isReplaced($0.peer) })
        else { return nil }
        return RaftTestimony(replica: peers[place].peer.store, term: term)
    }

    /// This peer's testimony, or nil unless it accepts a leader for its term. It never accepts a leader whose log
    /// contradicts its own committed entries. The term need not be synced to disk, because a restart can take the term
    /// back only if no vote was given in it.
    package var testimony: RaftTestimony? { leader == nil ? nil : RaftTestimony(replica: me.store, term: term) }
}

/// States that a replica accepts the leader of a term, and is in no later one.
package struct RaftTestimony: Sendable, Equatable {
    /// The id of the replica. A replica that was wiped or renewed has forgotten its votes, and has another id.
    package let replica: StoreID
    package let term: UInt64

    package init(replica: StoreID, term: UInt64) {
        self.replica = replica
        self.term = term
    }

    /// Whether this testimony confirms the leader's claim. Both must have been made after the read began.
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
