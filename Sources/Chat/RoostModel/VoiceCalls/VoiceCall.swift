/// A voice or video call between two users ("call" in this file), from its first ring until shortly after its end.
/// Times are microseconds since 1970.
package struct VoiceCall: Sendable, Equatable {
    /// Identifies a call. Clients choose the ids of calls, so an id is unique only within its conversation.
    package struct Key: Sendable, Hashable {
        package var conversation: ConversationID
        /// The call's id, which is also the id of the message that records the call.
        package var id: MessageID

        package init(_ id: MessageID, in conversation: ConversationID) {
            self.id = id
            self.conversation = conversation
        }
    }

    /// A device of a user.
    package struct Party: Sendable, Hashable {
        package var user: UserID
        package var device: DeviceID

        package init(_ user: UserID, on device: DeviceID) {
            self.user = user
            self.device = device
        }
    }

    /// Says on which device and when the callee accepted the call.
    package struct Answer: Sendable, Equatable {
        package var device: DeviceID
        /// An id that the client chooses when it accepts. The tabs of one browser share a device, and the id tells them
        /// which tab has got the call.
        package var id: MessageID?
        package var at: Int64

        package init(on device: DeviceID, id: MessageID?, at time: Int64) {
            self.device = device
            self.id = id
            at = time
        }
    }

    package struct End: Sendable, Equatable {
        package var outcome: CallSummary.Outcome
        package var at: Int64

        package init(_ outcome: CallSummary.Outcome, at time: Int64) {
            self.outcome = outcome
            at = time
        }
    }

    /// The state of a call, which only ever moves forward in the order of these cases.
    package enum State: Sendable, Comparable, NamedCase {
        case ringing
        case active
        case ended
    }

    package var key: Key
    package var caller: Party
    package var callee: UserID
    package var isVideo: Bool
    /// Whether the callee has blocked the caller, and therefore learns nothing of the call.
    package var isHidden: Bool = false
    package var startedAt: Int64
    package var answer: Answer?
    package var end: End?

    package init(_ key: Key, from caller: Party, to callee: UserID, isVideo: Bool, at time: Int64) {
        self.key = key
        self.caller = caller
        self.callee = callee
        self.isVideo = isVideo
        startedAt = time
    }

    package var state: State { end != nil ? .ended : answer != nil ? .active : .ringing }

    /// Whether the call was accepted, but the devices never connected.
    package var hasFailed: Bool { answer != nil && end?.outcome == .missed }

    /// The users who may know of the call.
    package var audience: [UserID] { isHidden ? [caller.user] : [caller.user, callee] }

    /// The caller's device and, once the call is accepted, the callee's device.
    package var parties: [Party] { [caller] + (answer.map { [Party(callee, on: $0.device)] } ?? []) }

    /// Returns the other device in the call, to which the signalling messages of `party` are passed. Returns nil unless
    /// the call is active and `party` is in it.
    package func peer(of party: Party) -> Party? {
        state == .active && parties.contains(party) ? parties.first { $0 != party } : nil
    }

    /// The summary for the call's message. It is nil until the call has ended.
    package var summary: CallSummary? {
        guard let end else { return nil }
        let length: Int64 = hasFailed ? 0 : answer.map { end.at &- $0.at } ?? 0
        var summary = CallSummary(end.outcome, isVideo: isVideo, duration: UInt32(clamping: length / 1_000_000))
        summary.hasFailed = hasFailed
        return summary
    }
}
