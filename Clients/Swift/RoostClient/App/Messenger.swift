public import Foundation
public import Observation
public import RoostModel

/// One user's conversations on one device, for an app's views to observe. The messenger shows what is stored at once,
/// keeps that up to date while it is resumed, and keeps what the user does until that can be sent.
@MainActor @Observable
public final class Messenger {
    public enum Status: Equatable, Sendable {
        case suspended, connecting, online
        case offline(retryAt: Date)
        /// There is no valid token. What is stored stays until somebody else signs in, unless `lastError` has a
        /// `reason`. Then only unsent messages stay after `revoked`, and nothing otherwise.
        case signedOut
        /// Another session of this device has taken over. `resume` connects again and replaces that session.
        case replaced
    }

    /// The HTTP client, for requests that do not involve the device's state. Get their token from `token()`.
    public let client: RoostClient
    public internal(set) var status = Status.signedOut
    /// Whether the messenger is online at a node that reaches no majority of its cluster, so that messages may wait.
    public internal(set) var isLimited: Bool = false
    public internal(set) var me: ChatUser?
    /// The account's notification level, which applies to conversations without their own.
    public internal(set) var notify: NotifyLevel = .all
    /// The user's conversations. Pinned ones come first, and the order is otherwise by latest activity.
    public internal(set) var conversations: [ChatSummary] = []
    public internal(set) var hasMoreConversations = true
    /// The number of messages, edits and other operations that no node has accepted or refused yet.
    public internal(set) var pending = 0
    /// The error of the device's store, for as long as writing to it fails. Nothing is sent meanwhile, so show this
    /// error to the user.
    public internal(set) var storageError: RoostError?
    /// Why an edit, a reaction or the like was last undone, or the session was ended. While the token is paused,
    /// it has the code `signOnRequired`.
    public var lastError: RoostError?
    /// Why the last attempt to connect failed, such as an untrusted certificate. It is nil while online.
    public internal(set) var offlineReason: String?

    /// The number of unread messages outside threads, not counting muted and archived conversations.
    public var unread: Int { conversations.reduce(0) { $0 + ($1.isMuted || $1.isArchived ? 0 : $1.unread) } }
    /// The number for the app's badge: the sum of the conversations' `badge`, without muted and archived conversations.
    public var totalUnread: Int { conversations.reduce(0) { $0 + ($1.isMuted || $1.isArchived ? 0 : $1.badge) } }
    /// The current time by the cluster's clock. Use it instead of the device's clock, which may be wrong.
    public var now: Date { Date(timeIntervalSince1970: time) }
    public var device: DeviceID { DeviceID(validated: account.device) }

    let store: ChatStore
    let tokens: TokenSource
    @ObservationIgnored var account: AccountRecord
    @ObservationIgnored var state: ChatState
    /// Nothing is shown until `getToken` has returned a token, because the stored user had signed out of the app.
    @ObservationIgnored var isHidden: Bool
    /// Counts how often the cluster was restored or has gone back in time. Seqs hold while this stays the same.
    @ObservationIgnored var restores: Int = 0
    @ObservationIgnored var link = Link()
    @ObservationIgnored var saver = Saver()
    @ObservationIgnored var chats: [ConversationID: LiveChat] = [:]
    @ObservationIgnored var threadLists: [LiveThreadList] = []
    @ObservationIgnored var jobs: [Job: (number: Int, task: Task<Void, Never>)] = [:]
    @ObservationIgnored private var jobCount = 0
    @ObservationIgnored private var summaries: [ConversationID: ChatSummary] = [:]
    /// The cluster's time in UNIX seconds at an instant of the monotonic clock, from which the current time is counted
    /// on.
    @ObservationIgnored var anchor: (time: Double, at: ContinuousClock.Instant)?

    /// Whether a group's members are loaded only when its chat is opened, which makes lists much smaller. Set this
    /// before `logIn` or `resume`.
    @ObservationIgnored public var isLean: Bool = false
    /// The most messages and changes that are replayed after connecting. Chats with more load their history when they
    /// are opened. The unread counts are right either way. Set this before `logIn` or `resume`.
    @ObservationIgnored public var backlog: UInt32?

