package import NIOCore

/// Raft's messages (Ongaro, "Consensus: Bridging Theory and Practice", 2014), between two peers of one group.
package enum RaftMessage: Sendable, Equatable {
    /// Section 9.6: would you vote for me in `term`? Changes nothing at the receiver.
    case preVote(term: UInt64, lastIndex: UInt64, lastTerm: UInt64)
    case preVoteReply(term: UInt64, granted: Bool)
    /// Section 3.4. `transfer`: the leader asked for it, so a live leader is no reason to refuse.
    case vote(term: UInt64, lastIndex: UInt64, lastTerm: UInt64, transfer: Bool)
    case voteReply(term: UInt64, granted: Bool)
    /// Section 3.5; pipelined: `prevIndex` follows what was last sent, not what was last acknowledged.
    case append(term: UInt64, prevIndex: UInt64, prevTerm: UInt64, commit: UInt64, entries: [RaftEntry])
    /// `success`: synced through `index`. Otherwise `index` is where the leader should try next (the last index that
    /// may match) and `conflictTerm` the follower's term there.
    case appendReply(term: UInt64, success: Bool, index: UInt64, conflictTerm: UInt64)
    /// `commit` is bounded by what the follower is known to have. `read` is the leader's round of heartbeats,
    /// rising and echoed: an answer to it proves leadership to the reads (ReadIndex) that came before the round.
    /// `hibernate`: nothing to do; the follower stops its election timer until it is woken.
    case heartbeat(term: UInt64, commit: UInt64, read: UInt64, hibernate: Bool)
    case heartbeatReply(term: UInt64, read: UInt64, lastIndex: UInt64)
    /// Section 3.10: campaign now.
    case timeoutNow(term: UInt64)
    /// In place of entries that are compacted away. Answered like an append that ends at the base.
    case base(term: UInt64, RaftBase)
    /// In place of a successful `appendReply`, from a peer that lacks state: synced from its `base` through `index`.
    case stored(term: UInt64, index: UInt64, base: UInt64)

    package var term: UInt64 {
        switch self {
        case .preVote(let term, _, _), .preVoteReply(let term, _), .vote(let term, _, _, _), .voteReply(let term, _),
            .append(let term, _, _, _, _), .appendReply(let term, _, _, _), .heartbeat(let term, _, _, _),
            .heartbeatReply(let term, _, _), .timeoutNow(let term), .base(let term, _), .stored(let term, _, _):
            term
        }
    }
}

extension RaftMessage: WireValue {
    private enum Tag: UInt8, WireTag {
        case preVote = 1
        case preVoteReply = 2
        case vote = 3
        case voteReply = 4
        case append = 5
        case appendReply = 6
        case heartbeat = 7
        case heartbeatReply = 8
        case timeoutNow = 9
        case base = 10
        case stored = 11
        case baseWithTerms = 12
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .preVote(let term, let lastIndex, let lastTerm): buffer.write(Tag.preVote, term, lastIndex, lastTerm)
        case .preVoteReply(let term, let granted): buffer.write(Tag.preVoteReply, term, granted)
        case .vote(let term, let lastIndex, let lastTerm, let transfer):
            buffer.write(Tag.vote, term, lastIndex, lastTerm, transfer)
        case .voteReply(let term, let granted): buffer.write(Tag.voteReply, term, granted)
        case .append(let term, let prevIndex, let prevTerm, let commit, let entries):
            buffer.write(Tag.append, term, prevIndex, prevTerm, commit)
            buffer.writeArray(entries)
        case .appendReply(let term, let success, let index, let conflictTerm):
            buffer.write(Tag.appendReply, term, success, index, conflictTerm)
        case .heartbeat(let term, let commit, let read, let hibernate):
            buffer.write(Tag.heartbeat, term, commit, read, hibernate)
        case .heartbeatReply(let term, let read, let lastIndex):
            buffer.write(Tag.heartbeatReply, term, read, lastIndex)
        case .timeoutNow(let term): buffer.write(Tag.timeoutNow, term)
        case .base(let term, let base) where base.terms.isEmpty: buffer.write(Tag.base, term, base)
        case .base(let term, let base): buffer.write(Tag.baseWithTerms, term, base, base.terms)
        case .stored(let term, let index, let base): buffer.write(Tag.stored, term, index, base)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let tag = try buffer.readTag("raft message", as: Tag.self)
        let term = try buffer.readVarint()
        switch tag {
        case .preVote:
            self = .preVote(term: term, lastIndex: try buffer.readVarint(), lastTerm: try buffer.readVarint())
        case .preVoteReply: self = .preVoteReply(term: term, granted: try buffer.readFlag("granted"))
        case .vote:
            self = .vote(
                term: term, lastIndex: try buffer.readVarint(), lastTerm: try buffer.readVarint(),
                transfer: try buffer.readFlag("transfer"))
        case .voteReply: self = .voteReply(term: term, granted: try buffer.readFlag("granted"))
        case .append:
            self = .append(
                term: term, prevIndex: try buffer.readVarint(), prevTerm: try buffer.readVarint(),
                commit: try buffer.readVarint(), entries: try buffer.readArray())
        case .appendReply:
            self = .appendReply(
                term: term, success: try buffer.readFlag("success"), index: try buffer.readVarint(),
                conflictTerm: try buffer.readVarint())
        case .heartbeat:
            self = .heartbeat(
                term: term, commit: try buffer.readVarint(), read: try buffer.readVarint(),
                hibernate: try buffer.readFlag("hibernate"))
        case .heartbeatReply:
            self = .heartbeatReply(term: term, read: try buffer.readVarint(), lastIndex: try buffer.readVarint())
        case .timeoutNow: self = .timeoutNow(term: term)
        case .base: self = .base(term: term, try buffer.read())
        case .baseWithTerms:
            let (bare, terms): (RaftBase, [RaftTermRun]) = (try buffer.read(), try buffer.readArray())
            let base: RaftBase = bare.remembering(terms)
            guard !terms.isEmpty, base.terms == terms else { throw .invalid("terms of a base") }
            self = .base(term: term, base)
        case .stored: self = .stored(term: term, index: try buffer.readVarint(), base: try buffer.readVarint())
        }
    }
}

/// A Raft message with its group; sender and receiver are the link's two ends.
package struct RaftEnvelope: Sendable, Equatable {
    package var partition: PartitionID
    /// The replica it comes from: an identity of the sending node's store.
    package var fromStore: StoreID
    /// The replica the message is meant for: a node that came back with another store drops it.
    package var toStore: StoreID
    package var message: RaftMessage
    package init(partition: PartitionID, fromStore: StoreID, toStore: StoreID, message: RaftMessage) {
        (self.partition, self.fromStore, self.toStore, self.message) = (partition, fromStore, toStore, message)
    }
}

extension RaftEnvelope: WireValue {

    package func encode(into buffer: inout ByteBuffer) {
        partition.encode(into: &buffer)
        buffer.writeInteger(fromStore.value)
        buffer.writeInteger(toStore.value)
        message.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(
            partition: try buffer.read(), fromStore: try buffer.read(),
            toStore: try buffer.read(), message: try RaftMessage(reading: &buffer))
    }
}
