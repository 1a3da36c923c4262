package import NIOCore
package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Who may write to somebody first, or put them into a group.
package enum Reachability: UInt8, Sendable, NamedCase, JSONReadable, WireTag {
    case everyone = 0
    /// Those whom they have written to.
    case contacts = 1
    case nobody = 2
}

/// What happens to the messages of a deleted account. It leaves its groups either way.
package enum AccountCleanup: UInt8, Sendable, CaseIterable, WireTag {
    case keepMessages = 1
    case removeMessages = 2
}

/// What may be changed of an account. Decided when applied, like every command.
package enum AccountChange: Sendable, Equatable {
    /// Disabling closes the account's sessions and revokes its tokens permanently. Enabling is refused as a `conflict`
    /// until a `TeamRemoval` has finished.
    case disabled(Bool)
    case hidesLastSeen(Bool)
    case hidesReceipts(Bool)
    case reachability(Reachability)
    case profile(ProfileChange)
    /// Revokes all existing tokens. With `replacing`, it is refused unless that is still the account's hash.
    case passwordHash(String, replacing: String? = nil)
    case block(UserID)
    case unblock(UserID)
    /// Permanent. The username cannot be registered again.
    case deleted(AccountCleanup)
    /// The cleanup of a deleted account is complete.
    case cleanedUp
    case mayStream(Bool)
    /// Lets this `issuer:subject` sign in to the account, or nobody but its own.
    case link(String?)
    /// Notes that the account is about to be disabled, because its user has been linked to another.
    case replaced
    /// Notes what the provider says of the user. A nil field is kept.
    case signedOn(subject: String?, name: String?)
    case quietUntil(Int64?)
    case quietHours(QuietHours?)
    case notify(NotifyLevel)
    case addAgent(AgentToken)
    case removeAgent(InviteID)
    /// Makes the profile's revision at least this high, so that it outranks the copies that clients have kept.
    case raiseRevision(UInt64)
    /// Notes the token of a single sign-on, which keeps the user's linked devices and agents working.
    case addSignOn(TokenStamp)
}

