import NIOCore
import RoostCluster
import RoostConsensus
import RoostModel
import RoostProtocol
import RoostStorage

/// What waits for a proof of leadership.
enum PendingRead: Sendable {
    case call(ReadCall, from: NodeID)
    /// A proposal that the applied state would refuse.
    case refusal(Proposal, Partition.ProposalOrigin)
    case changes(ChangeDesk.Target, [ChangeDesk.Job])
    case events(after: UInt64, through: UInt64, Partition.EventsHandler)
    case open(request: UInt64, sessions: [SubscribedSession], from: NodeID)
}

/// Identifies a read: the node that asked, and its id there.
struct ReadOrigin: Hashable, Sendable {
    var node: NodeID
    var id: UInt64
}

extension Partition {
    static let replyBytes = HistoryRead.answerBytes
    /// Accounts in one answer: at most 2 MiB, since a name has at most 1,024 bytes.
    static let maxAccounts = 1_000
    /// Conversations in one answer, each with some members.
    static let maxConversations = 100
    /// Message outlines in one answer.
    static let maxOutlines = 100
    /// Members in one answer; with the cursors of all their devices it fits a frame.
    static let maxMembers = 1_000

    func read(_ call: ReadCall, from origin: NodeID) {
        if case .replica(let read) = call.request { return tellReplica(call.id, read, to: origin) }
        guard isLeader else { return refuse(call, from: origin) }
        if case .events(let read) = call.request, read.isPolling, let after = read.after,
            after >= lastEventIndex, after <= state.appliedIndex
        {
            return serve(call, from: origin)
        }
        ask(.call(call, from: origin))
    }

    private func refuse(_ call: ReadCall, from origin: NodeID) {
        let hint = isLeader ? nil : raft.leader?.node
        node.onCore { $0.send(reply: ReadReply(id: call.id, outcome: .notLeader(hint)), to: origin) }
    }

    func ask(_ read: PendingRead) {
        let request = nextRead
        nextRead += 1
        reads[request] = read
        receive(.readIndex(id: request))
    }

    func failRead(_ request: UInt64) {
        guard let read = reads.removeValue(forKey: request) else { return }
        let hint = isLeader ? nil : raft.leader?.node
        switch read {
        case .call(let call, let origin):
            refuse(call, from: origin)
        case .refusal(_, let origin):
            refuse(origin)
        case .changes(let target, let jobs): giveUp(jobs, of: target)
        case .events(_, _, let done): done(self, nil)
        case .open(let request, let sessions, let origin):
            let reply = OpenReply(id: request, partition: id, slots: sessions.map(\.slot), outcome: .notLeader(hint))
            node.onCore { $0.send(stream: .opened([reply]), to: origin) }
        }
    }

    /// Serves the reads whose index is applied.
    func serveReads() {
        while !isAbandoned, let first = provenReads.first, first.index <= state.appliedIndex {
            provenReads.removeFirst()
            guard let read = reads.removeValue(forKey: first.id) else { continue }
            switch read {
            case .call(let call, let origin): serve(call, from: origin)
            case .refusal(let proposal, let origin): decideRefusal(proposal, origin)
            case .changes(let target, let jobs): decide(jobs, of: target)
            case .events(let after, let through, let done): loadEvents(after: after, through: through, done)
            case .open(let request, let sessions, let origin):
                answerOpen(request: request, sessions: sessions, from: origin)
            }
        }
    }

    private func decideRefusal(_ proposal: Proposal, _ origin: ProposalOrigin) {
        // A duplicate may have entered the log, or been refused, in the meantime.
        guard !inFlight.contains(origin) else { return }
        if let known = refusals[origin] { return reply(known, to: origin) }
        var body = proposal.command
        guard isLeader, let proposed = try? ProposedCommand(decoding: &body) else {
            refuse(origin)
            return
        }
        let refusal = state.rejection(
            of: proposed.command, call: proposed.call, known: filter, at: clusterTime)
        if abandonsDistrusted() { return refuse(origin) }
        if let answer = refusal {
            reply(answer, to: origin)
        } else {
            append(proposal.command, proposed.command, origin: origin)
        }
    }

    private func serve(_ call: ReadCall, from origin: NodeID) {
        let key = ReadOrigin(node: origin, id: call.id)
        // Ignore a duplicate of a read in progress.
        guard underway.insert(key).inserted else { return }
        let finish: Finish = { partition, answer in
            partition.underway.remove(key)
            if partition.abandonsDistrusted() { return partition.refuse(call, from: origin) }
            partition.node.onCore { $0.send(reply: ReadReply(id: call.id, outcome: .answered(answer)), to: origin) }
        }
        let needs = call.request.needs
        withCached(needs.rows, for: needs.user, failed: { finish($0, .failure(.unavailable)) }) {
            $0.serve(call, key, finish)
        }
    }

