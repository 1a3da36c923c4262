internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostSystem

/// Keeps an import from giving a person's history to a *namesake*: an account of the cluster that has the same
/// username, and so the same id, but belongs to somebody else.
extension Import {
    /// What the two accounts alone tell about whether they belong to one person.
    enum Likeness {
        case same
        /// An import has made the cluster's account, but perhaps for somebody else.
        case imported
        case unrelated

        /// - Parameter given: the file's account, or nil if the file has no line for the user.
        init(of present: AccountRecord, to given: AccountRecord?) {
            if AccountRecord.isExternal(present.username), given?.isDeleted != true {
                // The identity provider says who this user is.
                self = .same
            } else if present.createdAt != 0 {
                self = present.createdAt == given?.createdAt ? .same : .unrelated
            } else if present.hasLogin {
                let hasSameLogin =
                    present.passwordHash == given?.passwordHash && present.signOn.linkedTo == given?.signOn.linkedTo
                self = hasSameLogin ? .same : .imported
            } else {
                // Nobody can sign in to this account, so only a contradiction counts against it.
                let names = Set([present.profile.name, given?.profile.name].compactMap(\.self))
                self = names.count < 2 && given?.createdAt ?? 0 == 0 ? .same : .imported
            }
        }
    }

    /// Refuses the file unless each of its users is new to the cluster, or is known to be the person who has the
    /// cluster's account. Returns the users whom the cluster has.
    func checkUsers() async throws -> Set<UserID> {
        let mentions = file.users.merging(file.accounts.mapValues(\.mention)) { $1 }
        let users = mentions.sorted { ($0.value.line, $0.key) < ($1.value.line, $1.key) }
        let accounts = try await presentAccounts(of: users.map(\.key))
        let doubtful = zip(users, accounts).filter { user, present in
            present.map { !isKnownAsSamePerson($0, user.value) } ?? false
        }
        let strangers = try await withoutHistory(Set(doubtful.map { $0.0.key }))
        let found = zip(users, accounts).map { entry, present -> (present: UserID?, flaw: String?) in
            let (user, mention) = entry
            let subject = "line \(mention.line): user \(ImportReport.quoted(mention.name))"
            guard let present else {
                // A username without an account is refused, because whoever registered it later would get its messages.
                return (nil, file.accounts[user] == nil ? "\(subject) is neither in the file nor in the cluster" : nil)
            }
            if !strangers.contains(user) { return (user, nil) }
            let name = mention.name.isEmpty ? user.description : mention.name
            let same = present.username.isEmpty ? name : present.username
            return (
                nil,
                "\(subject) may be somebody other than the cluster's \(ImportReport.quoted(present.shownUsername)): add "
                    + "--user '\(name)=\(same)' if they are one person, or else --user '\(name)=NEW_USERNAME'"
                    + " with a username that is free"
            )
        }
        try ImportFile.refuse(found.compactMap(\.flaw))
        return Set(found.compactMap(\.present))
    }

    /// Returns whether the two accounts alone, or the operator's choice, show that they belong to one person.
    private func isKnownAsSamePerson(_ present: AccountRecord, _ mention: ImportFile.Mention) -> Bool {
        let given = file.accounts[present.user]?.record
        // The accounts of another product's export have been checked before its first part. An id without a user's
        // line can only have been looked up in this cluster.
        if file.chosen.contains(present.user) || given == nil && (role != .whole || UserID(mention.name) != nil) {
            return true
        }
        switch Likeness(of: present, to: given) {
        case .same: return true
        case .imported: return file.users[present.user] == nil
        case .unrelated: return false
        }
    }

    /// Returns those of the users whose accounts in the cluster have none of the history that the file gives to them.
    /// Their own message proves a history. A membership counts only for somebody who has not written, because a
    /// namesake can be added to a group.
    private func withoutHistory(_ users: Set<UserID>) async throws -> Set<UserID> {
        var strangers = users
        var writers: Set<UserID> = []
        for plan in file.conversations where !strangers.isEmpty {
            let written = plan.messages.filter { !$0.isPlaceholder && strangers.contains($0.sender) }
            let bySender = Dictionary(grouping: written, by: \.sender)
            writers.formUnion(bySender.keys)
            let proven = try await concurrently(bySender) { user, own -> UserID? in
                // The cluster lacks the last message of a newer file, and retention may have removed the first.
                for place in own.prefix(1) + own.dropFirst().suffix(1) where try await isStored(place, of: plan) {
                    return user
                }
                return nil
            }
            strangers.subtract(proven.compactMap(\.self))
        }
        for plan in file.conversations where !strangers.isEmpty {
            let silent = plan.members.map(\.member.user).filter { strangers.contains($0) && !writers.contains($0) }
            guard !silent.isEmpty, let stored = try await StoredConversation(plan.head.id, in: client) else { continue }
            // The id of a direct conversation follows from the usernames, so namesakes have one with the same id.
            if plan.head.isDirect {
                guard let last = plan.messages.last, try await isStored(last, of: plan) else { continue }
            }
            strangers.subtract(silent.filter { stored.members[$0] != nil })
        }
        return strangers
    }

    private func isStored(_ place: ConversationPlan.Place, of plan: ConversationPlan) async throws -> Bool {
        var message = try file.message(at: place).message
        message.conversation = plan.head.id
        guard case .sent = try await client.ask(SendPreviewRead(SendCommand(importing: message))).result else {
            return false
        }
        return true
    }
}
