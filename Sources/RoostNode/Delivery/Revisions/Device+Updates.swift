import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Sends a session with `features=state` the new copy of whatever an event or news has changed.
extension Device {
    typealias EncodedUpdate = (seq: UInt64, tail: ByteBuffer)

    /// Call it before the event is written, because a `reload` must be handled before the event is acknowledged.
    /// - Parameter isLate: the event comes from the log, so the news that went with it is gone.
    func noteUpdates(after event: Message, isPassedOver: Bool, isLate: Bool) {
        let conversation: ConversationID = event.conversation
        let user: UserID = request.user
        switch event.change?.kind {
        case .members(let members):
            // What the user can read depends on their membership.
            if members.added.contains(user) || members.removed.contains(user) { reload(conversation) }
            // In a large conversation, no news tells the others of its new size.
            if isLate { describe(conversation) } else { note(.counts, in: conversation) }
        case .conversation:
            // The log keeps only the last of these events, so an earlier one may have changed `history`.
            let mayChangeHistory = isLate || event.change?.update?.changed.contains(.history) == true
            note(mayChangeHistory ? .messages : .counts, in: conversation)
        default:
            let mayBeRewritten = isPassedOver && context.configuration.features.beforeSend != nil
            guard event.change != nil || event.details != nil || event.state != nil || mayBeRewritten else { return }
            let mustReload: Bool = updates.note(
                event, for: user, isPassedOver: isPassedOver, mayBeRewritten: mayBeRewritten)
            if mustReload { reload(conversation) }
            askForUpdates(of: conversation)
        }
    }

    func note(_ outdated: Outdated, in conversation: ConversationID) {
        // What a session has missed while it opened may include members and their names.
        if outdated == .counts, !window.isCaughtUp { return describe(conversation) }
        if updates.note(outdated, in: conversation) { reload(conversation) }
        askForUpdates(of: conversation)
    }

    func readBacklogWithUpdates(_ read: BacklogRead, head: UInt64) {
        node.onCore {
            $0.backlog(UpdatingBacklogRead(read), of: read.conversation, head: head) { [weak self] page in
                self?.onCore {
                    $0.note(withheld: page?.withheld ?? [], in: read.conversation)
                    $0.backlogRead(read.conversation, after: read.after, page?.backlog)
                }
            }
        }
    }

    private func note(withheld changes: [WithheldChange], in conversation: ConversationID) {
        guard socket != nil, !changes.isEmpty else { return }
        for change in changes where updates.note(change, in: conversation) { reload(conversation) }
        askForUpdates(of: conversation)
    }

    /// Copies that are being read may show the conversation as the user saw it before, so they are read again.
    func reload(_ conversation: ConversationID, as n: UInt64? = nil) {
        write(ReloadFrame(conversation, n: n))
        updates.failed(conversation)
    }

    private func askForUpdates(of conversation: ConversationID) {
        guard socket != nil, updates.isWaiting(for: conversation) else { return }
        node.onCore { $0.features.updates.add(self.slot, to: conversation) }
    }

    func updateRequest(for conversation: ConversationID) -> UpdateRequest? {
        let room: Int = socket != nil && window.hasRoom ? max(1, window.size - window.unacknowledged) : 0
        return updates.request(for: conversation, by: request.user, room: room)
    }

    /// The window has room again.
    func resumeUpdates() {
        guard window.hasRoom, updates.takeHeld() else { return }
        for conversation in updates.waitingConversations { askForUpdates(of: conversation) }
    }

    func updatesFailed(_ conversation: ConversationID) {
        updates.failed(conversation)
        askForUpdates(of: conversation)
    }

    func write(_ copies: [EncodedUpdate], _ frame: ConversationFrame?, of conversation: ConversationID) {
        guard socket != nil else { return }
        guard updates.expectsResult(for: conversation) else { return askForUpdates(of: conversation) }
        for (seq, tail) in copies {
            let n: UInt64? = window.takeNumber(for: conversation)
            updates.wrote(seq, of: conversation, as: n)
            if let n { write(OutgoingFrame(.updated, n: n, tail: tail)) }
        }
        updates.answered(conversation)
        if let frame { write(frame, of: conversation) }
        askForUpdates(of: conversation)
        releaseCursors()
        writeCaughtUpIfDue()
    }

    /// A frame that lacks a message which the client has got is followed by another, so that the last one is right.
    func write(_ frame: ConversationFrame, of conversation: ConversationID) {
        if frame.hasLeft {
            // The event and the leader's news each ask for this frame.
            guard !wantsState || outdated.noteWritten(frame.text) else { return }
            user.onCore { $0.reviewWatched(by: self) { _ in true } }
        }
        write(frame)
        guard wantsState, window.head(of: conversation) > frame.lastSeq else { return }
        _ = updates.note(.counts, in: conversation)
        askForUpdates(of: conversation)
    }

    func releaseCursors() {
        for (conversation, seq) in updates.released() { advanceCursor(of: conversation, towards: seq) }
    }

    func writeCaughtUpIfDue() {
        if updates.takeCaughtUp(), request.speaksRoostV1 { write(CaughtUpFrame()) }
    }
}

extension SessionRequest {
    /// The features that a session can name.
    static let offeredFeatures: [String] = [
        "buttons", "calls", "changes", "lean", "notices", "polls", "signals", "state", "streams",
    ]
}