    private func serve(_ call: ReadCall, _ key: ReadOrigin, _ finish: @escaping Finish) {
        func answer<Read: PartitionRead>(_ read: Read, _ answer: Read.Answer) { finish(self, read.answer(answer)) }
        func answer<Read: PartitionRead>(_ read: Read, _ answer: Result<Read.Answer, Rejection>) {
            finish(self, answer.flatMap(read.answer))
        }
        switch call.request {
        case .account(let read): answer(read, state.account(read.user))
        case .accounts(let read): accounts(read, finish)
        case .welcomes(let read):
            answer(read, read.users.compactMap { state.account($0).map { Welcome($0, of: read.guest) } })
        case .people(let read): answer(read, read.users.compactMap { state.account($0).map(Person.init) })
        case .findPeople(let read): find(read, finish)
        case .devices(let read):
            answer(read, state.account(read.user) == nil ? nil : state.devices(of: read.user))
        case .knownDevices(let read): answer(read, read.users.flatMap { state.devices(of: $0) })
        case .pushSetup(let read): answer(read, state.pushSetup)
        case .pushRecipients(let read): answer(read, read.users.compactMap { state.pushRecipient($0) })
        case .badges(let read): badges(read, finish)
        case .lastSeen(let read): answer(read, read.users.compactMap { state.lastSeen(of: $0) })
        case .contacts(let read): contacts(read, finish)
        case .session(let read):
            // Leadership may have been lost since the proof, and only the leader may issue a generation.
            guard isLeader else {
                underway.remove(key)
                return refuse(call, from: key.node)
            }
            answer(read, grant(read))
        case .conversation(let read): conversation(read, finish)
        case .conversations(let read):
            let own = read.conversations.prefix(Self.maxConversations).filter { state.isMember(read.viewer, of: $0) }
            describe(own.compactMap { state.conversation($0, for: read.viewer) }, for: read.viewer) {
                finish($0, read.answer($1))
            }
        case .conversationList(let read):
            let limit = min(Int(read.limit), Self.maxConversations)
            answer(read, state.conversations(of: read.user, after: read.after, limit: limit))
        case .conversationCount(let read): answer(read, UInt64(state.currentConversationCount(of: read.user)))
        case .members(let read): answer(read, members(read))
        case .cursors(let read):
            let found = state.conversation(read.conversation, everyoneAfter: read.after, limit: Self.maxMembers)
            answer(read, found.map { ConversationCursors(conversation: $0.0, cursors: $0.1) })
        case .unacknowledged(let read): answer(read, read.devices.map { unacknowledged(by: read.user, $0) })
        case .backlogSizes(let read): answer(read, backlogSizes(read))
        case .outlines(let read): outlines(read, finish)
        case .events(let read): events(read, finish)
        case .feeds(let read): answer(read, feedStatuses)
        case .sendPreview(let read): answer(read, state.preview(read.send, known: filter))
        case .history(let read): history(read, finish)
        case .leftovers(let read): leftovers(read, finish)
        case .search(let read): search(read, finish)
        case .file(let read): file(read, finish)
        case .files(let read): answer(read, files(read))
        case .fileUses(let read): fileUses(read, finish)
        case .log(let read): log(read, finish)
        case .readableConversations(let read):
            let limit = ReadableConversationsRead.limit
            answer(read, state.changedConversations(of: read.user, after: 0, from: read.first, among: [], limit: limit))
        case .archivedConversation(let read): answer(read, state.archived(read))
        case .archivedMessages(let read): archivedMessages(read, finish)
        case .backlog(let read):
            backlog(
                read.conversation, read.user, after: read.after, since: read.since, limit: Int(read.limit)
            ) { partition, backlog in
                finish(partition, backlog.map(read.answer) ?? .failure(.unavailable))
            }
        case .sync(let request): sync(request, finish)
        case .message(let read): locate(read, finish)
        case .reactions(let read): reactions(read, finish)
        case .reports(let read): answer(read, state.reports)
        case .signingKeys(let read): answer(read, state.signingKeys)
        case .apiKeys(let read): answer(read, state.apiKeys)
        case .ring(let read): answer(read, state.ring)
        case .voters(let read): answer(read, raft.configuration.voters.map(\.node))
        // Answered without a proof.
        case .replica, .keysHeld, .nodeStatus, .activeDevices, .fileCopy, .fileBlock: finish(self, .failure(.invalid))
        }
    }

