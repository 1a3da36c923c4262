package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Starts a voice call, which then rings. If the callee is calling the caller at that moment, the command accepts that
/// call instead.
package struct StartCallCommand: Sendable, Equatable, StoredCommand, WireRecord {
    /// The most calls that a partition holds. Further calls are refused.
    private static let maxCalls: Int = 10_000

    package var key: VoiceCall.Key
    package var caller: VoiceCall.Party
    package var callee: UserID
    package var isVideo: Bool
    /// Whether the callee is in a call with somebody else. That call may be in another partition, so the caller's node
    /// finds this out.
    package var isCalleeBusy: Bool
    /// Whether the callee does not want to be disturbed now. The caller's node finds this out too.
    package var isCalleeQuiet: Bool = false

    package init(
        _ key: VoiceCall.Key, from caller: VoiceCall.Party, to callee: UserID, isVideo: Bool, isCalleeBusy: Bool
    ) {
        self.key = key
        self.caller = caller
        self.callee = callee
        self.isVideo = isVideo
        self.isCalleeBusy = isCalleeBusy
    }

    package static let tag: CommandTag = CommandTag(230, "startCall")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(key.conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (key.conversation, caller.user) }
    package static var fields: some WireFields<Self> {
        FieldList({
            ($0.key, $0.caller, $0.callee, $0.isVideo, WidenedFlag($0.isCalleeBusy, $0.isCalleeQuiet, unless: false))
        }) {
            var command = Self($0, from: $1, to: $2, isVideo: $3, isCalleeBusy: $4.first)
            command.isCalleeQuiet = $4.second == true
            return command
        }
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let others = state.voiceCalls(in: key.conversation)
        if others.contains(where: { $0.goesBy(key.id) }) { return .done }
        let now = state.time(at: stamp)
        var call = VoiceCall(key, from: caller, to: callee, isVideo: isVideo, at: now)
        // Every call leaves a message in its conversation, so the call is refused if that message would be.
        let message = call.message(CallSummary(.missed, isVideo: isVideo), order: .none)
        if let refusal = state.refusal(of: message, at: now) { return refusal }

        if var current = others.first(where: { $0.state != .ended }) {
            // A call is hidden from a callee who has blocked the caller. They can call back only after lifting the
            // block, so the call need not stay hidden.
            current.isHidden = false
            guard let accepted = current.after(.answer, by: caller, answerID: key.id, at: now) else {
                return .rejected(.conflict)
            }
            call = accepted
        } else if state.voiceCalls.count >= Self.maxCalls {
            return .rejected(.rateLimited)
        } else if isBlocked(in: state) {
            call.isHidden = true
        } else if isCalleeBusy || isCalleeQuiet {
            call = call.ended(isCalleeQuiet ? .missed : .busy, at: now)
        }
        state.resident[VoiceCall.self].write(call, into: &output)
        return .done
    }

    private func isBlocked(in state: PartitionState) -> Bool {
        guard let position = state.position(of: key.conversation) else { return false }
        return state.conversations[position].members.settings(of: callee).hiddenAbove != nil
    }
}

/// Lets a device accept, decline or hang up a call. The command is refused with `ended` if it changes nothing.
package struct ActOnCallCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var action: VoiceCall.Action
    package var key: VoiceCall.Key
    package var party: VoiceCall.Party
    package var answerID: MessageID?

    package init(
        _ action: VoiceCall.Action, _ key: VoiceCall.Key, by party: VoiceCall.Party, answerID: MessageID? = nil
    ) {
        self.action = action
        self.key = key
        self.party = party
        self.answerID = answerID
    }

    package static let tag: CommandTag = CommandTag(231, "actOnCall")
    package var home: HomePartition { .of(key.conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.action, $0.key, $0.party, $0.answerID) }, Self.init)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        changedCall(in: state, at: now) == nil ? .rejected(.ended) : nil
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let call = changedCall(in: state, at: state.time(at: stamp)) else { return .rejected(.ended) }
        state.resident[VoiceCall.self].write(call, into: &output)
        return .done
    }

    private func changedCall(in state: PartitionState, at time: Int64) -> VoiceCall? {
        state.voiceCall(key)?.after(action, by: party, answerID: answerID, at: time, planted: state.limits.planted)
    }
}

/// Lets the leader end a call that has rung for too long, or in which a device has fallen silent.
package struct TimeOutCallCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var key: VoiceCall.Key
    /// How many seconds an active call lasted until the silence. It is nil for a ringing call, so that this command
    /// does nothing if the call is accepted first.
    package var duration: UInt32?

    package init(_ key: VoiceCall.Key, duration: UInt32?) {
        self.key = key
        self.duration = duration
    }

    package static let tag: CommandTag = CommandTag(232, "timeOutCall")
    package var home: HomePartition { .of(key.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.duration) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let call = state.voiceCall(key), call.state != .ended else { return .done }
        if let acceptance = call.answer, let duration {
            let end = acceptance.at &+ Int64(duration) * 1_000_000
            state.resident[VoiceCall.self].write(call.ended(.answered, at: end), into: &output)
        } else if call.answer == nil {
            let missed = call.ended(.missed, at: state.time(at: stamp))
            state.resident[VoiceCall.self].write(missed, into: &output)
        }
        return .done
    }
}

/// Deletes the row of an ended call, once its message is written and all nodes have been told.
package struct ForgetCallCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var key: VoiceCall.Key

    package init(_ key: VoiceCall.Key) { self.key = key }

    package static let tag: CommandTag = CommandTag(233, "forgetCall")
    package var home: HomePartition { .of(key.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.key }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let call = state.voiceCall(key), call.state == .ended {
            state.resident[VoiceCall.self].delete(call, into: &output)
        }
        return .done
    }
}
