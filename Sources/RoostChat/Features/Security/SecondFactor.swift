package import NIOCore
package import RoostCore
internal import RoostModel

/// An account's secret for one-time codes (RFC 6238), and what has been tried with it.
package struct SecondFactor: Sendable, Equatable, WireRecord {
    /// After this many wrong codes in a row, each try has to wait twice as long as the last.
    private static let freeTries: UInt32 = 5
    private static let maxDelaySeconds: Int64 = 900

    package var secret: ByteBuffer
    /// The hashes of the recovery codes that are left.
    package var recoveryCodes: [InviteID]
    /// No code of this time step or an earlier one is accepted again.
    package var lastStep: UInt64
    var wrongTries: UInt32
    /// Microseconds since 1970.
    var lastTriedAt: Int64

    package init(
        secret: ByteBuffer, recoveryCodes: [InviteID], lastStep: UInt64, wrongTries: UInt32 = 0, lastTriedAt: Int64 = 0
    ) {
        (self.secret, self.recoveryCodes, self.lastStep) = (secret, recoveryCodes, lastStep)
        (self.wrongTries, self.lastTriedAt) = (wrongTries, lastTriedAt)
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.secret, $0.recoveryCodes, $0.lastStep, $0.wrongTries, $0.lastTriedAt) }, Self.init)
    }

    fileprivate func millisecondsToWait(at time: Int64) -> UInt32 {
        guard wrongTries >= Self.freeTries else { return 0 }
        let seconds = min(Self.maxDelaySeconds, 1 << Int64(min(wrongTries - Self.freeTries, 20)))
        return UInt32(clamping: seconds * 1_000 - max(0, time &- lastTriedAt) / 1_000)
    }
}

/// Records a try at an account's second factor, and decides it. Every try is an entry, whether its code is right or not, so
/// neither more nodes nor parallel requests give more guesses.
package struct UseCodeCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    /// The time step to which the code belongs, or 0 if it matches none.
    package var step: UInt64
    /// The hash that the code would have as a recovery code.
    package var hash: InviteID

    package init(of user: UserID, step: UInt64, hash: InviteID) {
        (self.user, self.step, self.hash) = (user, step, hash)
    }

    package static let tag = CommandTag(112, "useCode")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.step, $0.hash) }, Self.init) }

    /// A wrong or used code is refused as `unknownKey`.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let answer = earlyAnswer(in: state, at: stamp) { return answer }
        guard var record = state.account(user), var factor = record.security.factor else {
            return .rejected(.unknownKey)
        }
        let isRight = step > factor.lastStep || factor.recoveryCodes.contains(hash)
        factor.lastStep = max(step, factor.lastStep)
        factor.recoveryCodes.removeAll { $0 == hash }
        (factor.wrongTries, factor.lastTriedAt) = (isRight ? 0 : min(factor.wrongTries, .max - 1) + 1, stamp)
        record.security.factor = factor
        state.write(record, into: &output)
        return isRight ? .done : .rejected(.unknownKey)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard let wait = state.account(user)?.security.factor?.millisecondsToWait(at: now), wait > 0 else { return nil }
        return .tooSoon(milliseconds: wait)
    }
}
