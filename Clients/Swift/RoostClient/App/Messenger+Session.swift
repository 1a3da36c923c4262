internal import Foundation
internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The part of a messenger's state that lasts only as long as its session.
struct Link {
    var session: RoostSession?
    /// The operations that were handed to the session, and have no result yet.
    var submitted: Set<MessageID> = []
    /// These messages are no longer stored as unsent, but the session does not have them yet.
    var released: Set<MessageID> = []
    /// The message whose file is being uploaded.
    var uploading: MessageID?
    var watched: [UserID] = []
    /// The users whose presence a node has refused to show. It may become visible once they have written a message.
    var unwatchable: Set<UserID> = []
    var lookedUp: Set<UserID> = []
    /// The list of conversations does not keep these users' names up to date, so they are looked up when they are
    /// shown.
    var doubtedPeople: Set<UserID> = []
    var toFetch: Set<ConversationID> = []
    /// The conversations whose open threads must be fetched again. Unless this is nil, the lists of threads must be
    /// fetched again too.
    var threadNews: Set<ConversationID>?
    /// Counts how often threads were reported as possibly changed.
    var threadNewsCount: Int = 0
    var cursor: String?
    /// `blocksAsked` numbers the requests for the list of blocked users, and `blocksAnswered` is the number of the
    /// newest one with a response. So an older response does not replace a newer one.
    var blocksAsked: Int = 0
    var blocksAnswered: Int = 0
    /// `levelsAsked` and `levelsAnswered` order the responses with the account's notification level in the same way.
    var levelsAsked: Int = 0
    var levelsAnswered: Int = 0
}

extension Messenger {
    // MARK: Signing in

    /// Signs in and connects. Any stored data of another user is removed.
    /// - Parameter code: a code of the account's second factor, or a recovery code.
    /// - Throws: `codeRequired` if the account has a second factor and `code` is nil, and `totpRequired` if it has to
    ///   add one first.
    public func logIn(username: String, password: String, code: String? = nil) async throws(RoostError) {
        let credentials = Credentials(username: username, password: password)
        try await logIn(with: client.login(credentials, code: code, device: device, former: tokens.current))
    }

    /// Signs in with a token, such as the one that `confirmSecondFactor` returns.
    public func logIn(with token: AccessToken) async throws(RoostError) {
        try token.requireFull()
        await suspend()
        if account.user != token.userID { reset(for: token.userID) }
        keep(token)
        await resume()
    }

    /// Signs out. The token is revoked if a node can be reached, and the device's store is emptied in any case.
    public func logOut(everywhere: Bool = false) async {
        await suspend()
        let token = tokens.current
        tokens.current = nil
        reset(for: nil)
        status = .signedOut
        await saved()
        if let token { try? await client.logout(everywhere: everywhere, token: token.token) }
    }

    /// Returns the user's token, for requests that the app makes through `client`.
    public func token() async throws(RoostError) -> String {
        if let token = tokens.current, !tokens.isDoubted { return token.token }
        return try await nextToken().token
    }

    func nextToken() async throws(RoostError) -> AccessToken {
        let token = try await confirm(askForToken())
        guard !Task.isCancelled, token.userID == account.user else {
            throw RoostError(.unauthorized, "the token is not of the user who is signed in: call resume")
        }
        keep(token)
        return token
    }

    private func askForToken() async throws(RoostError) -> String {
        do { return try await tokens.ask() } catch {
            if error.code == .unauthorized, account.user != nil {
                account.isHidden = true
                save([.account(account)])
            }
            throw error
        }
    }

    private func confirm(_ given: String) async throws(RoostError) -> AccessToken {
        do { return try await tokens.confirm(given) } catch {
            let subject = TokenSubject(of: given)
            let isOwn = given == tokens.current?.token || subject != nil && subject == account.subject
            if let reason = error.reason, isOwn { ended(given, by: reason) }
            throw error
        }
    }

    private func keep(_ token: AccessToken) {
        tokens.current = token
        tokens.isDoubted = false
        if tokens.getToken == nil {
            account.token = token.token
            account.tokenAt = time
        } else {
            account.subject = TokenSubject(of: token.token)
        }
        account.isHidden = nil
        save([.account(account)])
        if exchange(&isHidden, with: false) { expire() }
    }

    // MARK: Foreground and background

    /// Connects at once, even if the messenger is waiting to try again. Call this when the app comes to the foreground,
    /// and when the network changes.
    public func resume() async {
        expire()
        if let session = link.session { return await session.hurry() }
        guard jobs[.session] == nil, tokens.current != nil || tokens.getToken != nil else { return }
        status = .connecting
        start(.session) { await $0.run() }
    }

