package import RoostModel

/// Something in a partition's log that feeds are told about.
package struct LogEvent: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        /// A message as it is now, or a change.
        case message(Message)
        /// Retention removed messages of the conversation before the feed read them.
        case removed(ConversationID)

        // The log does not say whether these commands were accepted. The partition's state does, and has the names
        // and reasons that their remnants lack.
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

    package init(index: UInt64, time: Int64, kind: Kind) { (self.index, self.time, self.kind) = (index, time, kind) }

    package var message: Message? { if case .message(let message) = kind { message } else { nil } }
}

package struct EventPage: Sendable, Equatable {
    /// In the order of the log.
    package var events: [LogEvent] = []
    /// The last index that was looked at.
    package var through: UInt64

    package init(through: UInt64) { self.through = through }

    /// What `EventDescriber` looks at for these events.
    var needs: StateNeeds {
        let conversations = events.compactMap { event -> ConversationID? in
            if case .createConversation(let command) = event.kind { return command.id }
            return if case .removed(let conversation) = event.kind { conversation } else { nil }
        }
        return .conversations(conversations.sortedOnce, for: nil)
    }

    /// Ends the page before the entry at `index`.
    package mutating func cut(before index: UInt64) {
        events.removeAll { $0.index >= index }
        through = index - 1
    }
}

extension Command {
    /// Whether feeds have a reason to read the entry. Cursors are no such reason, so an idle cluster stays idle.
    var mayBeEvent: Bool { extendedConversation != nil || eventWithoutSeq != nil }

    package var eventWithoutSeq: LogEvent.Kind? {
        if let send = sending { return send.opening.map(LogEvent.Kind.createConversation) }
        if let opening = self.as(SetBlockedCommand.self)?.opening { return .createConversation(opening) }
        if let command = self.as(CreateConversationCommand.self) { return .createConversation(command) }
        if let record = self.as(AccountRecord.self) { return .createAccount(record.user, createdAt: record.createdAt) }
        if let command = self.as(ChangeAccountCommand.self) {
            if case .profile = command.change { return .changeProfile(command.user) }
            if case .deleted = command.change { return .deleteAccount(command.user) }
        }
        return self.as(MessageReport.self).map(LogEvent.Kind.report)
    }
}

extension SendCommand {
    /// How feeds see the direct conversation that it may create.
    var opening: CreateConversationCommand? { peer.map { .init(opening: conversation, by: sender, with: $0) } }
}

extension SetBlockedCommand {
    var opening: CreateConversationCommand? { opens ? .init(opening: conversation, by: other, with: user) : nil }
}

extension CreateConversationCommand {
    fileprivate init(opening id: ConversationID, by user: UserID, with peer: UserID) {
        self.init(id: id, type: peer == user ? .self : .direct, name: nil, creator: user, members: [peer])
    }
}
