internal import NIOCore
package import RoostChat
internal import RoostCore
package import RoostModel

/// These throw `idReused` if the message has been sent already.
extension NodeService {
    /// Adds a scheduled message, or replaces the one with its id.
    package func schedule(_ send: SendCommand, at time: Int64) async throws(Rejection) -> ScheduledMessage {
        let key = send.scheduleKey
        // The row is looked for before the message. Otherwise it could be sent in between, and neither would be found.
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

    /// Why no new message could have this id now.
    package func refusal(ofID key: ScheduledMessage.Key) async throws(Rejection) -> Rejection? {
        try await refusal(
            of: SendCommand(
                conversation: key.conversation, peer: nil, sender: key.sender, device: .server, id: key.id,
                type: "text", content: ByteBuffer(), order: .none))
    }

    /// They are sorted by their times.
    package func scheduledMessages(of user: UserID) async -> Gathered<[ScheduledMessage]> {
        await gather(from: footprint(of: user)) { _ in ScheduledRead(of: user) }
            .map { $0.flatMap(\.answer).sorted { $0.isDue(before: $1) } }
    }

    private func isScheduled(_ key: ScheduledMessage.Key) async throws(Rejection) -> Bool {
        try await read(ScheduledRead(of: key.sender, in: key.conversation)).get().contains { $0.key == key }
    }

    /// Why this would not become a new message if it were sent now.
    private func refusal(of send: SendCommand) async throws(Rejection) -> Rejection? {
        try await read(SendPreviewRead(send)).get().result?.refusalOfScheduling
    }
}

extension Node {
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
    /// A send has a result before it is proposed only if it is refused, or repeats an accepted one.
    fileprivate var refusalOfScheduling: Rejection {
        if case .rejected(let rejection) = self { rejection } else { .idReused }
    }
}
