package import NIOCore
package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// Changes whether an account is public or a guest's, its second factor, or its link for resetting the password.
package struct ChangeSecurityCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package enum Change: Sendable, Equatable {
        /// Makes the user a guest or a full member. For an admin, this is refused with `conflict`.
        case guest(Bool)
        case beginFactor(secret: ByteBuffer)
        /// Turns the second factor on, and revokes all tokens except the spared one. This is refused with `conflict`
        /// unless the factor has the secret that `beginFactor` stored.
        case confirmFactor(SecondFactor, sparing: UUID128?)
        case removeFactor
        /// Adds a reset link, which ends the previous one. This is refused with `limitExceeded` if an admin made the
        /// link and the account's list of recent links is full.
        case addResetLink(ResetLink)
        case endResetLink
        /// Sets a new password by a reset link. This is refused with `unknownInvite` if the link has ended.
        case resetPassword(link: InviteID, hash: String)
        /// Decides whether customers may find the user.
        case isPublic(Bool)
        /// Hands a placeholder over to an identity provider's user, named `issuer:subject`, by a reset link. This is
        /// refused with `unknownInvite` if the link has ended, or the account is no placeholder.
        case claim(link: InviteID, identity: String)
    }

    package var user: UserID
    package var change: Change
    /// The protocol version whose rules apply. From version 6 on, earlier reset links are kept, and becoming a guest or
    /// a member writes an `OwedTouch`: a reminder to tell the partitions of the user's conversations about the change.
    /// From version 7 on, a new second factor ends an issuer's tokens too.
    package var revision: UInt16 = PeerFrameCodec.roost2

    package init(_ user: UserID, _ change: Change) {
        self.user = user
        self.change = change
    }

    package static let tag = CommandTag(113, "changeSecurity")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [
        (6, CommandTag(123, "changeSecurity6")), (PeerFrameCodec.roost2, CommandTag(133, "changeSecurity7")),
    ]
    static var firstRevision: UInt16 { 5 }
    package static var needsIdentity: Bool { true }
    package var neededVersion: UInt16 {
        switch change {
        case .isPublic, .claim: PeerFrameCodec.roost2
        default: Self.since
        }
    }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.change) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let former = state.account(user), !former.isDeleted else { return .rejected(.unknownUser) }
        var record = former
        if let refusal = apply(to: &record, at: state.time(at: stamp)) { return .rejected(refusal) }
        record.noteClaim()
        let isClaimed = record.security.origin != former.security.origin
        if isClaimed { record.profile.revision += 1 }
        guard record != former else { return .done }
        state.write(record, into: &output)
        if record.revocations != former.revocations {
            state.changeDevices(of: user, into: &output) { [spared = record.revocations.spared] device in
                if spared.map(device.tokens.contains) != true { device.signOut() }
            }
            output.tokensRevoked.append(UserRevocations(user: user, revocations: record.revocations))
        }
        // Everybody can see who is a guest or a placeholder. All other changes are sent only to the user's own
        // sessions.
        if revision >= 6, record.isGuest != former.isGuest || isClaimed {
            state.oweTouch(of: user, cause: .profile, into: &output)
        }
        return .done
    }

    private func apply(to record: inout AccountRecord, at time: Int64) -> Rejection? {
        switch change {
        case .guest(record.isGuest): break
        case .guest(let isGuest):
            guard record.role == .user else { return .conflict }
            record.security.isGuest = isGuest
            record.security.resetLink?.id = nil
            record.profile.revision += 1
            if isGuest {
                record.security.invitesEndedAt = time
                record.agentTokens = []
            }
        case .isPublic(let isPublic): record.security.isPublic = isPublic
        case .beginFactor(let secret): record.security.pendingSecret = secret
        case .confirmFactor(let factor, let spared):
            guard record.security.pendingSecret == factor.secret else { return .conflict }
            record.security.factor = factor
            record.security.pendingSecret = nil
            record.agentTokens = []
            record.security.triesWithoutPassword = WrongTries()
            if revision >= PeerFrameCodec.roost2 { record.dateRevocations(time) }
            record.revocations.revokeAll(sparing: spared)
        case .removeFactor:
            record.security.factor = nil
            record.security.pendingSecret = nil
        case .addResetLink(let link) where revision >= 6: return record.security.add(link, at: time)
        case .addResetLink(let link): record.security.resetLink = link
        case .endResetLink: record.security.resetLink?.id = nil
        case .resetPassword(let id, let hash):
            guard record.resetLink(validAt: time)?.id == id else { return .unknownInvite }
            record.security.resetLink?.isUsed = true
            record.passwordHash = hash
            record.security.pendingSecret = nil
            record.dateRevocations(time)
            record.revocations.revokeAll()
        case .claim(let id, let identity):
            guard record.resetLink(validAt: time)?.id == id, record.isPlaceholder else { return .unknownInvite }
            record.security.resetLink?.isUsed = true
            record.security.resetLink?.id = nil
            record.signOn = SignOn(linkedTo: identity)
        }
        return nil
    }
}

extension ChangeSecurityCommand.Change: WireValue {
    private enum Kind: UInt8, WireTag {
        case guest = 1
        case beginFactor = 2
        case confirmFactor = 3
        case removeFactor = 4
        case addResetLink = 5
        case endResetLink = 6
        case resetPassword = 7
        case isPublic = 8
        case claim = 9
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .guest(let isGuest): buffer.write(Kind.guest, isGuest)
        case .beginFactor(let secret): buffer.write(Kind.beginFactor, secret)
        case .confirmFactor(let factor, let spared): buffer.write(Kind.confirmFactor, factor, spared)
        case .removeFactor: buffer.write(Kind.removeFactor)
        case .addResetLink(let link): buffer.write(Kind.addResetLink, link)
        case .endResetLink: buffer.write(Kind.endResetLink)
        case .resetPassword(let link, let hash): buffer.write(Kind.resetPassword, link, hash)
        case .isPublic(let isPublic): buffer.write(Kind.isPublic, isPublic)
        case .claim(let link, let identity): buffer.write(Kind.claim, link, identity)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("security change", as: Kind.self) {
        case .guest: self = try .guest(buffer.read())
        case .beginFactor: self = try .beginFactor(secret: buffer.read())
        case .confirmFactor: self = try .confirmFactor(buffer.read(), sparing: buffer.read())
        case .removeFactor: self = .removeFactor
        case .addResetLink: self = try .addResetLink(buffer.read())
        case .endResetLink: self = .endResetLink
        case .resetPassword: self = try .resetPassword(link: buffer.read(), hash: buffer.read())
        case .isPublic: self = try .isPublic(buffer.read())
        case .claim: self = try .claim(link: buffer.read(), identity: buffer.read())
        }
    }
}