    private func conversation(_ read: ConversationRead, _ finish: @escaping Finish) {
        guard let found = state.conversation(read.conversation, for: read.viewer) else {
            return finish(self, read.answer(nil))
        }
        guard let viewer = read.viewer else { return finish(self, read.answer(found)) }
        guard state.isMember(viewer, of: read.conversation) else { return finish(self, .failure(.notMember)) }
        describe([found], for: viewer) { finish($0, read.answer($1.first)) }
    }

    /// Adds the member's unread counts and last message. Omits them if the tables cannot be read right now.
    private func describe(
        _ conversations: [ConversationSnapshot], for user: UserID,
        _ done: @escaping @Sendable (isolated Partition, [ConversationSnapshot]) -> Void
    ) {
        let (partition, time) = (id, clusterTime)
        let sources = conversations.map { conversation in
            // What they missed before they came back is not unread.
            let joined = state.readableRanges(user, conversation.id).last?.after ?? 0
            let seen =
                state.readable(user, conversation.id, after: joined).last ?? SeqRange(after: joined, through: joined)
            let read = max(seen.after, state.marks(of: conversation.id, [user], for: user).first?.read ?? 0)
            return (conversation, seen: seen, read: read, end: state.changesEnd(for: user, in: conversation.id))
        }
        fromStore(
            for: user, of: conversations.map(\.id),
            { (store: any NodeStore) throws(StoreError) -> [ConversationSnapshot] in
                var described: [ConversationSnapshot] = []
                for (conversation, seen, read, end) in sources {
                    var conversation = conversation
                    let unread = try store.unread(
                        partition: partition, conversation: conversation.id, by: user,
                        in: SeqRange(after: read, through: seen.through), hidden: conversation.settings.hidden)
                    let last = try store.page(
                        MessageQuery(
                            partition: partition, conversation: conversation.id, wanted: .messages(for: user), at: time,
                            after: seen.after, before: (seen.through ?? .max - 1) + 1, descending: true, limit: 1,
                            maxBytes: .max, changesEnd: end, hidden: conversation.settings.hidden))
                    conversation.reading = ReadingState(
                        readSeq: read, unread: unread.messages, mentions: unread.mentions,
                        lastMessage: last.messages.first?.message)
                    described.append(conversation)
                }
                return described
            }, failed: { done($0, conversations) }, done)
    }

