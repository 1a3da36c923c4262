package import NIOCore
package import RoostCore
package import RoostModel

/// Why a command or a read was refused. Raw values are on the wire.
package enum Rejection: UInt8, Sendable, Error, CaseIterable {
    case unknownConversation = 1
    case unknownUser = 2
    case notMember = 3
    /// A member, but the role does not suffice.
    case notAllowed = 4
    /// The message id was already used with different content.
    case idReused = 5
    /// The name or the conversation id is taken with other parameters.
    case conflict = 6
    case limitExceeded = 7
    case invalid = 8
    case accountDisabled = 9
    /// The outcome is unknown or nothing was done; trying again is safe.
    case unavailable = 10
    /// Came out of the order of its session; the ingress sends again.
    case outOfOrder = 11
    case unknownMessage = 12
    case unknownDevice = 13
    case tokenRevoked = 14
    case unknownKey = 15
    /// Nothing was done. Try again later.
    case rateLimited = 16
    /// A node whose build is older than what all others speak.
    case outdated = 17
    /// The user has the other one blocked.
    case blocked = 18
    /// The application's `before_send` hook said no.
    case rejectedByHook = 96
    case unknownFile = 112

    /// The refusal for a conversation that does not exist. Anybody can compute the id of a direct conversation, so
    /// those always get `notMember`, which does not reveal whether two people talk.
    package static func noConversation(_ id: ConversationID) -> Rejection {
        id.isDerived ? .notMember : .unknownConversation
    }
}

/// What applying a command answered.
package enum CommandResult: Sendable, Equatable {
    case sent(conversation: ConversationID, seq: UInt64, sentAt: Int64)
    /// The account was made by this command.
    case created(at: Int64)
    indirect case conversation(ConversationSnapshot)
    /// Applied; nothing more to say.
    case done
    case rejected(Rejection)
}

private enum CommandResultTag: UInt8, WireTag {
    case sent = 1
    case created = 2
    case conversation = 3
    case done = 4
    case rejected = 5
}

extension CommandResult: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .sent(let conversation, let seq, let sentAt):
            buffer.writeByte(CommandResultTag.sent.rawValue)
            buffer.writeID(conversation)
            buffer.writeVarint(seq)
            buffer.writeInteger(sentAt)
        case .created(let time): buffer.write(CommandResultTag.created, time)
        case .conversation(let snapshot): buffer.write(CommandResultTag.conversation, snapshot)
        case .done: buffer.write(CommandResultTag.done)
        case .rejected(let rejection): buffer.write(CommandResultTag.rejected, rejection)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("command result", as: CommandResultTag.self) {
        case .sent:
            self = .sent(
                conversation: try buffer.readID(), seq: try buffer.readVarint(), sentAt: try buffer.readFixed())
        case .created: self = .created(at: try buffer.readFixed())
        case .conversation: self = .conversation(try ConversationSnapshot(reading: &buffer))
        case .done: self = .done
        case .rejected: self = .rejected(try buffer.readTag("rejection"))
        }
    }
}
