internal import RoostModel
internal import RoostProtocol

extension PartitionState {
    // MARK: Accounts

    mutating func createAccount(_ record: AccountRecord, into output: inout ApplyOutput) -> CommandResult {
        if let answer = answer(toCreating: record) { return answer }
        self[user: record.user].record = record
        accountCount += 1
        output.changes.append(.account(record))
        return .created(at: record.createdAt)
    }

    /// An identical record is a retry: no other request has the same salted hash and time.
    func answer(toCreating record: AccountRecord) -> CommandResult? {
        guard let present = self[user: record.user].record, !limits.planted.contains(.accountOverwritten) else {
            return nil
        }
        let same =
            present.username == record.username && present.passwordHash == record.passwordHash
            && present.role == record.role && present.createdAt == record.createdAt
        return same ? .created(at: present.createdAt) : .rejected(.conflict)
    }

    func refusal(ofUnknown user: UserID) -> CommandResult? {
        self[user: user].record == nil ? .rejected(.unknownUser) : nil
    }

    mutating func changeAccount(_ command: ChangeAccountCommand, into output: inout ApplyOutput) -> CommandResult {
        let user = command.user
        guard var record = self[user: user].record else { return .rejected(.unknownUser) }
        switch command.change {
        case .deleted, .cleanedUp, .disabled(true): break
        default: if record.isDeleted { return .rejected(.unknownUser) }
        }
        let former = record
        switch command.change {
        case .disabled(let disabled):
            // Otherwise the tokens would work again when the account is enabled.
            if disabled, !record.disabled {
                record.dateRevocations(lastStamp)
                record.revocations.revokeAll()
            }
            record.disabled = disabled
            // Repeat this for a disabled account, in case a node missed the first notice.
            if disabled { output.revoked.append(user) }
        case .hidesLastSeen(let hides): record.hidesLastSeen = hides
        case .hidesReceipts(let hides): record.hidesReceipts = hides
        case .reachability(let reachability): record.reachability = reachability
        case .profile(let change):
            if let name = change.name { record.profile.name = name }
            if let avatar = change.avatar { record.profile.avatar = avatar }
            if let meta = change.meta { record.profile.meta = meta }
            guard limits.allow(record.profile) else { return .rejected(.invalid) }
        case .passwordHash(let hash, let expected):
            guard expected == nil || expected == record.passwordHash else { return .rejected(.tokenRevoked) }
            record.passwordHash = hash
            record.revocations.revokeAll()
            output.tokensRevoked.append(UserRevocations(user: user, revocations: record.revocations))
        case .block(let other):
            guard other != user else { return .rejected(.invalid) }
            let place = record.blocked.lowerBound { $0 < other }
            if place < record.blocked.count, record.blocked[place] == other { return .done }
            guard record.blocked.count < limits.blockedUsers else { return .rejected(.limitExceeded) }
            record.blocked.insert(other, at: place)
        case .unblock(let other): record.blocked.removeAll { $0 == other }
        case .cleanedUp: record.cleanup = nil
        case .deleted(let cleanup):
            record.cleanup = record.cleanup ?? cleanup
            record.dateRevocations(lastStamp)
            if !record.disabled { record.revocations.revokeAll() }
            record.disabled = true
            record.isDeleted = true
            // No password matches an empty hash.
            record.passwordHash = ""
            record.profile = UserProfile()
            record.blocked = []
            record.reachability = .nobody
            output.revoked.append(user)
        }
        // All devices are signed out.
        if record.revocations.floor > former.revocations.floor { endPush(of: user, into: &output) }
        guard record != former else { return .done }
        self[user: user].record = record
        cleanups[user] = record.cleanup
        if Person(record) != Person(former) { output.profiles.append(Person(record)) }
        output.changes.append(.account(record))
        return .done
    }
}
