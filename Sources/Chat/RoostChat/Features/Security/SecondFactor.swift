package import NIOCore
package import RoostCore
internal import RoostModel

/// An account's secret for one-time codes (RFC 6238), its recovery codes, and its count of wrong tries.
package struct SecondFactor: Sendable, Equatable, WireRecord {
    private static let stepMicroseconds: Int64 = 30_000_000

    package var secret: ByteBuffer
    /// The hashes of the recovery codes that are left.
    package var recoveryCodes: [InviteID]
    /// The 30-second time step of the last accepted code. No code of this step or an earlier one is accepted again.
    package var lastStep: UInt64
    var tries = WrongTries()

    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.secret, $0.recoveryCodes, $0.lastStep, $0.tries) }, Self.init(secret:recoveryCodes:lastStep:tries:))
    }

    /// Uses a code up, and returns whether it was right.
    fileprivate mutating func use(_ code: UseCodeCommand, in state: PartitionState) -> Bool {
        // If a clock that was ahead accepted the last code, that must not block the codes of all earlier steps.
        let lastStepTime = Int64(clamping: lastStep) &* Self.stepMicroseconds
        if state.areStampsAhead, lastStepTime.isFromWrongClock(now: state.time) { lastStep = 0 }
        let isRight = code.step > lastStep || recoveryCodes.contains(code.hash)
        lastStep = max(code.step, lastStep)
        recoveryCodes.removeAll { $0 == code.hash }
        return isRight
    }
}

extension SecondFactor {
    package init(secret: ByteBuffer, recoveryCodes: [InviteID], lastStep: UInt64) {
        self.init(secret: secret, recoveryCodes: recoveryCodes, lastStep: lastStep, tries: WrongTries())
    }
}

/// Counts wrong codes in a row.
struct WrongTries: Sendable, Equatable, WireRecord {
    /// The number of wrong codes from which on tries are delayed. Each further wrong code doubles the delay.
    private static let free: UInt32 = 5
    private static let maxDelaySeconds: Int64 = 900

    var count: UInt32 = 0
    /// When the last code was tried, in microseconds since 1970.
    var triedAt: Int64 = 0

    static var fields: some WireFields<Self> { FieldList({ ($0.count, $0.triedAt) }, Self.init(count:triedAt:)) }

    fileprivate mutating func record(isRight: Bool, at time: Int64) {
        count = isRight ? 0 : min(count, .max - 1) + 1
        triedAt = time
    }

    /// Returns the refusal of a try that comes too soon, or nil if the try may be made.
    fileprivate func delay(at time: Int64, in state: PartitionState) -> CommandResult? {
        guard count >= Self.free else { return nil }
        // If a wrong clock dated the last try in the future, this try is not delayed. It records the right time.
        if state.areStampsAhead, triedAt > time { return nil }
        let seconds = min(Self.maxDelaySeconds, 1 << Int64(min(count - Self.free, 20)))
        let milliseconds = UInt32(clamping: seconds * 1_000 - max(0, time &- triedAt) / 1_000)
        return milliseconds > 0 ? .tooSoon(milliseconds: milliseconds) : nil
    }
}

/// Records a try at an account's second factor, and decides it. Every try is a log entry, whether its code is right or
/// not, so neither more nodes nor parallel requests give more guesses.
///
/// The node compares the code, and the account's partition refuses a time step that was used. After five wrong codes it
/// refuses every try that comes too soon, right or wrong. So whoever knows the password gets about 100 guesses a day,
/// and can delay the owner's sign-in until the password is changed.
package struct UseCodeCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    /// The time step to which the code belongs, or 0 if it matches none.
    package var step: UInt64
    /// The hash that the code would have as a recovery code.
    package var hash: InviteID

    package init(of user: UserID, step: UInt64, hash: InviteID) {
        self.user = user
        self.step = step
        self.hash = hash
    }

    package static let tag = CommandTag(112, "useCode")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.step, $0.hash) }, Self.init) }

    /// Uses the code up. A wrong or already used code is refused with `unknownKey`.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let now = state.time(at: stamp)
        if let result = earlyAnswer(in: state, at: now) { return result }
        guard var record = state.account(user), var factor = record.security.factor else {
            return .rejected(.unknownKey)
        }
        let isRight = factor.use(self, in: state)
        factor.tries.record(isRight: isRight, at: now)
        record.security.factor = factor
        state.write(record, into: &output)
        return isRight ? .done : .rejected(.unknownKey)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.account(user)?.security.factor?.tries.delay(at: now, in: state)
    }
}

/// Tries a code that was entered without the password. Such tries are counted separately, so that whoever finds a
/// signed-in device cannot delay its owner's login.
package struct UseCodeAloneCommand: Sendable, Equatable, StoredCommand, WireRecord {
    var code: UseCodeCommand

    package init(_ code: UseCodeCommand) { self.code = code }

    package static let tag = CommandTag(128, "useCodeAlone")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { code.home }
    package static var fields: some WireFields<Self> { FieldList({ $0.code }, Self.init(_:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let now = state.time(at: stamp)
        if let result = earlyAnswer(in: state, at: now) { return result }
        guard var record = state.account(code.user), let isRight = record.security.factor?.use(code, in: state) else {
            return .rejected(.unknownKey)
        }
        record.security.triesWithoutPassword.record(isRight: isRight, at: now)
        state.write(record, into: &output)
        return isRight ? .done : .rejected(.unknownKey)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.account(code.user)?.security.triesWithoutPassword.delay(at: now, in: state)
    }
}