package struct ChangeAccountCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var user: UserID
    package var change: AccountChange
    /// From revision 4 on, a change that others see raises the profile's revision. From 6 on, it writes an `OwedTouch`,
    /// and a deleted account remembers that it was a guest's. From 7 on, a new password ends an issuer's tokens too.
    package var revision: UInt16 = PeerFrameCodec.roost2
    package init(_ user: UserID, _ change: AccountChange) { (self.user, self.change) = (user, change) }

    package static let tag = CommandTag(3, "changeAccount")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [
        (4, CommandTag(241, "changeAccount4")), (6, CommandTag(122, "changeAccount6")),
        (PeerFrameCodec.roost2, CommandTag(129, "changeAccount7")),
    ]
    package static var needsIdentity: Bool { true }
    package var neededVersion: UInt16 { if case .addSignOn = change { PeerFrameCodec.roost2 } else { Self.since } }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.change) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var record = state[user: user].record else { return .rejected(.unknownUser) }
        switch change {
        case .deleted, .cleanedUp, .disabled(true): break
        default: if record.isDeleted { return .rejected(.unknownUser) }
        }
        let former = record
        switch change {
        case .disabled(let disabled):
            if !disabled, let removal = record.security.removal {
                guard removal.isFinished else { return .rejected(.conflict) }
                record.security.removal = nil
            }
            // Otherwise the tokens would work again when the account is enabled.
            if disabled, !record.disabled {
                record.dateRevocations(state.time)
                record.revocations.revokeAll()
            }
            record.disabled = disabled
            if !disabled { record.signOn.isReplaced = false }
            // Repeat this for a disabled account, in case a node missed the first notice.
            if disabled { output.revoked.append(user) }
        case .hidesLastSeen(let hides): record.hidesLastSeen = hides
        case .hidesReceipts(let hides): record.hidesReceipts = hides
        case .reachability(let reachability): record.reachability = reachability
        case .profile(let change):
            record.profile = record.profile.changed(by: change)
            guard state.limits.allow(record.profile) else { return .rejected(.invalid) }
        case .passwordHash(let hash, let expected):
            guard expected == nil || expected == record.passwordHash else { return .rejected(.tokenRevoked) }
            record.passwordHash = hash
            if revision >= PeerFrameCodec.roost2 { record.dateRevocations(state.time) }
            record.revocations.revokeAll()
            output.tokensRevoked.append(UserRevocations(user: user, revocations: record.revocations))
        case .block(let other):
            guard other != user else { return .rejected(.invalid) }
            let place = record.blocked.lowerBound { $0 < other }
            if place < record.blocked.count, record.blocked[place] == other { return .done }
            guard record.blocked.count < state.limits.blockedUsers else { return .rejected(.limitExceeded) }
            record.blocked.insert(other, at: place)
        case .unblock(let other): record.blocked.removeAll { $0 == other }
        case .raiseRevision(let least):
            record.profile.revision = max(record.profile.revision, least)
            state.write(record, into: &output)
            return .done
        case .cleanedUp: record.cleanup = nil
        case .mayStream(let may): record.mayStream = may
        case .quietUntil(let end): record.quiet.until = end
        case .quietHours(let hours): record.quiet.hours = hours
        case .notify(let level): record.quiet.level = level
        case .addAgent(let token):
            record.agentTokens = former.agentTokens(validAt: state.time(at: stamp)) + [token]
            guard record.agentTokens.count <= AgentToken.maxOfUser else { return .rejected(.limitExceeded) }
        case .removeAgent(let id):
            record.agentTokens.removeAll { $0.id == id }
            guard record != former else { return .rejected(.unknownKey) }
        case .addSignOn(let token):
            // Agents' tokens that have ended for want of a sign-on must not work again.
            record.agentTokens = former.agentTokens(validAt: state.time(at: stamp))
            record.signOn.add(token)
        case .replaced: record.signOn.isReplaced = true
        case .link(let identity): record.signOn = SignOn(linkedTo: identity)
        case .signedOn(let subject, let name):
            (record.signOn.subject, record.signOn.name) = (subject ?? former.signOn.subject, name ?? former.signOn.name)
        case .deleted(let cleanup):
            record.cleanup = record.cleanup ?? cleanup
            record.dateRevocations(state.time)
            if !record.disabled { record.revocations.revokeAll() }
            record.disabled = true
            record.isDeleted = true
            // No password matches an empty hash.
            record.passwordHash = ""
            record.profile = UserProfile()
            record.blocked = []
            record.security = AccountSecurity()
            (record.signOn, record.quiet, record.agentTokens) = (SignOn(), QuietRule(), [])
            if revision >= 6 {
                record.signOn.wasGuest = former.signOn.wasGuest || former.isGuest && former.identity != nil
            }
            record.reachability = .nobody
            output.revoked.append(user)
        }
        record.noteClaim()
        // All devices are signed out.
        if record.revocations.floor > former.revocations.floor {
            state.changeDevices(of: user, into: &output) { $0.signOut() }
        }
        record.profile.revision = former.profile.revision
        let looksDifferent: Bool = shown(record) != shown(former)
        if revision >= 4, looksDifferent { record.profile.revision += 1 }
        guard record != former else { return .done }
        if change == .cleanedUp { output.hasAccountsToErase = true }
        state.write(record, into: &output)
        state.cleanups[user] = record.cleanup
        if record.isDeleted, !former.isDeleted { output.deletedAccounts.append(user) }
        guard revision >= 6 else { return .done }
        if looksDifferent { state.oweTouch(of: user, cause: .profile, into: &output) }
        if record.disabled != former.disabled, !record.isDeleted {
            state.oweTouch(of: user, cause: .ticks, into: &output)
        }
        if record.blocked != former.blocked { state.oweTouch(of: user, cause: .blocks, into: &output) }
        return .done
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.account(user) == nil ? .rejected(.unknownUser) : nil
    }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) -> Remains {
        switch change {
        case .profile: .remnant(Command(Self(user, .profile(ProfileChange())).revised(for: revision)))
        case .deleted: .remnant(Command(self))
        default: .nothing
        }
    }

    /// The profile that others see. Before revision 4, it did not show that an account is disabled.
    private func shown(_ record: AccountRecord) -> Person {
        var person = Person(record)
        if revision < 4 { person.isDisabled = false }
        return person
    }
}