    /// Opens the device's store, and shows what it contains. Then call `logIn`, or `resume` if somebody is signed in.
    /// - Parameters:
    ///   - path: the path of the SQLite file, which is created if necessary. Nil keeps everything in memory.
    ///   - events: whether each chat's `timeline` includes events, such as who joined or changed a setting.
    ///   - threads: whether replies are left out of a chat's `messages`, because the app shows them in threads.
    ///   - getToken: a function for apps with their own sign-in, in place of `logIn`. It returns a token, or nil if
    ///     nobody is signed in. Its tokens are not stored. Each `resume` calls it again, and a call that takes over 30
    ///     s counts as failed.
    /// - Throws: `storage` if the file can't be used. The file is never replaced by an empty one.
    public init(
        servers: [String], store path: String?, tls: ClientTLS? = nil, events: Bool = false, threads: Bool = false,
        getToken: (@Sendable () async throws -> String?)? = nil
    ) async throws(RoostError) {
        client = try RoostClient(servers: servers, tls: tls)
        let contents: ChatStore.Contents
        do {
            (store, contents) = try await Self.open(path)
        } catch {
            throw RoostError(.storage, "the store \(path ?? "in memory") can't be opened: \(error)")
        }
        account = contents.account
        isHidden = getToken != nil && contents.account.isHidden == true
        client.learn(contents.account.nodes ?? [])
        tokens = TokenSource(client: client, stored: contents.account, getToken: getToken)
        state = ChatState(
            me: contents.account.user ?? .everybody, stored: contents, hasEvents: events, hasThreads: threads)
        if let list = account.list {
            link.cursor = list.cursor
            hasMoreConversations = list.cursor != nil
        }
        // Conversations without a revision have values that an earlier version of this library worked out by itself.
        // Loading only the list's changes would not correct those, so the whole list is loaded.
        if contents.conversations.contains(where: { $0.revision == nil }) { account.list = nil }
        // A store of version 1.3 lacks some fields, which the list's changes would not bring either.
        if account.notify == nil { account.list = nil }
        if account.token != nil || getToken != nil { status = .suspended }
        // Any write makes the store erase the messages that have expired.
        state.effects.writes.append(.account(account))
        expire()
    }

    @concurrent private nonisolated static func open(_ path: String?) async throws -> (ChatStore, ChatStore.Contents) {
        let store = try ChatStore(path: path)
        return (store, try await store.contents())
    }

    var time: Double {
        anchor.map { $0.time + (ContinuousClock.now - $0.at) / .seconds(1) }
            ?? Date().timeIntervalSince1970 + account.clockOffset
    }

    // MARK: Showing

    /// Changes the state, and then stores, shows and acts on the effects. Every change of the state goes through here.
    @discardableResult
    func change<Value>(_ body: (inout ChatState) -> Value) -> Value {
        state.now = time
        let value = body(&state)
        dispatch()
        keepNewestFetched()
        let effects = state.effects
        state.effects = .init()
        for loader in effects.toReload.flatMap({ chats[$0]?.loaders ?? [] }) { loader.isStale = true }
        save(effects.writes)
        show(effects.changed)
        if link.session != nil { follow(effects) }
        return value
    }

    /// Stores the newest fetched message along with its copy, and tells the session of it. That happens only while
    /// online, because before a `welcome` a newer message would hide that the cluster has gone back in time.
    private func keepNewestFetched() {
        guard status == .online, let fetched = state.effects.newestFetched,
            fetched.sentAt > account.newestSeen?.sentAt ?? 0
        else { return }
        account.newestSeen = fetched
        state.effects.writes.append(.account(account))
        start(.fetched, replacing: true) { [restores] messenger in
            await messenger.link.session?.feed(.fetched(fetched, restores: restores))
        }
    }

