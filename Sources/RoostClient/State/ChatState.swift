internal import RoostModel

/// All that a device knows of its user's conversations. No I/O and no clock: the shell sets `now`, tells what has
/// happened, and then takes `effects`. The same news twice does no harm.
struct ChatState: Sendable {
    struct Effects {
        var writes: [StoreWrite] = []
        /// These have to be drawn again.
        var changed: Set<ConversationID> = []
        /// Only a node knows how these are now.
        var toFetch: Set<ConversationID> = []
        /// The user may read more or less of these than is loaded.
        var toReload: Set<ConversationID> = []
        /// Only a node knows how the threads of these are now.
        var threadNews: Set<ConversationID> = []
    }

    let me: UserID
    /// The app wants the conversations' events among their messages.
    let hasEvents: Bool
    /// The app shows replies in their threads, and not among the other messages.
    let hasThreads: Bool
    /// The cluster's time, in UNIX seconds.
    var now = 0.0
    var effects = Effects()
    private(set) var conversations: [ConversationID: ConversationRecord] = [:]
    /// Of the chats that are open.
    var timelines: [ConversationID: Timeline] = [:]
    /// In the order in which the user acted.
    private(set) var pending: [PendingRecord] = []
    private(set) var people: [UserID: PersonRecord] = [:]
    var presence: [UserID: PresenceStatus] = [:]
    var typing: [ConversationID: [UserID]] = [:]
    /// Whom the user has blocked, once a node has told it.
    private(set) var blocked: Set<UserID> = []
    /// How much is sent of the file that is being uploaded.
    private(set) var upload: (message: MessageID, bytes: Int)?
    private(set) var growing = GrowingTexts()
    private var recent: RecentEvents = RecentEvents()
    /// Counts the frames that can overtake an answer. Note it before a call, and pass it with the answer.
    private(set) var heard: Int = 0
    /// What `heard` was after the last such frame of each conversation.
    private var heardAt: [ConversationID: Int] = [:]

    private var reader: ConversationRecord.Reader { .init(id: me, blocked: blocked) }

    init(me: UserID, stored: ChatStore.Contents = .init(), hasEvents: Bool = false, hasThreads: Bool = false) {
        (self.me, self.hasEvents, self.hasThreads) = (me, hasEvents, hasThreads)
        for conversation in stored.conversations { conversations[conversation.id] = conversation }
        for person in stored.people { people[person.id] = person }
        pending = stored.pending.sorted { $0.place < $1.place }
        effects.changed = Set(conversations.keys)
    }

    /// Messages that were read somewhere, as they are by now. Cleared ones are left out.
    /// - Parameter asked: what `heard` was before they were read.
    func upToDate(_ messages: [MessageRecord], asked: Int? = nil) -> [MessageRecord] {
        let wanted = messages.filter { hasEvents || $0.event == nil }
        return wanted.filter { $0.seq > conversations[$0.conversation]?.clearedTo ?? 0 }.map {
            recent.apply(to: $0.erased(at: now), asked: asked ?? heard, me: me)
        }
    }

    /// Whether no changes reach the user, because they have left the conversation or blocked its other member.
    func isCutOff(from id: ConversationID) -> Bool {
        guard let known = conversations[id] else { return false }
        return known.hasLeft || known.type == "direct" && known.members?.contains { blocked.contains($0.id) } == true
    }

    /// The seqs that an open chat or thread has to ask for.
    func missing(in id: ConversationID, thread root: UInt64? = nil) -> [UInt64] {
        self[id, root]?.missing(at: now, isCutOff: isCutOff(from: id)) ?? []
    }

    // MARK: What nodes tell

    mutating func beginSession() { recent.sessionStart = heard }

    /// A frame has said something of the conversation that answers under way may lack.
    mutating func overtake(_ id: ConversationID) {
        heard += 1
        heardAt[id] = heard
    }

    /// Takes the answer to a call that was made when `heard` was `asked`.
    mutating func receive(answer given: ConversationRecord, asked: Int) {
        var told: ConversationRecord = given
        told.lastMessage = told.lastMessage.map { recent.apply(to: $0, asked: asked, me: me) }
        if recent.doubtsCounts(of: told, asked: asked) { effects.toFetch.insert(told.id) }
        defer { judge(by: told) }
        guard heardAt[told.id] ?? 0 > asked else { return receive(told) }
        // What was said about an unknown conversation is lost.
        let kept: ConversationRecord? = conversations[told.id]?.overtaking(told)
        if kept != told { effects.toFetch.insert(told.id) }
        receive(kept ?? told)
    }