    /// Finds only users who accept messages from everybody.
    private func find(_ read: FindPeopleRead, _ finish: @escaping Finish) {
        let (partition, beginning) = (id, read.beginning)
        let limit = min(Int(read.limit), Self.maxMembers)
        fromStore(
            for: read.viewer, of: [],
            { (store: any NodeStore) throws(StoreError) -> [UserID] in
                try store.users(partition: partition, named: beginning, limit: limit)
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, users in
            partition.withCached(
                StateRequest(accounts: users), for: read.viewer, failed: { finish($0, .failure(.unavailable)) }
            ) { partition in
                let accounts = users.compactMap { partition.state.account($0) }
                let found = accounts.filter { $0.isFound(by: read.viewer) }
                finish(partition, read.answer(found.map(Person.init)))
            }
        }
    }

    private func reactions(_ read: ReactionsRead, _ finish: @escaping Finish) {
        guard state.canRead(read.user, read.conversation, read.seq) else {
            return finish(self, .failure(.unknownMessage))
        }
        // Former members must not learn who is still active.
        guard state.isMember(read.user, of: read.conversation) else { return finish(self, .failure(.notMember)) }
        let partition = id
        fromStore(
            for: read.user, of: [read.conversation],
            { (store: any NodeStore) throws(StoreError) -> [UserReactions] in
                try store.reactions(partition: partition, conversation: read.conversation, target: read.seq)
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }

    private func members(_ read: MembersRead) -> Result<[MemberSnapshot]?, Rejection> {
        guard state.isMember(read.viewer, of: read.conversation) else {
            return state.lastSeq(of: read.conversation) == nil ? .success(nil) : .failure(.notMember)
        }
        let limit = min(Int(read.limit), Self.maxMembers)
        return .success(state.members(of: read.conversation, after: read.after, limit: limit, for: read.viewer))
    }

    private func grant(_ read: SessionRead) -> Result<SessionGrant?, Rejection> {
        guard let account = state.account(read.user) else { return .failure(.unknownUser) }
        guard !account.disabled else { return .failure(.accountDisabled) }
        if let token = read.token, !account.revocations.permits(token, on: read.device) {
            return .failure(.tokenRevoked)
        }
        // A new or long unseen device must be recorded first, so that it does not expire while it has a session.
        guard let record = state.devices(of: read.user).first(where: { $0.device == read.device }),
            record.seenAt >= clusterTime - sightingInterval, read.token.map({ record.tokens.contains($0.id) }) ?? true
        else { return .success(nil) }
        generations += 1
        return .success(
            SessionGrant(
                generation: Generation(term: raft.term, count: generations), role: account.role,
                startAt: record.startAt))
    }

    private func unacknowledged(by user: UserID, _ device: DeviceRecord) -> DevicePending {
        DevicePending(device: device.device, count: lacks(user, device).values.reduce(0, +))
    }

    private func backlogSizes(_ read: BacklogSizesRead) -> [BacklogSize] {
        let lacks = read.devices.map { self.lacks(read.user, $0) }
        return read.conversations.map { conversation in
            BacklogSize(conversation: conversation, count: lacks.lazy.map { $0[conversation] ?? 0 }.max() ?? 0)
        }
    }

    /// How much a device has not acknowledged.
    private func lacks(_ user: UserID, _ device: DeviceRecord) -> [ConversationID: UInt64] {
        var counts: [ConversationID: UInt64] = [:]
        for unread in state.unread(
            user: user, device: device.device,
            initialCursor: { initialCursor(of: $0, for: user, startAt: device.startAt) ?? 0 })
        {
            for range in state.readable(user, unread.conversation, after: unread.cursor) {
                counts[unread.conversation, default: 0] += (range.through ?? unread.head) - range.after
            }
        }
        return counts
    }

    // MARK: Reads that need rows

    typealias Finish = @Sendable (isolated Partition, ReadAnswer) -> Void

    /// Runs `job` once the tables have caught up with the state, then `body` with its result. While the disk is full,
    /// fails if messages that it needs are still unwritten.
    /// - Parameters:
    ///   - user: whom the read is for; nil for an operator.
    ///   - conversations: whose messages it reads; nil for any.
    func fromStore<T: Sendable>(
        for user: UserID?, of conversations: [ConversationID]?,
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition, T) -> Void
    ) {
        if let conversations, !conversations.isEmpty, areWritten(conversations) {
            return readStore(for: user, job, failed: failed, body)
        }
        guard !node.onCore({ $0.disk.isFull }) || writtenIndex >= state.appliedIndex else {
            if state.hasPendingMessages(in: conversations) { return failed(self) }
            return readStore(for: user, job, failed: failed, body)
        }
        whenWritten(failed: failed) { $0.readStore(for: user, job, failed: failed, body) }
    }

    func readStore<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition, T) -> Void
    ) {
        // Captures `self` strongly, so that the caller is answered even if the replica is retired.
        context.storage.read(for: user, job) { [self] (result: Result<T, StoreError>) in
            onCore { partition in
                switch result {
                case .success(let value): body(partition, value)
                // The read queue is full, which is not a storage fault.
                case .failure(.full): failed(partition)
                case .failure(let error):
                    failed(partition)
                    partition.node.onCore {
                        $0.storageFailed(error, doing: "reading messages of partition \(partition.id)")
                    }
                }
            }
        }
    }

