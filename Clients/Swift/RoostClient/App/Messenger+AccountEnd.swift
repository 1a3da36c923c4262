internal import RoostModel
internal import Synchronization

/// Removes what a device has stored under a token that somebody has ended.
extension Messenger {
    /// Acts on the reason with which a node has refused a token of the user.
    func ended(_ token: String, by reason: AccountEnd) {
        guard reason == .disabled || reason == .deleted || !hasReplaced(token) else { return }
        if reason == .revoked { return revoked(token) }
        disconnect(.signedOut)
        tokens.current = nil
        reset(for: nil)
        report(reason)
    }

    /// Empties the store and the memory, except for what waits to be sent.
    func forgetCopies() {
        for list in threadLists { list.empty() }
        link.cursor = nil
        hasMoreConversations = true
        change { $0.forgetCopies() }
        account.list = nil
        account.emptiedAt = state.emptiedAt
        save([.account(account)])
    }

    /// Whether this device has a newer token than the given one, or is about to get one.
    private func hasReplaced(_ token: String) -> Bool {
        client.replacedToken.withLock { $0 == token } || tokens.getToken == nil && token != tokens.current?.token
    }

    private func revoked(_ token: String) {
        guard exchange(&tokens.revoked, with: token) != token else { return }
        if tokens.getToken == nil {
            disconnect(.signedOut)
            account.token = nil
            report(.revoked)
        } else {
            // `getToken` may have another token. A list that is being loaded would count on the stored one.
            start(.refresh, replacing: true) { try await $0.refresh() }
        }
        forgetCopies()
    }

    private func report(_ reason: AccountEnd) {
        let subject = reason == .removed ? "device" : reason == .revoked ? "token" : "account"
        lastError = RoostError(.unauthorized, "the \(subject) is \(reason.rawValue)", status: 401)
        lastError?.reason = reason
    }
}
