internal import RoostCore
package import RoostModel

/// Token revocation and signing keys.
extension PartitionState {
    /// False for a user who is not here.
    package func permits(_ token: TokenStamp, of user: UserID, on device: DeviceID?) -> Bool {
        self[user: user].record?.revocations.permits(token, on: device) ?? false
    }

    mutating func revokeTokens(
        _ command: RevokeTokensCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        let user = command.user
        guard var account = self[user: user].record else { return .rejected(.unknownUser) }
        let now = stamp / 1_000_000
        account.dateRevocations(stamp)
        switch command.revocation {
        case .token(let token): account.revocations.revoke(token, now: now)
        case .all: account.revocations.revokeAll()
        case .device(let device, let kept):
            guard let position = place(of: device, of: user) else {
                return .rejected(.unknownDevice)
            }
            account.revocations.remove(device, devices(of: user)[position].tokens, keeping: kept, now: now)
            forget(position, of: user, into: &output)
        }
        // A device that is signed out must not go on showing messages.
        endPush(of: user, into: &output) { record in
            if case .token(let token) = command.revocation, record.tokens.contains(token.id) { return true }
            let isSignedIn = record.tokens.recent.last.map { account.revocations.permits($0, on: record.device) }
            return command.revocation == .all || isSignedIn == false
        }
        self[user: user].record = account
        output.changes.append(.account(account))
        output.tokensRevoked.append(UserRevocations(user: user, revocations: account.revocations))
        return .done
    }

    mutating func changeAPIKeys(
        _ command: ChangeAPIKeysCommand, at stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        guard partition == 0 else { return .rejected(.invalid) }
        var keys = apiKeys
        if let ended = command.ended {
            guard let index = keys.firstIndex(where: { $0.id == ended }) else { return .rejected(.unknownKey) }
            keys[index].expiresAt = min(keys[index].expiresAt ?? .max, stamp &+ Int64(command.graceSeconds) * 1_000_000)
        }
        if let added = command.added { keys.append(added) }
        keys.removeAll { !$0.isValid(at: stamp) }
        guard keys.count <= APIKey.capacity else { return .rejected(.limitExceeded) }
        apiKeys = keys
        output.changes.append(.apiKeys(keys))
        return .done
    }

    // MARK: Signing keys

    mutating func addSigningKey(_ key: SigningKey, into output: inout ApplyOutput) -> CommandResult {
        if let answer = answer(toAdding: key) { return answer }
        var key = key
        // The first key is active at once, because there is no other to sign with.
        key.activeAt = keys.isEmpty ? max(1, key.createdAt) : 0
        keys.insert(key, at: keys.lowerBound { $0.id < key.id })
        output.changes.append(.signingKey(key))
        output.signingKeysChanged = true
        return .done
    }

    func answer(toAdding key: SigningKey) -> CommandResult? {
        guard partition == 0 else { return .rejected(.invalid) }
        if let present = keys.first(where: { $0.id == key.id }) {
            return present.secret == key.secret ? .done : .rejected(.conflict)
        }
        return keys.count >= limits.signingKeys ? .rejected(.limitExceeded) : nil
    }

    mutating func activateSigningKey(_ id: String, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let index = keys.firstIndex(where: { $0.id == id }) else { return .rejected(.unknownKey) }
        guard keys[index].activeAt == 0 else { return .done }
        keys[index].activeAt = max(stamp, 1)
        output.changes.append(.signingKey(keys[index]))
        output.signingKeysChanged = true
        return .done
    }

    /// The one that signs stays: without it nobody could log in.
    mutating func removeSigningKey(_ id: String, into output: inout ApplyOutput) -> CommandResult {
        guard let index = keys.firstIndex(where: { $0.id == id }) else { return .rejected(.unknownKey) }
        guard SigningKey.signing(among: keys)?.id != id else { return .rejected(.notAllowed) }
        keys.remove(at: index)
        output.changes.append(.signingKeyRemoved(id: id))
        output.signingKeysChanged = true
        return .done
    }
}
