package import RoostChat
package import RoostModel

/// Something in a partition's log that feeds are told about.
package struct LogEvent: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        /// A message as it is now, or a change.
        case message(Message)
        /// Retention removed messages of the conversation before the feed read them.
        case removed(ConversationID)

        // The log does not say whether these commands were accepted. The partition's state does.
        case createConversation(CreateConversationCommand)
        case createAccount(UserID, createdAt: Int64)
        case changeProfile(UserID)
        case deleteAccount(UserID)
        case report(MessageReport)
    }

    package var index: UInt64
    /// Microseconds since 1970.
    package var time: Int64
    package var kind: Kind

    package var message: Message? { if case .message(let message) = kind { message } else { nil } }
}

package struct EventPage: Sendable, Equatable {
    /// In the order of the log.
    package var events: [LogEvent] = []
    /// The last index that was looked at.
    package var through: UInt64

    package init(through: UInt64) { self.through = through }

    /// Ends the page before the entry at `index`.
    mutating func cut(before index: UInt64) {
        events.removeAll { $0.index >= index }
        through = index - 1
    }
}

extension Command {
    /// Whether feeds have a reason to read the entry. Cursors are no such reason, so an idle cluster stays idle.
    package var mayBeEvent: Bool { extendedConversation != nil || eventWithoutSeq != nil }

    /// The conversation in which it may take a seq.
    var extendedConversation: ConversationID? {
        switch self {
        case .send(let command): command.conversation
        case .changeMembers(let command): command.conversation
        case .changeConversation(let command): command.conversation
        default: nil
        }
    }

    var eventWithoutSeq: LogEvent.Kind? {
        switch self {
        case .send(let send): return send.peer.map { Self.opening(send.conversation, by: send.sender, with: $0) }
        case .setBlocked(let command):
            return command.opens ? Self.opening(command.conversation, by: command.other, with: command.user) : nil
        case .createConversation(let command): return .createConversation(command)
        case .createAccount(let record): return .createAccount(record.user, createdAt: record.createdAt)
        case .changeAccount(let command):
            switch command.change {
            case .profile: return .changeProfile(command.user)
            case .deleted: return .deleteAccount(command.user)
            default: return nil
            }
        case .reportMessage(let report): return .report(report)
        default: return nil
        }
    }

    private static func opening(_ id: ConversationID, by user: UserID, with peer: UserID) -> LogEvent.Kind {
        .createConversation(
            CreateConversationCommand(
                id: id, type: peer == user ? .self : .direct, name: nil, creator: user, members: [peer]))
    }
}
