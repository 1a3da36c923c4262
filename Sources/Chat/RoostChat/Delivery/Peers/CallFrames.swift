package import NIOCore
package import RoostCore

/// Proposals are answered with a value, or with the node that may know better.
enum AnswerTag: UInt8, WireTag {
    case answered = 1
    case notLeader = 2
}

/// Reads and opens are answered like proposals, or with a value that a witness must confirm.
enum ReadOutcomeTag: UInt8, WireTag {
    case answered = 1
    case notLeader = 2
    case claimed = 3
}

/// A command on its way to the leader of its partition.
package struct Proposal: Sendable, Equatable {
    /// Unique at the proposing node, also across restarts.
    package var id: UInt64
    package var partition: PartitionID
    /// A `ProposedCommand`, encoded.
    package var command: ByteBuffer
    package init(id: UInt64, partition: PartitionID, command: ByteBuffer) {
        (self.id, self.partition, self.command) = (id, partition, command)
    }
}

extension Proposal: FrameItem {
    static var tag: UInt8 { 0x30 }
    static func frame(_ items: [Self]) -> PeerFrame { .propose(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        partition.encode(into: &buffer)
        buffer.writeBlob(command)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            id: try buffer.readVarint(), partition: try PartitionID(reading: &buffer),
            command: try buffer.readBlob())
    }
}

package struct ProposalResult: Sendable, Equatable {
    package enum Outcome: Sendable, Equatable {
        case applied(CommandResult)
        /// Not here: try this node, if one is known.
        case notLeader(NodeID?)
    }
    package var id: UInt64
    package var outcome: Outcome

    package init(id: UInt64, outcome: Outcome) { (self.id, self.outcome) = (id, outcome) }
}

extension ProposalResult: FrameItem {
    static var tag: UInt8 { 0x31 }
    static func frame(_ items: [Self]) -> PeerFrame { .proposalResults(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        switch outcome {
        case .applied(let result):
            buffer.writeByte(AnswerTag.answered.rawValue)
            result.encode(into: &buffer)
        case .notLeader(let hint):
            buffer.writeByte(AnswerTag.notLeader.rawValue)
            buffer.writeOptional(hint)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let id = try buffer.readVarint()
        switch try buffer.readTag("outcome", as: AnswerTag.self) {
        case .answered: self.init(id: id, outcome: .applied(try CommandResult(reading: &buffer)))
        case .notLeader: self.init(id: id, outcome: .notLeader(try buffer.readOptional("leader")))
        }
    }
}

package struct ReadCall: Sendable, Equatable {
    package var id: UInt64
    package var partition: PartitionID
    package var request: ReadRequest
    package init(id: UInt64, partition: PartitionID, request: ReadRequest) {
        (self.id, self.partition, self.request) = (id, partition, request)
    }
}

extension ReadCall: FrameItem {
    static var tag: UInt8 { 0x32 }
    static func frame(_ items: [Self]) -> PeerFrame { .read(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        partition.encode(into: &buffer)
        request.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(id: buffer.readVarint(), partition: buffer.read(), request: buffer.read())
    }
}

/// A read whose sender gathers the proof of leadership, from the voter on the node `witness`.
package struct WitnessedRead: Sendable, Equatable {
    package var call: ReadCall
    package var witness: NodeID
    package init(_ call: ReadCall, witness: NodeID) { (self.call, self.witness) = (call, witness) }
}

extension WitnessedRead: FrameItem {
    static var tag: UInt8 { 0x34 }
    static func frame(_ items: [Self]) -> PeerFrame { .witnessedRead(items) }

    package func encode(into buffer: inout ByteBuffer) {
        call.encode(into: &buffer)
        buffer.writeNode(witness)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(buffer.read(), witness: buffer.readNode())
    }
}

package struct ReadReply: Sendable, Equatable {
    package enum Outcome: Sendable, Equatable {
        case answered(ReadAnswer)
        case notLeader(NodeID?)
        /// The answer holds only if the read's witness confirms the claim.
        case claimed(RaftTestimony, ReadAnswer)
    }
    package var id: UInt64
    package var outcome: Outcome

    package var isLarge: Bool {
        switch outcome {
        case .answered(.success(let answer)), .claimed(_, .success(let answer)): answer.readableBytes > 65_536
        default: false
        }
    }

    package init(id: UInt64, outcome: Outcome) { (self.id, self.outcome) = (id, outcome) }
}

extension ReadReply: FrameItem {
    static var tag: UInt8 { 0x33 }
    static func frame(_ items: [Self]) -> PeerFrame { .readReplies(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        switch outcome {
        case .answered(let answer):
            ReadOutcomeTag.answered.encode(into: &buffer)
            Self.write(answer, into: &buffer)
        case .notLeader(let hint): buffer.write(ReadOutcomeTag.notLeader, hint)
        case .claimed(let claim, let answer):
            ReadOutcomeTag.claimed.encode(into: &buffer)
            claim.encode(into: &buffer)
            Self.write(answer, into: &buffer)
        }
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        id = try buffer.readVarint()
        switch try buffer.readTag("outcome", as: ReadOutcomeTag.self) {
        case .answered: outcome = .answered(try Self.readAnswer(from: &buffer))
        case .notLeader: outcome = .notLeader(try buffer.readOptional("leader"))
        case .claimed: outcome = try .claimed(buffer.read(), Self.readAnswer(from: &buffer))
        }
    }

    private static func write(_ answer: ReadAnswer, into buffer: inout ByteBuffer) {
        switch answer {
        case .success(let bytes):
            buffer.writeFlag(true)
            buffer.writeBlob(bytes)
        case .failure(let rejection): buffer.write(false, rejection)
        }
    }

    private static func readAnswer(from buffer: inout some WireSource) throws(PeerCodecError) -> ReadAnswer {
        try buffer.readFlag("answered") ? .success(buffer.readBlob()) : .failure(buffer.read())
    }
}
