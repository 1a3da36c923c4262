/// A command that can be refused with `limitExceeded`.
protocol BoundedCommand {
    /// Returns a text for the error that names the limits which the command can reach, each with its setting if it has
    /// one.
    func reachedLimit(maxMembers: Int) -> String
}

extension Command {
    /// Returns a text that explains a refusal with `limitExceeded`, if the command has one. An HTTP route may use its
    /// own explanation instead.
    package func reachedLimit(maxMembers: Int) -> String? {
        switch self {
        case .send: Self.conversationLimit
        case .other(let command): (command as? any BoundedCommand)?.reachedLimit(maxMembers: maxMembers)
        }
    }

    fileprivate static let conversationLimit: String =
        "a user may create only so many conversations (limits.max_conversations_per_user)"

    package static func memberLimit(_ maxMembers: Int) -> String {
        "a conversation may have \(maxMembers) members (limits.max_members), and those that one user has created in a "
            + "partition 16 times as many together"
    }
}

extension CreateConversationCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        Command.memberLimit(maxMembers) + (members.count < maxMembers ? "; " + Command.conversationLimit : "")
    }
}

extension ChangeMembersCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        Command.memberLimit(maxMembers) + "; somebody may be added 128 times, or 256 by the owner"
    }
}

extension SetBlockedCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String { Command.conversationLimit }
}

extension ChangeAccountCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        "a user may block \(StateLimits().blockedUsers) others: unblock one first"
    }
}

extension RestrictCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        "a conversation may have \(Restraint.maxRestrictions) bans and silences: lift one first"
    }
}

extension MessageReport: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        "a partition keeps \(Self.maxReports) open reports, and \(Self.maxReportsOfUser) of one user: an operator must close some"
    }
}

extension IdentityLink: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String { "a partition may have \(Self.capacity) linked accounts" }
}

extension FileCommand: BoundedCommand {
    func reachedLimit(maxMembers: Int) -> String {
        "a file may be used \(FileRecord.maxUses) times at most: upload it again"
    }
}
