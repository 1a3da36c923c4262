import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// Keeps a client's conversations, receipts, profiles and team up to date. Whatever cannot be written at once is remembered
/// in `OutdatedParts`, so nothing is dropped for good.
extension Device {
    private static let retryMilliseconds = 1_000

    var wantsNews: Bool { request.signals || wantsState }

    /// Takes a frame that the leader has written out: `receipts`, or `user` in a cluster without `News`.
    func offer(_ text: ByteBuffer, about conversation: ConversationID) {
        var part = ShownPart.receipts(conversation)
        if text.readableBytesView.starts(with: #"{"op":"user""#.utf8),
            case .signal(.user(let frame))? = try? ServerFrame(parsing: text)
        {
            part = .profile(frame.user)
        }
        // A description that is being read may have older marks, so the receipts must come after it.
        let isBehind = part == .receipts(conversation) && outdated.current == .conversation(conversation)
        if socket?.isWritable == true, !isBehind { write(text, as: part) } else { refresh(part) }
    }

    /// Sends the whole conversation, with its members.
    func describe(_ conversation: ConversationID) {
        if request.describe != nil { refresh(.conversation(conversation)) }
    }

    /// Sends the present value of the part as soon as that is possible.
    func refresh(_ part: ShownPart) {
        // Until a session has caught up, its client is loading everything anyway.
        guard outdated.add(part) || !window.isCaughtUp else { return endOutdatedSession() }
        refreshNext()
    }

    /// This is the last resort: a client loads its list, account and blocks after each `welcome`.
    func endOutdatedSession() {
        context.counters.sessionsOutdated.increment()
        close(code: 1013, reason: "the session has missed too much: connect again")
    }

    /// The user's first conversations in a partition may have begun before the session subscribed there.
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
        case .profile: node.onCore { $0.features.refresher.add(self, to: part) }
        case .receipts where node.onCore({ $0.links.spoken }) >= News.since:
            node.onCore { $0.features.refresher.add(self, to: part) }
        case .conversation(let id), .receipts(let id):
            guard let describe = request.describe else { return refreshed(part, .success(nil)) }
            describe(id) { [weak self] description in self?.onCore { $0.described(id, as: description) } }
        }
    }

    private func described(_ conversation: ConversationID, as description: ConversationFrame?) {
        let isFinal = description?.hasOldProfiles == false
        if let description, socket != nil, isFinal || outdated.noteWritten(description.text) {
            write(description, of: conversation)
        }
        refreshed(.conversation(conversation), isFinal ? .success(nil) : .failure(.unavailable))
    }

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

    /// Every partition in which two people meet tells of a new profile, but the client is told once. The user's own comes
    /// again unchanged to say that their account has changed.
    private func write(_ text: ByteBuffer, as part: ShownPart) {
        if case .profile(let other) = part, other != user.id, !outdated.noteWritten(text) { return }
        write(text)
    }
}