extension AccountChange: WireValue {
    private enum Kind: UInt8, WireTag {
        case disabled = 1
        case hidesLastSeen = 2
        case reachability = 3
        case profile = 4
        case passwordHash = 5
        case block = 6
        case unblock = 7
        case hidesReceipts = 8
        case deleted = 9
        case cleanedUp = 10
        case mayStream = 11
        case link = 12
        case signedOn = 13
        case quietUntil = 14
        case quietHours = 15
        case addAgent = 16
        case removeAgent = 17
        case replaced = 18
        case notify = 19
        case raiseRevision = 20
        case addSignOn = 21
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .disabled(let disabled): buffer.write(Kind.disabled, disabled)
        case .hidesLastSeen(let hides): buffer.write(Kind.hidesLastSeen, hides)
        case .hidesReceipts(let hides): buffer.write(Kind.hidesReceipts, hides)
        case .reachability(let reachability): buffer.write(Kind.reachability, reachability)
        case .profile(let profile): buffer.write(Kind.profile, profile)
        case .passwordHash(let hash, let former): buffer.write(Kind.passwordHash, hash, former)
        case .block(let user): buffer.write(Kind.block, user)
        case .unblock(let user): buffer.write(Kind.unblock, user)
        case .deleted(let cleanup): buffer.write(Kind.deleted, cleanup)
        case .cleanedUp: buffer.writeByte(Kind.cleanedUp.rawValue)
        case .mayStream(let may): buffer.write(Kind.mayStream, may)
        case .replaced: buffer.writeByte(Kind.replaced.rawValue)
        case .link(let identity): buffer.write(Kind.link, identity)
        case .signedOn(let subject, let name): buffer.write(Kind.signedOn, subject, name)
        case .quietUntil(let end): buffer.write(Kind.quietUntil, end)
        case .quietHours(let hours): buffer.write(Kind.quietHours, hours)
        case .notify(let level): buffer.write(Kind.notify, level)
        case .addAgent(let token): buffer.write(Kind.addAgent, token)
        case .removeAgent(let id): buffer.write(Kind.removeAgent, id)
        case .raiseRevision(let least): buffer.write(Kind.raiseRevision, least)
        case .addSignOn(let token): buffer.write(Kind.addSignOn, token)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("account change", as: Kind.self) {
        case .disabled: self = .disabled(try buffer.read())
        case .hidesLastSeen: self = .hidesLastSeen(try buffer.read())
        case .hidesReceipts: self = .hidesReceipts(try buffer.read())
        case .reachability: self = .reachability(try buffer.read())
        case .profile: self = .profile(try buffer.read())
        case .passwordHash: self = .passwordHash(try buffer.read(), replacing: try buffer.read())
        case .block: self = .block(try buffer.read())
        case .unblock: self = .unblock(try buffer.read())
        case .deleted: self = .deleted(try buffer.read())
        case .cleanedUp: self = .cleanedUp
        case .mayStream: self = .mayStream(try buffer.read())
        case .replaced: self = .replaced
        case .link: self = .link(try buffer.read())
        case .signedOn: self = try .signedOn(subject: buffer.read(), name: buffer.read())
        case .quietUntil: self = .quietUntil(try buffer.read())
        case .quietHours: self = .quietHours(try buffer.read())
        case .notify: self = .notify(try buffer.read())
        case .addAgent: self = .addAgent(try buffer.read())
        case .removeAgent: self = .removeAgent(try buffer.read())
        case .raiseRevision: self = .raiseRevision(try buffer.read())
        case .addSignOn: self = .addSignOn(try buffer.read())
        }
    }
}