    /// Closes the connection, so that the user counts as offline, and returns when everything is stored. Call this when
    /// the app goes to the background. Operations without a result are sent after `resume`, or after the app's next
    /// start.
    public func suspend() async {
        let session = link.session
        if jobs[.session] != nil { disconnect(.suspended) }
        await saved()
        await session?.close()
    }

    /// Waits for the session that `resume` has asked for.
    func session() async throws -> RoostSession {
        while link.session == nil, jobs[.session] != nil { try await Task.sleep(for: .milliseconds(20)) }
        guard let session = link.session else { throw RoostError(.closed, "the messenger is suspended or signed out") }
        return session
    }

    func disconnect(_ status: Status) {
        for (job, running) in jobs where !job.isLocal {
            running.task.cancel()
            jobs[job] = nil
        }
        link = Link(cursor: link.cursor)
        tokens.isDoubted = tokens.getToken != nil
        isLimited = false
        self.status = status
        change { $0.forgetPresenceAndTyping() }
    }

    private func become(_ status: Status) {
        self.status = status
        // Even an empty change of the state releases the messages that have waited for a connection.
        change { _ in }
    }

    // MARK: The session

    private func run() async {
        var session: RoostSession?
        do throws(RoostError) {
            guard let token = try await firstToken() else { return }
            var options = SessionOptions()
            // The timeout is practically infinite, so that no message fails for lack of a network.
            options.sendTimeout = 100 * 365 * 86_400_000
            options.maxInFlight = 64
            options.knownCluster = account.cluster
            options.newestSeen = account.newestSeen
            options.restores = restores
            options.hasJournal = true
            options.isLean = isLean
            options.backlog = backlog
            // Frequent pings are acceptable, because a messenger is connected only while its app is in the foreground.
            options.pingInterval = 5_000
            options.learnsNodes = true
            let identity = Identity(token: token) { [weak self] _ throws(RoostError) in
                guard let self else { throw RoostError(.closed, "the messenger is gone") }
                return try await self.nextToken()
            }
            let opened = await client.connect(identity, device: device, start: startPoint, options: options)
            session = opened
            if !Task.isCancelled {
                link.session = opened
                sendStored()
            }
            while !Task.isCancelled, let batch = try await opened.nextBatch(), !Task.isCancelled {
                take(batch)
                // Asking for the next batch acknowledges this one, so this batch must be stored first.
                await saved(evenIfItFails: true)
            }
        } catch {
            if !Task.isCancelled {
                lastError = error
                if error.code == .nodeTooOld { offlineReason = error.detail }
                disconnect(error.code == .replaced ? .replaced : error.code == .unauthorized ? .signedOut : .suspended)
                if error.code == .unauthorized {
                    account.token = nil
                    save([.account(account)])
                    if let revoked = tokens.revoked, revoked == tokens.current?.token {
                        lastError?.reason = .revoked
                        // A response that was on its way may have brought some copies back.
                        forgetCopies()
                    }
                }
            }
        }
        await session?.close()
    }

    /// Returns the token with which the session begins, or nil if the messenger was suspended meanwhile.
    private func firstToken() async throws(RoostError) -> AccessToken? {
        guard tokens.getToken != nil else { return tokens.current }
        while !Task.isCancelled {
            do {
                let given = try await askForToken()
                if Task.isCancelled { break }
                // The former user's chats must be removed even if no node can be reached.
                if TokenSubject(of: given)?.isAnotherUser(than: account.subject) == true { reset(for: nil) }
                let token = try await confirm(given)
                if Task.isCancelled { break }
                if token.userID != account.user { reset(for: token.userID) }
                keep(token)
                return token
            } catch {
                guard error.retryable, !Task.isCancelled else { throw error }
                offlineReason = error.detail
                if error.code == .signOnRequired { lastError = error }
                let delay = Double(error.retryAfterMilliseconds ?? 0) / 1_000 + Double.random(in: 1...3)
                status = .offline(retryAt: Date() + delay)
                try? await Task.sleep(for: .seconds(delay))
            }
        }
        return nil
    }

    private var startPoint: SessionStart {
        if let since = account.since { return .at(since) }
        guard account.cluster != nil else { return .now }
        // A store that was filled at a node of version 1.0 has no time, so the device continues a minute before its
        // newest message.
        return .at(max(0, (state.conversations.values.compactMap(\.lastMessage?.sentAt).max() ?? 0) - 60))
    }