    private func outlines(_ read: OutlinesRead, _ finish: @escaping Finish) {
        let (partition, time, conversation) = (id, clusterTime, read.conversation)
        guard state.lastSeq(of: conversation) != nil else {
            return finish(self, .failure(.noConversation(conversation)))
        }
        fromStore(
            for: nil, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> [MessageOutline] in
                try store.messages(
                    partition: partition, conversation: conversation, at: time, after: 0, before: max(1, read.before),
                    descending: true, skip: 0, limit: min(Int(read.limit), Self.maxOutlines), maxBytes: .max
                ).map { MessageOutline($0.message) }
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }

    private func history(_ read: HistoryRead, _ finish: @escaping Finish) {
        let (conversation, user, before, after) = (read.conversation, read.user, read.before, read.after)
        guard state.lastSeq(of: conversation) != nil else {
            finish(self, .failure(.noConversation(conversation)))
            return
        }
        guard !state.readableRanges(user, conversation).isEmpty else {
            finish(self, .failure(.notMember))
            return
        }
        let ranges = state.readable(user, conversation, after: after ?? 0)
        let floor = state.retention(of: conversation).floor
        let (partition, time) = (id, clusterTime)
        let changesEnd = state.changesEnd(for: user, in: conversation)
        let hidden = state.hidden(by: user, in: conversation)
        let descending = after == nil
        fromStore(
            for: user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> [Message] in
                // Ranges are few; each is read apart, in the order asked for.
                var found: [Message] = []
                var toSkip = Int(read.skip)
                var room = Self.replyBytes
                for range in descending ? ranges.reversed() : ranges {
                    let high = min((range.through ?? range.after) + 1, before ?? .max)
                    guard high > range.after + 1, found.count < Int(read.limit), room > 0 else { continue }
                    let page = try store.page(
                        MessageQuery(
                            partition: partition, conversation: conversation, wanted: .messages(for: user), at: time,
                            after: range.after, before: high, descending: descending, skip: toSkip,
                            limit: Int(read.limit) - found.count, maxBytes: room, changesEnd: changesEnd, hidden: hidden
                        ))
                    room -= Self.bytes(of: page.messages)
                    toSkip -= page.skipped
                    found.append(contentsOf: page.messages.map(\.message))
                    // The byte limit cut this range short. Reading the next one would leave a gap.
                    if !page.isWhole { break }
                }
                return found
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, messages in
            // Rows removed during the read, by retention or a rebuild, must not look like the end of the history.
            let isWhole = !partition.isRetired && partition.state.retention(of: conversation).floor == floor
            finish(partition, isWhole ? read.answer(messages) : .failure(.unavailable))
        }
    }

    private static func bytes(of messages: [LoggedMessage]) -> Int {
        messages.reduce(0) { $0 + $1.message.payloadBytes }
    }

    private struct BacklogPage: Sendable {
        var messages: [Message]
        /// The last seq that was sent before the device's start time.
        var start: UInt64 = 0
        /// The last seq looked at.
        var reached: UInt64 = 0
        var isBehind = false
    }

    /// What a device reads next above `after`, of what was sent at `since` or later; nil if it can't be read just now.
    func backlog(
        _ conversation: ConversationID, _ user: UserID, after: UInt64, since: Int64, limit: Int,
        _ finish: @escaping @Sendable (isolated Partition, Backlog?) -> Void
    ) {
        let ranges = state.readable(user, conversation, after: after)
        let head = state.lastSeq(of: conversation) ?? 0
        let lost = state.lost(by: user, in: conversation, after: after, before: nil)
        guard !ranges.isEmpty || lost != nil && since > 0 else {
            finish(self, Backlog(messages: [], through: max(head, after), lost: lost))
            return
        }
        let (partition, time) = (id, clusterTime)
        let changesEnd = state.changesEnd(for: user, in: conversation)
        fromStore(
            for: user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> BacklogPage in
                func read(after start: UInt64) throws(StoreError) -> BacklogPage {
                    var page = BacklogPage(messages: [], start: start)
                    var room = Self.replyBytes
                    for range in ranges
                    where page.messages.count < limit && room > 0 && (range.through ?? head) > start {
                        let part = try store.page(
                            MessageQuery(
                                partition: partition, conversation: conversation, wanted: .events(for: user), at: time,
                                after: max(range.after, start), before: (range.through ?? head) + 1,
                                limit: limit - page.messages.count, maxBytes: room, changesEnd: changesEnd))
                        room -= Self.bytes(of: part.messages)
                        page.messages += part.messages.map(\.message)
                        page.reached = max(page.reached, part.reached)
                        page.isBehind = page.isBehind || part.isBehind
                        // Do not skip to the next range if this one is unfinished, for example because the floor rose.
                        if part.reached < range.through ?? head { break }
                    }
                    return page
                }
                let page = try read(after: 0)
                guard since > 0, page.messages.first.map({ $0.sentAt < since }) ?? true else { return page }
                return try read(
                    after: store.lastSeq(partition: partition, conversation: conversation, sentBefore: since))
            }, failed: { finish($0, nil) }
        ) { partition, page in
            guard partition.isLeader || !page.isBehind else { return finish(partition, nil) }
            let reached = max(page.reached, page.start)
            let isWhole = reached > 0 && reached >= ranges.last?.through ?? head || ranges.isEmpty
            // Use the current floor, to also report what was removed during the read.
            let lost = partition.state.lost(
                by: user, in: conversation, after: max(after, page.start), before: page.messages.first?.seq)
            let messages = page.messages.filter { partition.state.shows($0, to: user) }
            if partition.abandonsDistrusted() { return finish(partition, nil) }
            finish(
                partition, Backlog(messages: messages, through: isWhole ? head : max(after, reached), lost: lost))
        }
    }
}
