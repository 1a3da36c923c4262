internal import RoostChat
internal import RoostModel

/// An incoming webhook, as it appears in its group's line of an export file. The webhook's id is the hash of the secret
/// in its URL.
struct HookItem: LineFields, Encodable {
    var id: String
    var userId: String
    var createdBy: String
    var createdAt: Double
}

extension ConversationLine {
    mutating func add(_ hooks: [IncomingHook]) {
        let items = hooks.map {
            HookItem(
                id: $0.id.description, userId: $0.user.description, createdBy: $0.creator.description,
                createdAt: Self.seconds($0.createdAt))
        }
        incomingHooks = items.isEmpty ? nil : items
    }

    func hooks(of conversation: ArchivedConversation) throws -> [IncomingHook] {
        let items = incomingHooks ?? []
        try require(items.isEmpty || !conversation.isDirect, "only groups and channels have incoming_hooks")
        try require(items.count <= IncomingHook.maxOfConversation, "incoming_hooks is too long")
        return try items.map {
            try IncomingHook(
                in: conversation.id, id: uuid($0.id, "a hook's id"), user: userID($0.userId, "a hook's user_id"),
                creator: userID($0.createdBy, "created_by"), createdAt: pastTime($0.createdAt, "created_at"))
        }
    }
}

extension Import {
    /// Adds a new group's incoming webhooks, and then its members. The webhooks come first because a repeated import
    /// adds none to a group that has members: the webhooks may have been revoked since.
    func add(_ hooks: [IncomingHook], andMembers members: [Command], of plan: ConversationPlan, _ subject: String)
        async throws
    {
        let byOperator = hooks.map { hook in
            var copy = hook
            copy.creator = ChangeMembersCommand.theOperator
            return Command(copy)
        }
        if try await apply(byOperator, allowing: [.limitExceeded], subject).contains(.rejected(.limitExceeded)) {
            note(.limits, line: plan.line, "incoming webhooks of \(plan.subject) are left out: there are too many")
        }
        try await apply(members, subject)
        // The webhooks were first added in the operator's name. Now that the members exist, set their real creators. A
        // webhook whose creator no longer manages the group stays the operator's.
        _ = try await client.apply(hooks.map { Command($0) })
    }
}
