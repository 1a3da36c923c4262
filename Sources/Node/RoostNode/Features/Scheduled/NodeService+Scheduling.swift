internal import NIOCore
package import RoostChat
internal import RoostCore
package import RoostModel

/// Manages messages that are scheduled to be sent later. `schedule` and `unschedule` throw `idReused` if the message
/// has been sent already.
extension NodeService {
    /// Adds a scheduled message, or replaces the one with its id.
    package func schedule(_ send: SendCommand, at time: Int64) async throws(Rejection) -> ScheduledMessage {
        let key = send.scheduleKey
        // Look for a scheduled message with this id before looking for a sent one. In the other order, the message
        // could be sent in between, and neither would be found.
        var replaces = try await isScheduled(key)
        if !replaces, await scheduledMessages(of: send.sender).value.count >= ScheduledMessage.maxOfUser {
            throw .limitExceeded
        }
        let message = try await ScheduledMessage(admit(send).get(), dueAt: time, in: clusterID())
        for _ in 1...3 {
            if let refusal = try await refusal(of: message.send) { throw refusal }
            switch await propose(Command(ScheduleCommand(message, replaces: replaces))) {
            case .rejected(.conflict): replaces.toggle()
            case .rejected(let rejection): throw rejection
            default: return message
            }
        }
        throw .unavailable
    }

    /// Deletes a scheduled message, if there is one.
    package func unschedule(_ key: ScheduledMessage.Key) async throws(Rejection) {
        guard case .rejected(let rejection) = await propose(Command(UnscheduleCommand(key))) else { return }
        guard rejection == .unknownMessage else { throw rejection }
        if let refusal = try await refusal(ofID: key), [.idReused, .notMember, .unknownConversation].contains(refusal) {
            throw refusal
        }
    }

    /// Returns the reason why a new message with this id would be refused now, or nil if it would be accepted.
    package func refusal(ofID key: ScheduledMessage.Key) async throws(Rejection) -> Rejection? {
        try await refusal(
            of: SendCommand(
                conversation: key.conversation, peer: nil, sender: key.sender, device: .server, id: key.id,
                type: "text", content: ByteBuffer(), order: .none))
    }

    /// Returns the user's scheduled messages, sorted by the time at which they are due.
    package func scheduledMessages(of user: UserID) async -> Gathered<[ScheduledMessage]> {
        await gather(from: footprint(of: user)) { _ in ScheduledRead(of: user) }
            .map { $0.flatMap(\.answer).sorted { $0.isDue(before: $1) } }
    }

    private func isScheduled(_ key: ScheduledMessage.Key) async throws(Rejection) -> Bool {
        try await read(ScheduledRead(of: key.sender, in: key.conversation)).get().contains { $0.key == key }
    }

    /// Returns the reason why `send` would not become a new message if it were sent now, or nil if it would.
    private func refusal(of send: SendCommand) async throws(Rejection) -> Rejection? {
        try await read(SendPreviewRead(send)).get().result?.refusalOfScheduling
    }
}

extension Node {
    /// Charges a message to its sender's rate limit, and lets the node's features check and complete it, without
    /// sending it.
    package func admit(_ send: SendCommand) async -> Result<SendCommand, Rejection> {
        let size = send.content.readableBytes + (send.details?.chargedBytes ?? 0)
        guard users[send.sender].onCore({ $0.chargeRateLimit(of: size) }) == nil else { return .failure(.rateLimited) }
        guard send.needsScreening(context) else { return .success(send) }
        switch await screen(send) {
        case .accept(let screened): return .success(screened)
        case .reject(let rejection, _): return .failure(rejection)
        case .settled(let result): return .failure(result.refusalOfScheduling)
        }
    }
}

extension CommandResult {
    /// Why a message with this result cannot be scheduled. A message has a result before it is proposed only if it is
    /// refused, or if it repeats a message that was accepted.
    fileprivate var refusalOfScheduling: Rejection {
        if case .rejected(let rejection) = self { rejection } else { .idReused }
    }
}
