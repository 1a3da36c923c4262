package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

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
    /// The application has looked at the message and said no.
    case screenedOut = 96
    case unknownFile = 112
    case unknownInvite = 140
    /// It has expired or is used up.
    case inviteEnded = 141
    case banned = 142
    case silenced = 143
    case closed = 144
    /// What the change is about has ended.
    case ended = 200
    /// The server has written the message.
    case notEditable = 230
    /// The message has been edited since the user saw it.
    case textChanged = 240

    /// Why something new is `unavailable` during an upgrade.
    package static let awaitsUpgrade: String =
        "nothing was done: this works only once every node of the cluster is upgraded"

    /// The refusal for a conversation that does not exist. Anybody can compute the id of a direct conversation, so
    /// those always get `notMember`, which does not reveal whether two people talk.
    package static func noConversation(_ id: ConversationID) -> Rejection {
        id.isDerived ? .notMember : .unknownConversation
    }

    /// The error frame for a send that ends like this.
    package var toldToDevice: (code: ErrorCode, detail: String) {
        switch self {
        case .unknownConversation: (.unknownConversation, "conversation_id: there is no such conversation")
        case .unknownUser: (.unknownUser, "there is no such user, or their account is deleted or replaced")
        case .notMember: (.notMember, "you are not a member of this conversation")
        case .notAllowed: (.notMember, "only the owner and admins may post in a channel")
        case .idReused: (.idReused, "id: this id was already used for another message")
        case .screenedOut: (.rejected, "the message was rejected")
        case .conflict, .invalid, .outdated: (.invalidField, "the frame contradicts itself")
        case .limitExceeded:
            (
                .invalidField,
                "a limit is reached: too many conversations (limits.max_conversations_per_user) or uses of a file"
            )
        case .blocked: (.notAllowed, "you have blocked this user")
        case .accountDisabled: (.notMember, "the account is disabled")
        case .unknownMessage: (.unknownMessage, "seq: there is no such message, or it was deleted")
        case .unknownFile: (.unknownFile, "attachments: a file is not uploaded yet, is gone, or is not yours to read")
        case .unknownDevice: (.invalidField, "there is no such device")
        case .unknownInvite, .inviteEnded: (.invalidField, "there is no such invite")
        case .banned: (.notAllowed, "you are banned from this conversation")
        case .silenced: (.notAllowed, "you are silenced in this conversation")
        case .closed: (.notAllowed, "this group is closed: its owner or an admin can reopen it")
        case .ended: (.notAllowed, "seq: this has ended")
        case .notEditable: (.notAllowed, "seq: the server has written this message, so it cannot be edited")
        case .textChanged: (.notAllowed, "question: it has been edited meanwhile. Show the new one, and ask again")
        case .unknownKey: (.invalidField, "there is no such key")
        case .tokenRevoked: (.notMember, "the token is revoked")
        case .rateLimited: (.rateLimited, "too many messages to too many members")
        case .unavailable, .outOfOrder: (.unavailable, "the outcome is unknown; sending again with the same id is safe")
        }
    }
}

/// What applying a command answered.
package enum CommandResult: Sendable, Equatable {
    /// `expiresAt` is set for a message that will disappear.
    case sent(conversation: ConversationID, seq: UInt64, sentAt: Int64, expiresAt: Int64? = nil)
    /// The account was made by this command.
    case created(at: Int64)
    indirect case conversation(ConversationSnapshot)
    /// Applied; nothing more to say.
    case done
    case rejected(Rejection)
    /// Slow mode refuses the send for this long.
    case tooSoon(milliseconds: UInt32)

    /// What the sender is told of `tooSoon`.
    package static func slowMode(_ milliseconds: UInt32) -> String {
        "slow mode: you can write here again in \((UInt64(milliseconds) + 999) / 1_000) s"
    }
}

private enum CommandResultTag: UInt8, WireTag {
    case sent = 1
    case created = 2
    case conversation = 3
    case done = 4
    case rejected = 5
    case tooSoon = 6
    case sentToExpire = 7
}

extension CommandResult: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .sent(let conversation, let seq, let sentAt, let expiresAt):
            buffer.write(expiresAt == nil ? CommandResultTag.sent : CommandResultTag.sentToExpire)
            buffer.writeID(conversation)
            buffer.writeVarint(seq)
            buffer.writeInteger(sentAt)
            if let expiresAt { buffer.writeInteger(expiresAt) }
        case .created(let time): buffer.write(CommandResultTag.created, time)
        case .conversation(let snapshot): buffer.write(CommandResultTag.conversation, snapshot)
        case .done: buffer.write(CommandResultTag.done)
        case .rejected(let rejection): buffer.write(CommandResultTag.rejected, rejection)
        case .tooSoon(let milliseconds): buffer.write(CommandResultTag.tooSoon, milliseconds)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let tag: CommandResultTag = try buffer.readTag("command result", as: CommandResultTag.self)
        switch tag {
        case .sent, .sentToExpire:
            self = .sent(
                conversation: try buffer.readID(), seq: try buffer.readVarint(), sentAt: try buffer.readFixed(),
                expiresAt: tag == .sent ? nil : try buffer.readFixed() as Int64)
        case .created: self = .created(at: try buffer.readFixed())
        case .conversation: self = .conversation(try ConversationSnapshot(reading: &buffer))
        case .done: self = .done
        case .rejected: self = .rejected(try buffer.readTag("rejection"))
        case .tooSoon: self = .tooSoon(milliseconds: try buffer.read())
        }
    }
}