    private func take(_ batch: SessionJournal.Batch) {
        let before = account
        var notices: [SessionNotice] = []
        if case .at(let since) = batch.resumePoint { account.since = since }
        if let micros = batch.clusterTime {
            anchor = (Double(micros) / 1e6, .now)
            let offset = time - Date().timeIntervalSince1970
            if abs(offset - account.clockOffset) > 1 { account.clockOffset = offset }
        }
        account.cluster = batch.cluster ?? account.cluster
        let isRestored: Bool = batch.restores != restores
        restores = batch.restores
        if isRestored {
            account.newestSeen = nil
            account.list = nil
            account.emptiedAt = nil
            for list in threadLists { list.empty() }
        }
        account.newestSeen.advance(to: batch.newestSeen)
        account.nodes = batch.nodes ?? account.nodes
        var refusal: RoostError?
        change { [account] state in
            if isRestored {
                state.restored()
                state.restoredAt = Double(batch.restoredAt ?? 0) / 1e6
            }
            for item in batch.items {
                if case .notice(let notice) = item { notices.append(notice) }
                refusal = state.take(item) ?? refusal
            }
            if account != before { state.effects.writes.append(.account(account)) }
        }
        if let refusal { lastError = refusal }
        for case .answer(let id, _, _) in batch.items { link.submitted.remove(id) }
        notices.forEach(take)
        if isLimited != batch.isLimited { isLimited = batch.isLimited }
        for case .accountEnded(let reason, let token) in batch.items { ended(token, by: reason) }
    }

    private func take(_ notice: SessionNotice) {
        switch notice {
        case .connecting: if status != .connecting { become(.connecting) }
        case .disconnected(let reason, let delay):
            offlineReason = reason
            become(.offline(retryAt: Date() + Double(delay) / 1_000))
        case .serverError(let error) where error.code == .signOnRequired: lastError = error
        case .caughtUp(false) where account.emptiedAt != nil:
            account.emptiedAt = nil
            state.emptiedAt = [:]
            save([.account(account)])
        case .connected:
            offlineReason = nil
            if [.signOnRequired, .nodeTooOld].contains(lastError?.code) { lastError = nil }
            become(.online)
            link.watched = []
            link.lookedUp = []
            start(.refresh, replacing: true) { try await $0.refresh() }
        // Nodes also send the user's own profile when the user blocks or unblocks somebody, or changes the notification
        // level.
        case .signal(.user(let frame)) where frame.user == state.me:
            start(.notify, replacing: true) { try await $0.insist($0.loadNotifyLevel) }
            start(.blocks, replacing: true) { try await $0.insist($0.loadBlocked) }
        case .presenceRefused(let users): link.unwatchable = Set(users)
        case .signal(.typing(let frame)):
            start(.typing(frame.conversation), after: .seconds(8), replacing: true) {
                $0.change {
                    $0.typing[frame.conversation] = nil
                    $0.effects.changed.insert(frame.conversation)
                }
            }
        default: break
        }
    }
}

extension ChatState {
    /// Forgets who is online and who is typing, because neither is known without a connection.
    mutating func forgetPresenceAndTyping() {
        presence = [:]
        typing = [:]
        effects.changed.formUnion(conversations.keys)
    }

    /// Applies an item of the session's journal. If the item refuses a change such as an edit, which is then undone,
    /// this returns the error.
    mutating func take(_ item: SessionJournal.Item) -> RoostError? {
        switch item {
        // A frame that can't be read belongs to a newer protocol, and is ignored.
        case .frame(let text): try? receive(frame: text)
        // Presence is forgotten here and not after the batch, because the same batch may go on with presence from the
        // next connection, which a node sends only once.
        case .notice(.disconnected): forgetPresenceAndTyping()
        case .notice, .accountEnded: break
        case .subscribed(let users, let refused):
            refusedUsers = Set(refused)
            let watched = Set(users ?? Array(presence.keys)).subtracting(refused)
            let current = presence.filter { watched.contains($0.key) }
            if current.count != presence.count { effects.changed.formUnion(conversations.keys) }
            presence = current
        // Such a frame only ends a presence that the user may no longer see, so the presence stays unknown.
        case .presence(let news) where news.status != .online && refusedUsers.contains(news.user): break
        case .presence(let news):
            presence[news.user] = news
            // Messages and events also show people who are no longer members.
            let showing = conversations.values.filter { known in
                timelines[known.id] != nil || known.lastMessage?.sender == news.user
                    || known.members?.contains { $0.id == news.user } == true
            }
            effects.changed.formUnion(showing.map(\.id))
        case .answer(let id, let frame, .success(let acceptance)):
            let operation = pending.first { $0.operation.id == id }?.operation
            guard let operation = operation ?? frame.flatMap({ try? APICoding.value(OperationRecord.self, of: $0) })
            else { break }
            let expiresAt = acceptance.expiresAt.map { Double($0) / 1e6 }
            accepted(operation, seq: acceptance.seq, sentAt: Double(acceptance.sentAt) / 1e6, expiresAt: expiresAt)
        case .answer(let id, _, .failure(Outbox.withdrawn)): withdrawn(id)
        case .answer(let id, _, .failure(let error)):
            let isUndone = pending.contains { $0.operation.id == id && !$0.operation.isSend }
            refused(id, error)
            return isUndone ? error : nil
        }
        return nil
    }
}