    /// A list of changes corrects nothing that has changed only here, so such a conversation is unsure until a node
    /// has described it.
    mutating func doubt(_ id: ConversationID, _ isUnsure: Bool = true) {
        guard var known = conversations[id], isUnsure != (known.isUnsure == true) else { return }
        known.isUnsure = isUnsure ? true : nil
        conversations[id] = known
        effects.writes.append(.conversation(known))
    }

    /// The conversation is unsure if the answer that it has taken in lacks something.
    private mutating func judge(by told: ConversationRecord) {
        guard let known = conversations[told.id], told.hasLeft || told.type != nil else { return }
        let isOlder: Bool = told.unread == nil || known.isAhead(of: told) || told.readSeq < known.readSeq
        doubt(told.id, !told.hasLeft && isOlder)
    }

    /// - Parameter hasChanged: the user has blocked or unblocked somebody, if only for a moment.
    mutating func receive(blocked users: Set<UserID>, hasChanged: Bool) {
        let former: Set<UserID> = exchange(&blocked, with: users)
        for (id, known) in conversations {
            let mayFall: Bool = known.mentions ?? 0 > 0 && !users.isSubset(of: former)
            if known.dependsOnBlocks, hasChanged || mayFall { effects.toFetch.insert(id) }
            if users != former { update(id) { [reader] in $0.followBlocks(of: reader) } }
        }
    }

    /// - Parameter isDelivered: it is not the user's own `send`.
    mutating func receive(_ told: MessageRecord, isDelivered: Bool = true) {
        let id = told.conversation
        guard let message = upToDate([told]).first else { return }
        // The user's own replies are remembered too, so that their roots learn when they expire.
        if isDelivered || message.thread != nil {
            heard += 1
            recent.add(message, heard: heard)
        }
        if conversations[id]?.needsRecount(after: told) ?? true { effects.toFetch.insert(id) }
        if message.streaming != true { growing.remove(told.seq...told.seq, in: id) }
        timelines[id]?.add(message)
        typing[id]?.removeAll { $0 == message.sender }
        effects.writes.append(.add(message))
        changeRoot(ChangeRecord(ofRoot: message))
        update(id) { [reader] in $0.add(message, for: reader) }
    }

    mutating func receive(_ change: ChangeRecord) {
        let id = change.conversation
        if conversations[id]?.needsRecount(after: change) ?? true { effects.toFetch.insert(id) }
        if let target = change.target {
            if change.kind == "delete" { forgetTexts(target...target, in: id) }
            if change.kind == "edit" { growing.remove(target...target, in: id) }
            changeMessage(target, by: change)
            changeRoot(ChangeRecord(ofRoot: change))
            if change.whom == "me" { effects.threadNews.insert(id) }
        }
        // A member who returns was not told what was sent, edited or deleted meanwhile.
        if change.added?.contains(me) == true {
            recent.forgetPast(of: id)
            reload(id)
        }
        if change.kind == "members" { overtake(id) }
        update(id) { [reader] in $0.apply(change, for: reader) }
    }

    mutating func changeMessage(_ seq: UInt64, by change: ChangeRecord) {
        remember(change)
        timelines[change.conversation]?.update(seq) { [me] in $0.after(change, me: me) }
        effects.writes.append(.change(MessagePlace(change.conversation, seq), change, me: me))
    }

    private mutating func remember(_ change: ChangeRecord) {
        heard += 1
        recent.add(change, heard: heard, me: me)
    }

    mutating func receive(event: MessageRecord) {
        guard !upToDate([event]).isEmpty else { return }
        timelines[event.conversation]?.add(event)
        effects.writes.append(.add(event))
    }

    mutating func receive(_ given: ConversationRecord) {
        var told = given
        let known = conversations[told.id]
        guard known != nil || told.type != nil else { return }
        // A deleted one is not kept, because to a former member a message looks deleted once it is edited.
        let hidden: MessageRecord? = known?.lastMessage.flatMap { $0.hidden == true ? $0 : nil }
        told.lastMessage = told.lastMessage.flatMap { upToDate([hidden?.retold(as: $0) ?? $0]).first }
        for member in told.members ?? [] { learn(member) }
        if known == nil { conversations[told.id] = told }
        update(told.id, isTold: true) { [now] in
            $0.merge(told, at: now)
            $0.expire(at: now)
        }
        if conversations[told.id]?.needsRecount(after: told) == true { effects.toFetch.insert(told.id) }
        if told.clearedTo > known?.clearedTo ?? 0 { remove(0...told.clearedTo, in: told.id) }
    }

