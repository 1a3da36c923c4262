import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Keeps a client's conversations, receipts, profiles and team up to date. Each of those is called a *part*. A part
/// that cannot be written at once is remembered in `OutdatedParts` and looked up later, so no change is lost for good.
extension Device {
    private static let retryMilliseconds = 1_000
    /// A client's request for a conversation's members costs its user as much as so many messages of a backlog.
    private static let describeCharge = 100

    var wantsNews: Bool { request.features.contains(.signals) || wantsState }

    /// Writes a `receipts` frame that the leader has already encoded, or marks the receipts as outdated if that is not
    /// possible now.
    func offer(_ text: ByteBuffer, about conversation: ConversationID) {
        // If the conversation is being looked up right now, the result may have older read marks. So the receipts must
        // be sent after that result.
        let isBehind = [.conversation(conversation), .members(conversation)].contains(outdated.current)
        if socket?.isWritable == true, !isBehind { write(text) } else { refresh(.receipts(conversation)) }
    }

    /// Sends the client a description of the whole conversation, with its members.
    func describe(_ conversation: ConversationID) {
        if request.describe != nil { refresh(.conversation(conversation)) }
    }

    /// Responds to a client's `describe` frame. Beyond the user's rate limit, the client's next frames wait.
    func describeWithMembers(_ conversation: ConversationID) {
        let wait: UInt64? = user.onCore {
            $0.charge(.backlog, Self.describeCharge, now: $0.context.clock.now())
            return $0.wait(for: .backlog)
        }
        pauseReading(for: wait ?? 0)
        refresh(.members(conversation))
    }

    /// Sends the current value of the part as soon as possible.
    func refresh(_ part: ShownPart) {
        // The session ends if too many parts are outdated, but not while it is still catching up, because its client is
        // then loading everything anyway.
        guard outdated.add(part) || !window.isCaughtUp else { return endOutdatedSession() }
        refreshNext()
    }

    /// Closes a session that has missed too much. This last resort works because a client loads its list of
    /// conversations, its account and its blocks again after the `welcome` frame of each new session.
    func endOutdatedSession() {
        context.counters.sessionsOutdated.increment()
        close(code: 1013, reason: "the session has missed too much: connect again")
    }

    /// Describes the user's conversations in a partition that the session has newly subscribed to. They may have begun
    /// before the subscription, in which case the session has not heard of them.
    func describeConversations(ofNew partition: PartitionID) {
        guard outdated.beginList(of: partition) else { return }
        let read = ConversationListRead(of: user.id, after: nil, limit: UInt32(ReadLimits.conversations))
        node.onCore {
            _ = $0.leaders.ask(read, of: partition) { [weak self] places in
                self?.onCore {
                    $0.outdated.listed((try? places.get())?.map(\.conversation) ?? [])
                    $0.refreshNext()
                }
            }
        }
    }

    func refreshNext() {
        guard socket?.isWritable == true, let part = outdated.next() else { return }
        switch part {
        case .team: refreshed(part, .success(TeamFrame().text))
        case .profile, .receipts: node.onCore { $0.features.refresher.add(self, to: part) }
        case .conversation(let id), .members(let id):
            guard let describe = request.describe else { return refreshed(part, .success(nil)) }
            describe(id, isLean && part != .members(id)) { [weak self] description in
                self?.onCore { $0.described(part, of: id, as: description) }
            }
        }
    }

    private func described(_ part: ShownPart, of conversation: ConversationID, as description: ConversationFrame?) {
        let isFinal = description?.hasOldProfiles == false
        if let description, socket != nil, isFinal || outdated.noteWritten(description.text) {
            write(description, of: conversation, isRequested: part == .members(conversation))
        }
        refreshed(part, isFinal ? .success(nil) : .failure(.unavailable))
    }

    /// Finishes the lookup of a part, and retries it later if it has failed.
    /// - Parameter result: the frame to write, or nil if the session needs none.
    func refreshed(_ part: ShownPart, _ result: Result<ByteBuffer?, Rejection>) {
        outdated.done()
        guard socket != nil else { return }
        switch result {
        case .success(let text): if let text { write(text, as: part) }
        case .failure: schedule(afterMilliseconds: Self.retryMilliseconds) { $0.refresh(part) }
        }
        refreshNext()
    }

    /// Writes a part's frame, unless it repeats another user's profile. Every partition in which two people share a
    /// conversation reports a new profile, but the client is told only once. The user's own profile is written even if
    /// it is unchanged, because it signals that their account has changed.
    private func write(_ text: ByteBuffer, as part: ShownPart) {
        if case .profile(let other) = part, other != user.id, !outdated.noteWritten(text) { return }
        write(text)
    }
}
