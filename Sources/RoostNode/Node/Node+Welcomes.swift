internal import RoostChat
package import RoostCore
internal import RoostModel

/// Whether somebody may write to a user first.
package enum Reception: Sendable {
    case welcome
    /// The user takes messages of contacts only, or of nobody.
    case refused
    /// The sender has blocked the recipient.
    case blocked
    case unknownUser
    case unavailable
}

extension Node {
    package func knock(_ guest: UserID, at host: UserID) async -> Reception {
        await withCheckedContinuation { answered in knock(guest, at: host) { answered.resume(returning: $0) } }
    }

    /// Checks whether `guest` may write to `host` in a conversation that this node does not know. A guest who has
    /// blocked the host may not. If the host has blocked the guest, the conversation is created hidden from the host,
    /// so that the guest cannot tell.
    func knock(_ guest: UserID, at host: UserID, _ completion: @escaping @Sendable (Reception) -> Void) {
        let partition = PartitionID(of: guest.uuid, count: partitionCount)
        ask(WelcomesRead(by: [guest], of: host), of: partition) { [weak self] answer in
            guard let self, case .success(let found) = answer else { return completion(.unavailable) }
            if found.first?.isBlocked == true { return completion(.blocked) }
            onCore { $0.enter(guest, to: host, completion) }
        }
    }

    private func enter(_ guest: UserID, to host: UserID, _ completion: @escaping @Sendable (Reception) -> Void) {
        let partition = PartitionID(of: host.uuid, count: partitionCount)
        ask(WelcomesRead(by: [host], of: guest), of: partition) { [weak self] answer in
            guard let self, case .success(let found) = answer else { return completion(.unavailable) }
            guard let welcome = found.first else { return completion(.unknownUser) }
            if welcome.isBlocked { return onCore { $0.openUnseen(guest, to: host, completion) } }
            switch welcome.reachability {
            case .everyone: completion(.welcome)
            case .nobody: onCore { $0.enterKnown(guest, to: host, completion) }
            case .contacts:
                onCore { node in
                    node.contacts(of: guest, among: [host]) { [weak node] found, _ in
                        guard let node, let found else { return completion(.unavailable) }
                        if !found.isEmpty { return completion(.welcome) }
                        node.onCore { $0.enterKnown(guest, to: host, completion) }
                    }
                }
            }
        }
    }

    /// Allows the message if the two already have a conversation.
    private func enterKnown(_ guest: UserID, to host: UserID, _ completion: @escaping @Sendable (Reception) -> Void) {
        let direct = ConversationID(direct: guest, host)
        let partition = PartitionID(of: direct.uuid, count: partitionCount)
        ask(ConversationsRead([direct], for: guest), of: partition) { answer in
            guard case .success(let found) = answer else { return completion(.unavailable) }
            completion(found.isEmpty ? .refused : .welcome)
        }
    }

    private func openUnseen(_ guest: UserID, to host: UserID, _ completion: @escaping @Sendable (Reception) -> Void) {
        call(.propose(Command(SetBlockedCommand(guest, by: host, true, opens: true)))) { outcome in
            if case .applied(.done) = outcome { completion(.welcome) } else { completion(.unavailable) }
        }
    }
}
