package import NIOCore
package import RoostCore

/// Proposals and reads are answered with a value, or with the node that may know better.
enum AnswerTag: UInt8, WireTag {
    case answered = 1
    case notLeader = 2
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

package struct ReadCall: FrameItem, Sendable, Equatable, WireRecord {
    package var id: UInt64
    package var partition: PartitionID
    package var request: ReadRequest
    package init(id: UInt64, partition: PartitionID, request: ReadRequest) {
        (self.id, self.partition, self.request) = (id, partition, request)
    }

    static var tag: UInt8 { 0x32 }
    static func frame(_ items: [Self]) -> PeerFrame { .read(items) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.partition, $0.request) }, Self.init) }
}

package struct ReadReply: Sendable, Equatable {
    package enum Outcome: Sendable, Equatable {
        case answered(ReadAnswer)
        case notLeader(NodeID?)
    }
    package var id: UInt64
    package var outcome: Outcome

    package var isLarge: Bool {
        if case .answered(.success(let answer)) = outcome { answer.readableBytes > 65_536 } else { false }
    }

    package init(id: UInt64, outcome: Outcome) { (self.id, self.outcome) = (id, outcome) }
}

extension ReadReply: FrameItem {
    static var tag: UInt8 { 0x33 }
    static func frame(_ items: [Self]) -> PeerFrame { .readReplies(items) }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(id)
        switch outcome {
        case .answered(.success(let answer)): buffer.write(AnswerTag.answered, true, answer)
        case .answered(.failure(let rejection)): buffer.write(AnswerTag.answered, false, rejection)
        case .notLeader(let hint): buffer.write(AnswerTag.notLeader, hint)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let id = try buffer.readVarint()
        switch try buffer.readTag("outcome", as: AnswerTag.self) {
        case .answered:
            let answer: ReadAnswer = try buffer.readFlag("answered") ? .success(buffer.read()) : .failure(buffer.read())
            self.init(id: id, outcome: .answered(answer))
        case .notLeader: self.init(id: id, outcome: .notLeader(try buffer.readOptional("leader")))
        }
    }
}
