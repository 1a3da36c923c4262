extension RaftGroup {
    /// A learner is a follower that its configuration does not count as a voter.
    package enum Role: UInt8, Sendable { case follower, preCandidate, candidate, leader }

    /// What happens to a group. Proposals and membership changes, which have an answer, are methods.
    package enum Event: Sendable {
        /// `nextDeadline` is reached. Too early does no harm.
        case tick
        case received(RaftMessage, from: RaftPeer)
        /// Everything of that `persist` and of all before it is synced.
        case persisted(ticket: UInt64)
        /// Answered by `readReady` or `readFailed`, once.
        case readIndex(id: UInt64)
        /// The answer to `load`: entries from its `from` on, at least one; empty if they cannot be read just now.
        case entriesLoaded(id: UInt64, entries: [RaftEntry])
        /// Ignored unless this is the leader and `to` another voter. Given up after an election timeout.
        case transferLeadership(to: RaftPeer)
        /// The link to the node broke, or SWIM declared it dead. Nodes count as reachable until then.
        case peerUnreachable(NodeID)
        case peerReachable(NodeID)
        /// The store that a node has now. Its peers on other stores are unreachable, although the node is not.
        case storeSeen(StoreID, on: NodeID)
        /// Somebody proposes, reads or opens here: leave hibernation.
        case wake
        /// The disk is full: hand over leadership if possible, accept no entries, and neither vote nor campaign. The
        /// shell must still write every earlier `persist` once there is room.
        case storageFull
        case storageAvailable
        /// Whether the disk hangs or is very slow. A leader then hands over, if enough other voters are quicker.
        case storageSlow(Bool, isWaiting: Bool)
        /// Whether this peer's log and state are complete. An unfit peer hands over leadership and lets others campaign
        /// first.
        case fitness(Bool)
        /// Nodes that should not be made to lead; replaces those named before.
        case peersUnfit([NodeID])
        /// Whether this node and most others run only for moments. Messages then take longer than an election timeout.
        case clusterLags(Bool)
        case stepDown
        /// The node, which may be this one, drains: it is not handed leadership. A draining peer still campaigns where
        /// nobody else does, but leaves the others time to be first.
        case draining(NodeID)
        /// The node came back and drains no more.
        case drainingEnded(NodeID)
        /// Whether the shell can apply entries. While it cannot, no more are handed out or loaded for it.
        case applying(Bool)
        /// Another replica's `history`.
        case history(RaftHistory, of: RaftPeer)
    }

    /// What a `load` is for; it only tells how urgent it is.
    package enum LoadPurpose: Sendable, Equatable {
        case apply
        case replicate(RaftPeer)
    }

    /// What the shell has to do, in order.
    package enum Action: Sendable {
        /// Write term and vote, delete all entries from `truncateFrom` on, write `entries`: atomically, and after all
        /// earlier ones. Then `persisted`.
        case persist(ticket: UInt64, hardState: RaftHardState?, truncateFrom: UInt64?, entries: [RaftEntry])
        /// Like `persist`: write term and vote, delete all entries and the state, and begin the log at `base`. The group
        /// lacks state from now on.
        case reset(ticket: UInt64, hardState: RaftHardState?, base: RaftBase)
        /// To be sent at once: what has to wait for `persisted` is held back by the group.
        case send(RaftMessage, to: RaftPeer)
        /// An append that the majority should not need. It may wait briefly to share a packet and a sync with others.
        case sendSoon(RaftMessage, to: RaftPeer)
        /// To be applied: each index once, ascending without gaps, synced here. Includes no-ops and configurations.
        case committed(entries: [RaftEntry])
        /// Read entries `from` ... `through` or as many of them from the front as fit `maxBytes`, at least one. They
        /// are synced. Answered by `entriesLoaded` with the same id.
        case load(id: UInt64, from: UInt64, through: UInt64, maxBytes: Int, purpose: LoadPurpose)
        /// Leadership was proved after the read was asked for: state applied through `index` serves it.
        case readReady(id: UInt64, index: UInt64)
        /// Not the leader (any more), or too many are waiting.
        case readFailed(id: UInt64)
        case roleChanged(role: Role, term: UInt64, leader: RaftPeer?)
        /// In force from now on, committed or not.
        case membershipChanged(RaftConfiguration)
        /// A peer lacks entries that it had confirmed in this term: its store must not take part any longer.
        case peerRegressed(RaftPeer, confirmed: UInt64, has: UInt64)
    }

    package enum MembershipChange: Sendable, Equatable {
        case addLearner(RaftPeer)
        case promote(RaftPeer)
        /// A voter becomes a tombstone permanently; a learner may be added again.
        case remove(RaftPeer)
        /// Nobody wants the peer any more: it becomes a tombstone, a learner too or one whose addition was lost, so that
        /// its replica is told to go.
        case giveUp(RaftPeer)
    }

    package enum MembershipRefusal: Error, Sendable, Equatable {
        /// Not the leader, transferring leadership, or storage is full.
        case notLeader
        /// No entry of this term is committed yet, the change before is not, or the new voters are still being tried
        /// out. Try again.
        case notReady
        /// The learner is too far behind, or not reachable. Try again.
        case notCaughtUp
        /// Too few of the remaining voters are reachable to commit anything.
        case tooFewLeft
        /// The leader cannot remove itself: transfer leadership first.
        case isLeader
        /// The change has no effect, names a tombstone, an unknown peer or the last voter, or exceeds `maxTombstones`.
        case invalid
    }

    /// One peer as the leader sees it, for operators.
    package struct PeerStatus: Sendable, Equatable {
        package var peer: RaftPeer
        package var isVoter: Bool
        package var isReachable: Bool
        package var matchIndex: UInt64
        /// It waits for a snapshot. Its `matchIndex` is 0 until it has one.
        package var lacksState = false
        /// It has its state, and is close enough behind the leader to be tried out as a voter.
        package var isCaughtUp: Bool = false
        package var isFit: Bool = true
    }
}