    mutating func receive(piece text: String, at offset: Int, of place: MessagePlace) {
        let last = conversations[place.conversation]?.lastMessage
        let known = timelines[place.conversation]?.lookUp(place.seq) ?? (last?.seq == place.seq ? last : nil)
        guard known == nil || known?.streaming == true, !recent.hasEnded(place) else { return }
        growing.add(text, at: offset, to: place)
        effects.changed.insert(place.conversation)
    }

    /// Messages from history, which a node has counted already. Returns them as they are by now, oldest first.
    mutating func loaded(_ messages: [MessageRecord], in id: ConversationID, asked: Int) -> [MessageRecord] {
        let page = upToDate(messages, asked: asked).sorted { $0.seq < $1.seq }
        for told in page { timelines[id]?.update(told.seq) { $0.corrected(by: told) } }
        effects.writes.append(.correct(page))
        update(id) { [reader] in for told in page { $0.loaded(told, for: reader) } }
        return page
    }

    mutating func learn(_ told: PersonRecord) {
        let person = PersonRecord(
            id: told.id, username: told.username, name: told.name, avatar: told.avatar, about: told.about,
            bot: told.bot, deleted: told.deleted)
        guard told.username != nil, people.updateValue(person, forKey: told.id) != person else { return }
        effects.writes.append(.person(person))
        effects.changed.formUnion(conversations.keys)
    }

    // MARK: What is gone

    /// Without a placeholder.
    /// - Parameter thread: the root, if it is a single reply that is removed.
    mutating func remove(_ seqs: ClosedRange<UInt64>, in id: ConversationID, thread: UInt64? = nil) {
        timelines[id]?.remove(seqs)
        forgetTexts(seqs, in: id)
        recent.forgetMessages(seqs, in: id)
        // For a single message, that is a deletion which no frame may announce.
        if seqs.lowerBound == seqs.upperBound {
            let deletion: ChangeRecord = ChangeRecord(
                conversation: id, kind: "delete", target: seqs.lowerBound, whom: "me", thread: thread)
            remember(deletion)
            changeRoot(ChangeRecord(ofRoot: deletion))
        }
        effects.threadNews.insert(id)
        effects.writes.append(.remove(id, seqs))
        update(id) { $0.remove(seqs) }
    }

    private mutating func forgetTexts(_ seqs: ClosedRange<UInt64>, in id: ConversationID) {
        growing.remove(seqs, in: id)
        recent.forgetEdits(of: seqs, in: id)
    }

    mutating func expire() {
        // While the user blocks its sender, no frame says that a reply has expired.
        for reply in recent.expiredReplies(at: now) { changeRoot(ChangeRecord(ofRoot: reply)) }
        recent.expire(at: now)
        for (id, conversation) in conversations where conversation.nextExpiry ?? .infinity <= now {
            update(id) { [now] in $0.expire(at: now) }
            doubt(id)
        }
        for message in timelines.values.flatMap(\.all) where !message.isDeleted && message.hasExpired(at: now) {
            timelines[message.conversation]?.update(message.seq) { [now] in $0.erased(at: now) }
            forgetTexts(message.seq...message.seq, in: message.conversation)
            changeRoot(ChangeRecord(ofRoot: message.erased(at: now)))
            effects.changed.insert(message.conversation)
        }
    }

    /// Version 1.1 may have stored replies and polls as plain messages. Call it only while there is a connection.
    mutating func reloadOutdatedChats() {
        for id in timelines.keys where conversations[id]?.isOutdated == true {
            update(id) { $0.isOutdated = nil }
            reload(id)
        }
    }

    /// The cluster has gone back in time, and gives known seqs to other messages.
    mutating func restored() {
        effects.changed.formUnion(conversations.keys)
        effects.toReload.formUnion(timelines.keys)
        effects.writes.append(.forgetConversations)
        (conversations, recent, growing) = ([:], RecentEvents(), GrowingTexts())
        timelines = timelines.mapValues(\.emptied)
        for each in pending where each.operation.seq != nil { forget(each.operation.id) }
    }

