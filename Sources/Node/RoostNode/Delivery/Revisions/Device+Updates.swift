import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Serves a session that has asked for `features=state`. Such a client does not apply changes itself: it is sent an
/// *update*, a new copy of each message or conversation that has changed. If too much has changed, a `reload` frame
/// tells it to load the conversation again.
extension Device {
    typealias EncodedUpdate = (seq: UInt64, tail: ByteBuffer)

    /// Notes which updates an event makes necessary. Call this method before the event is written, because the client
    /// must handle a `reload` before it acknowledges the event.
    /// - Parameters:
    ///   - isPassedOver: whether the event is not sent to the client, for example because it is the device's own.
    ///   - isLate: whether the event was read from the log, so that the session has missed the notices that the leader
    ///     sent along with it.
    func noteUpdates(after event: Message, isPassedOver: Bool, isLate: Bool) {
        let conversation = event.conversation
        let user = request.user
        switch event.change?.kind {
        case .members(let members):
            // The client must reload if its own user has joined or left, because that changes what the user can read.
            if members.added.contains(user) || members.removed.contains(user) { reload(conversation) }
            // The counts must be updated, because in a large conversation the leader does not tell the other members of
            // its new size.
            if isLate { describe(conversation) } else { note(.counts, in: conversation) }
        case .conversation:
            // The log keeps only the last change of a conversation's settings. So if the event is read from the log, an
            // earlier change may have altered `history`, the rule for which old messages members can read.
            let mayChangeHistory = isLate || event.change?.update?.changed.contains(.history) == true
            note(mayChangeHistory ? .messages : .counts, in: conversation)
        default:
            let mayBeRewritten = isPassedOver && context.configuration.features.beforeSend != nil
            guard event.change != nil || event.details != nil || event.state != nil || mayBeRewritten else { return }
            let mustReload = updates.note(
                event, for: user, isPassedOver: isPassedOver, mayBeRewritten: mayBeRewritten)
            if mustReload { reload(conversation) }
            askForUpdates(of: conversation)
        }
    }

    func note(_ outdated: Outdated, in conversation: ConversationID) {
        // A session that is still catching up gets the whole conversation, because it may also have missed changes of
        // members and their names.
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

    /// Tells the client to load the conversation again. Updates that are being fetched may show the conversation as the
    /// user saw it before, so they are discarded and fetched again.
    func reload(_ conversation: ConversationID, as n: UInt64? = nil) {
        write(ReloadFrame(conversation, n: n))
        updates.failed(conversation)
    }

    private func askForUpdates(of conversation: ConversationID) {
        guard socket != nil, updates.isWaiting(for: conversation) else { return }
        node.onCore { $0.features.updates.add(self.slot, to: conversation) }
    }

    func updateRequest(for conversation: ConversationID) -> UpdateRequest? {
        let room = socket != nil && window.hasRoom ? max(1, window.size - window.unacknowledged) : 0
        return updates.request(for: conversation, by: request.user, room: room)
    }

    /// Requests the updates that were held back. Call this method when the window of unacknowledged frames has room
    /// again.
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
            let n = window.takeNumber(for: conversation)
            updates.wrote(seq, of: conversation, as: n)
            if let n { write(OutgoingFrame(.updated, n: n, tail: tail)) }
        }
        updates.answered(conversation)
        if let frame { write(frame, of: conversation) }
        askForUpdates(of: conversation)
        releaseCursors()
        writeCaughtUpIfDue()
    }

    /// Writes a conversation's frame. If the frame is older than a message that the client already has, another frame
    /// is requested, so that the client's last frame is correct.
    /// - Parameter isRequested: whether the client has asked for the frame, and so waits for it.
    func write(_ frame: ConversationFrame, of conversation: ConversationID, isRequested: Bool = false) {
        if frame.hasLeft {
            // The frame that says that the user has left is written only once, although both the event and the leader's
            // notice of it ask for that frame.
            guard !wantsState || outdated.noteWritten(frame.text) || isRequested else { return }
            user.onCore { $0.reviewWatched(by: self) { _ in true } }
        }
        // A read mark that is repeated after a fault would end the mark as unread.
        if frame.isMarkedUnread { activity.forgetReadMark(in: conversation) }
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