    private func show(_ changed: Set<ConversationID>) {
        guard !isHidden else { return }
        me = account.user.map(state.person)
        if notify != state.notify { notify = state.notify }
        pending = state.pending.count { $0.refusal == nil }
        guard !changed.isEmpty else { return }
        for id in changed {
            summaries[id] = state.summary(of: id)
            chats[id]?.show(state, summary: summaries[id])
        }
        for list in threadLists { list.show(state, changed: changed) }
        conversations = summaries.values.filter { !$0.isDeleted && (!$0.isBlocked || $0.lastMessage != nil) }.sorted {
            ($0.isPinned ? 1 : 0, $0.activeAt, $0.id) > ($1.isPinned ? 1 : 0, $1.activeAt, $1.id)
        }
        let held = changed.flatMap { state.timelines[$0]?.all ?? [] }.compactMap { $0.isDeleted ? nil : $0.expiresAt }
        let records = changed.compactMap { state.conversations[$0] }
        let ends = records.flatMap { [$0.mutedUntil, $0.silencedUntil] }.compactMap { $0 }.filter { $0 > state.now }
        planExpiry((held + ends + records.compactMap(\.nextExpiry)).min())
    }

    func planExpiry(_ due: Double?) {
        guard let due, due < saver.nextExpiry ?? .infinity else { return }
        saver.nextExpiry = due
        start(.expiry, after: .seconds(min(max(0, due - time), 3_600)), replacing: true) { $0.expire() }
    }

    func expire() {
        saver.nextExpiry = nil
        change {
            $0.expire()
            $0.effects.changed.formUnion($0.conversations.keys)
            $0.effects.writes.append(.correct([]))
        }
    }

    /// Forgets everything about the current user, because another user signs in, or nobody if `user` is nil.
    func reset(for user: UserID?) {
        for chat in chats.values {
            chat.show(ChatState(me: .everybody), summary: nil)
            chat.end()
        }
        for list in exchange(&threadLists, with: []) { list.empty() }
        chats = [:]
        summaries = [:]
        conversations = []
        hasMoreConversations = true
        account = AccountRecord(device: account.device, user: user, clockOffset: account.clockOffset)
        state = ChatState(me: user ?? .everybody, hasEvents: state.hasEvents, hasThreads: state.hasThreads)
        isHidden = false
        saver.writes = []
        link.cursor = nil
        change { [account] in $0.effects.writes = [.forgetAll, .account(account)] }
    }

    // MARK: Work in the background

    enum Job: Hashable {
        case save, session, send, withdraw, upload, progress, refresh, people, blocks, notify, expiry, watch, threads
        case fetched
        case fetch(ConversationID), load(ConversationID, root: UInt64?), typing(ConversationID), refill(ConversationID)

        /// Whether the job works without a connection. All other jobs are cancelled when the session ends.
        var isLocal: Bool { self == .save || self == .expiry }
    }

    /// Repeats a request until it succeeds, is refused for good, or the connection is lost.
    func insist(_ request: () async throws(RoostError) -> Void) async throws {
        var pause = 250
        while status == .online {
            do throws(RoostError) { return try await request() } catch {
                guard error.retryable || error.status ?? 0 >= 500 else { throw error }
            }
            pause = min(2 * pause, 4_000)
            try await Task.sleep(for: .milliseconds(Int.random(in: pause / 2...pause)))
        }
    }

    /// Starts a background job, of which only one with each name runs at a time. If such a job is running, this does
    /// nothing, or with `replacing` cancels it and starts anew.
    func start(
        _ job: Job, after delay: Duration? = nil, replacing: Bool = false,
        _ body: @escaping @MainActor (Messenger) async throws -> Void
    ) {
        guard replacing || jobs[job] == nil else { return }
        jobs[job]?.task.cancel()
        jobCount += 1
        let number = jobCount
        let task = Task { [weak self] in
            if let delay { try? await Task.sleep(for: delay) }
            guard let self, !Task.isCancelled else { return }
            // Errors are ignored, because whatever failed is requested again after the next connection.
            try? await body(self)
            if jobs[job]?.number == number { jobs[job] = nil }
        }
        jobs[job] = (number, task)
    }
}
