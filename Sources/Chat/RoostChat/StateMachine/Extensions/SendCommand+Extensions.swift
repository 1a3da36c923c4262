package import NIOCore
package import RoostModel
package import RoostProtocol

/// These members pass one send or change to all `MessageExtension`s, which are the features of a message, such as polls
/// and attachments.
extension SendCommand {
    package var needsCompletion: Bool {
        guard let details else { return false }
        return Features.extensions.contains { $0.needsScreening(details) }
    }

    package func hasRoom(in state: PartitionState) -> Bool {
        details == nil || Features.extensions.allSatisfy { $0.hasRoom(for: self, in: state) }
    }

    package var refusalByExtensions: Rejection? {
        guard let details else { return nil }
        return Features.extensions.lazy.compactMap { $0.refusal(ofSending: details) }.first
    }

    func refusalByExtensions(ofChanging message: Message, mayModerate: Bool) -> Rejection? {
        Features.extensions.lazy.compactMap { $0.refusal(ofChanging: message, by: self, mayModerate: mayModerate) }
            .first
    }

    package func explanation(of rejection: Rejection) -> (code: ErrorCode, detail: String)? {
        Features.extensions.lazy.compactMap { $0.explanation(of: rejection, to: self) }.first
    }

    /// Returns the edit, deletion or hiding as the leader proposes it, with everything that its readers need to know
    /// about the message.
    /// - Parameter hasExpired: whether the message's lifetime has ended.
    package func completed(for message: Message, hasExpired: Bool) -> SendCommand {
        var command = self
        var whole = MessageDetails()
        let former = message.details ?? MessageDetails()
        switch change?.kind {
        case .edit:
            // Fields that the edit omits keep their value.
            whole = former
            whole.ttl = nil
            whole.extensions = former.extensions.asSent
            if let details, details.stream == nil, editScope?.namesMentions != false {
                whole.mentions = details.mentions
            }
        case .delete:
            // The deletion of an expired message carries its lifetime, which tells readers that it leaves no
            // placeholder.
            whole.ttl = hasExpired ? former.ttl : nil
            whole.extensions = former.extensions.asSent.remnant
        case .hide: whole.extensions = former.extensions.asSent.remnant
        default: return self
        }
        for kind in Features.extensions { kind.complete(&whole, of: &command, to: message) }
        command.details = whole.isEmpty ? nil : whole
        if change?.kind == .edit { command.replaceContent(by: command.content) }
        return command
    }

    package mutating func replaceContent(by content: ByteBuffer) {
        self.content = content
        guard var adapted = details else { return }
        for kind in Features.extensions { kind.adapt(&adapted, toReplaced: content) }
        details = adapted.isEmpty ? nil : adapted
    }
}