    private mutating func reload(_ id: ConversationID) {
        effects.writes.append(.remove(id, 0...Message.seqs.upperBound))
        effects.toReload.insert(id)
    }

    /// - Parameter isTold: the change takes in a node's answer.
    mutating func update(_ id: ConversationID, isTold: Bool = false, _ change: (inout ConversationRecord) -> Void) {
        effects.changed.insert(id)
        guard let before = conversations[id] else { return overtake(id) }
        var conversation: ConversationRecord = before
        change(&conversation)
        if conversation.readsAll != before.readsAll { reload(id) }
        if conversation.needsRecount(since: before, isTold: isTold, at: now) { effects.toFetch.insert(id) }
        conversations[id] = conversation
        effects.writes.append(.conversation(conversation))
    }

    // MARK: What the user does

    /// The user has seen the messages up to `seq`, or all. Returns the new read mark if it has moved. It stays before an
    /// answer that is still being written, whose end must still count as news.
    mutating func see(_ id: ConversationID, upTo seq: UInt64?) -> UInt64? {
        guard let known = conversations[id], !known.hasLeft else { return nil }
        let seen = max(seq ?? known.lastSeq, known.seenTo)
        guard seen > known.readSeq else { return nil }
        doubt(id)
        let loaded = timelines[id]?.messages ?? []
        let unread = (loaded.filter { $0.seq > known.readSeq } + [known.lastMessage].compactMap { $0 }).filter(
            \.isInMain)
        let answer = unread.first { $0.streaming == true && (known.readSeq + 1...seen).contains($0.seq) }?.seq
        if let answer, !isCutOff(from: id) {
            guard (answer, seen) != (known.heldBy, known.seenTo) else { return nil }
            update(id) {
                $0.read(to: answer - 1)
                ($0.heldBy, $0.seenTo) = (answer, seen)
            }
            return answer - 1 > known.readSeq ? answer - 1 : nil
        }
        let rest = messages(in: id).count {
            !$0.isMine && !$0.isDeleted && $0.isInMain && $0.call?.isMissed != false && $0.seq ?? 0 > seen
        }
        let isKnown = seq == nil || timelines[id]?.hasNewer == false
        update(id) { $0.read(to: seen, leaving: isKnown ? rest : nil) }
        return seen
    }

    mutating func uploaded(_ bytes: Int, of operation: OperationRecord) {
        upload = (operation.id, bytes)
        effects.changed.insert(operation.conversation)
    }

    /// Adds it, or replaces the one with its id.
    mutating func keep(_ record: PendingRecord) {
        pending.removeAll { $0.operation.id == record.operation.id }
        pending.insert(record, at: pending.firstIndex { $0.place > record.place } ?? pending.count)
        effects.writes.append(.pending(record))
        effects.changed.insert(record.operation.conversation)
    }

    mutating func forget(_ id: MessageID) {
        guard let place = pending.firstIndex(where: { $0.operation.id == id }) else { return }
        effects.changed.insert(pending.remove(at: place).operation.conversation)
        effects.writes.append(.answered(id))
    }

    mutating func accepted(_ operation: OperationRecord, seq: UInt64, sentAt: Double, expiresAt: Double? = nil) {
        forget(operation.id)
        resolve(operation.id, as: seq)
        guard operation.isSend else {
            // The messages that the user's own change has overtaken will not look new.
            let id: ConversationID = operation.conversation
            if seq > (conversations[id]?.lastSeq ?? 0) + 1 { effects.toFetch.insert(id) }
            var change: ChangeRecord = operation.change(seq: seq, sentAt: sentAt)
            // The operation says whether its target is a reply, unless version 1.1 has stored it.
            if let target = operation.seq.flatMap({ timelines[id]?.lookUp($0) }) {
                (change.thread, change.alsoInMain) = (target.thread, target.alsoInMain)
            }
            return receive(change)
        }
        let lifetime: UInt32? = expiresAt.flatMap { UInt32(exactly: ($0 - sentAt).rounded()) }
        receive(operation.message(of: me, seq: seq, sentAt: sentAt, lifetime: lifetime), isDelivered: false)
    }

    /// A message stays, for the user to see it. Anything else is as if it had not been done.
    mutating func refused(_ id: MessageID, _ error: RoostError) {
        guard var record = pending.first(where: { $0.operation.id == id }), record.operation.isSend else {
            return forget(id)
        }
        record.refusal = .init(code: error.code.rawValue, detail: error.detail)
        keep(record)
    }
}
