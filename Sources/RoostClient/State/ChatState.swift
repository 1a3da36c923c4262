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
        /// The loaded messages of these are out of date.
        var toReload: Set<ConversationID> = []
        /// These of them stand for a backlog that the app has asked to be spared.
        var spared: Set<ConversationID> = []
        /// Their members or marks may have changed.
        var memberNews: Set<ConversationID> = []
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
    /// The account's notification level.
    var notify: NotifyLevel
    private(set) var conversations: [ConversationID: ConversationRecord] = [:]
    /// Of the chats that are open.
    var timelines: [ConversationID: Timeline] = [:]
    /// In the order in which the user acted.
    private(set) var pending: [PendingRecord] = []
    private(set) var people: [UserID: PersonRecord] = [:]
    var presence: [UserID: UserPresence] = [:]
    /// The users of the last presence subscription whom a node has refused.
    var refusedUsers: Set<UserID> = []
    var typing: [ConversationID: [UserID]] = [:]
    /// Whom the user has blocked, once a node has told it.
    private(set) var blocked: Set<UserID> = []
    /// How much is sent of the file that is being uploaded.
    private(set) var upload: (message: MessageID, bytes: Int)?
    private(set) var growing = GrowingTexts()
    /// Whether nodes send new copies of what changes. It is nil until a welcome has told it.
    var offersState: Bool?
    /// The messages to fetch, because nodes send no new copies.
    var outdated: [ConversationID: Set<UInt64>] = [:]
    /// Counts the reloads of each conversation. A page that was asked for before the last one is out of date.
    private(set) var reloads: [ConversationID: Int] = [:]
    private var remembered = RememberedCopies()
    /// The application may still hold these messages with seqs from before a restore.
    private(set) var heldAtRestore: Set<MessageID> = []
    /// The copies that say that the user has left a conversation which this device does not know yet.
    private var leftUnknown: [ConversationID: ConversationRecord] = [:]

    /// What a chat shows, and what its read mark covers.
    var line: MessageLine { hasThreads ? .main : .all }

    init(me: UserID, stored: ChatStore.Contents = .init(), hasEvents: Bool = false, hasThreads: Bool = false) {
        self.me = me
        self.hasEvents = hasEvents
        self.hasThreads = hasThreads
        notify = NotifyLevel(name: stored.account.notify ?? "") ?? .all
        for conversation in stored.conversations { conversations[conversation.id] = conversation }
        for person in stored.people { people[person.id] = person }
        pending = stored.pending.sorted { $0.place < $1.place }
        effects.changed = Set(conversations.keys)
        // In a store of version 1.2 or earlier, `read_seq` may be a mark that no node has.
        for old in stored.conversations where old.revision == nil {
            let mark = OwnReadMark(seq: old.readSeq, unseen: old.unread ?? 0, countedTo: old.lastSeq)
            update(old.id) { ($0.revision, $0.ownMark) = (0, mark.seq > 0 ? mark : nil) }
        }
    }

    /// Messages that were read somewhere, as they are by now. Cleared ones are left out.
    func upToDate(_ messages: [MessageRecord]) -> [MessageRecord] {
        let wanted = messages.filter { hasEvents || $0.event == nil }
        return wanted.filter { $0.seq > conversations[$0.conversation]?.clearedTo ?? 0 }.map {
            (remembered[$0.place]?.newer($0) ?? $0).erased(at: now)
        }
    }

    /// Whether no changes reach the user, because they have left the conversation or blocked its other member.
    func isCutOff(from id: ConversationID) -> Bool {
        guard let known = conversations[id] else { return false }
        return known.hasLeft || known.type == "direct" && known.members?.contains { blocked.contains($0.id) } == true
    }

    /// The seqs that an open chat or thread has to ask for.
    func missing(in id: ConversationID, thread root: UInt64? = nil) -> [UInt64] {
        self[id, root]?.missing(at: now, needsRevisions: offersState == true) ?? []
    }

    // MARK: What nodes tell

    mutating func receive(blocked users: Set<UserID>) {
        if exchange(&blocked, with: users) != users { effects.changed.formUnion(conversations.keys) }
    }

    /// A message that has just been sent, or that the session brings again.
    mutating func receive(_ told: MessageRecord) {
        let id = told.conversation
        guard let message = receive(copy: told) else { return }
        timelines[id]?.add(message)
        typing[id]?.removeAll { $0 == message.sender }
        effects.writes.append(.add(message))
        if !message.isPlain || message.mentions.names(me) { fetchUnlessTold([message.thread], in: id) }
        guard let known = conversations[id] else { return reach(message.seq, in: id) }
        let isAcceptance = told.revision == 0
        // An acceptance may overtake the messages of others, which have yet to be counted.
        if isAcceptance, !message.isPlain { return }
        // If they have overtaken it, no frame will say what it has left unread.
        if isAcceptance, message.seq > known.readSeq, message.seq <= known.lastSeq { effects.toFetch.insert(id) }
        update(id) { [me] in
            $0.count(message, me: me)
            $0.watchExpiry(of: message, me: me)
        }
    }

    /// Replaces the older copies of a message wherever they are held. Returns the newest, unless it is cleared.
    @discardableResult
    mutating func receive(copy told: MessageRecord) -> MessageRecord? {
        guard let copy = upToDate([told]).first else { return nil }
        remembered.remember(copy)
        replace(with: [copy], in: copy.conversation)
        // Without its root, only a node can count the replies of an open thread.
        let root: UInt64 = copy.thread ?? copy.seq
        if let open = self[copy.conversation, root], open.lookUp(root)?.isShownAsRoot != true {
            effects.threadNews.insert(copy.conversation)
        }
        return copy
    }

    private mutating func replace(with copies: [MessageRecord], in id: ConversationID) {
        effects.writes.append(.correct(copies))
        effects.changed.insert(id)
        for copy in copies {
            timelines[id]?.update(copy.seq) { $0.newer(copy) }
            update(id) { [me, now] in
                $0.update(copy.seq) { $0.newer(copy) }
                $0.uncountExpired(at: now)
                $0.watchExpiry(of: copy, me: me)
            }
            if copy.streaming != true { endStream(at: copy.place) }
        }
    }

    private mutating func endStream(at place: MessagePlace) {
        growing.remove(place)
        update(place.conversation) { if $0.ownMark?.openAnswer == place.seq { $0.releaseMark() } }
    }

    /// The session has brought the event with this seq.
    mutating func reach(_ seq: UInt64, in id: ConversationID) {
        if conversations[id] == nil { effects.toFetch.insert(id) }
        update(id) { $0.lastSeq = max($0.lastSeq, seq) }
    }

    mutating func receive(event: MessageRecord) {
        guard !upToDate([event]).isEmpty else { return }
        if event.event?.replacesNames == true {
            for copy in timelines[event.conversation]?.all.compactMap({ $0.replaced(by: event.seq) }) ?? [] {
                timelines[event.conversation]?.update(copy.seq) { _ in copy }
            }
            effects.writes.append(.replaceNames(by: event.place))
        }
        timelines[event.conversation]?.add(event)
        effects.writes.append(.add(event))
        effects.changed.insert(event.conversation)
    }

    mutating func receive(_ told: ConversationRecord) {
        let id = told.id
        let known = conversations[told.id]
        guard known?.isDeleted != true else { return }
        guard !told.isDeleted else { return drop(deleted: id) }
        guard known != nil || told.type != nil else { return leftUnknown[id] = told }
        for member in told.members ?? [] { learn(member) }
        var next: ConversationRecord = known ?? told
        next.uncountExpired(at: now)
        next.take(told)
        if let left = leftUnknown.removeValue(forKey: id), left.revision ?? 0 > told.revision ?? 0 { next.take(left) }
        next.lastMessage = next.lastMessage.flatMap { upToDate([$0]).first }
        for message in remembered.messages(after: next.lastSeq, in: id) where message.isPlain {
            next.count(message.erased(at: now), me: me)
        }
        next.lastSeq = max(next.lastSeq, known?.lastSeq ?? 0)
        if let last = next.lastMessage { next.watchExpiry(of: last, me: me) }
        if known == nil { conversations[id] = ConversationRecord(id: id) }
        update(id) { $0 = next }
        if next.clearedTo > known?.clearedTo ?? 0 { remove(0...next.clearedTo, in: id) }
    }

    mutating func receive(piece text: String, at offset: Int, of place: MessagePlace) {
        let last = conversations[place.conversation]?.lastMessage
        let known = timelines[place.conversation]?.lookUp(place.seq) ?? (last?.seq == place.seq ? last : nil)
        guard [known, remembered[place]].allSatisfy({ $0 == nil || $0?.streaming == true }) else { return }
        growing.add(text, at: offset, to: place)
        effects.changed.insert(place.conversation)
    }

    /// Takes messages from history. Returns them as they are by now, oldest first.
    mutating func loaded(_ messages: [MessageRecord], in id: ConversationID) -> [MessageRecord] {
        let page = upToDate(messages).sorted { $0.seq < $1.seq }
        replace(with: page, in: id)
        return page
    }

    mutating func learn(_ told: PersonRecord) {
        let person = PersonRecord(
            id: told.id, username: told.username, name: told.name, avatar: told.avatar, about: told.about,
            bot: told.bot, deleted: told.deleted, revision: told.revision, status: told.status, disabled: told.disabled,
            guest: told.guest)
        guard told.username != nil, told.revision ?? 0 >= people[told.id]?.revision ?? 0,
            people.updateValue(person, forKey: told.id) != person
        else { return }
        effects.writes.append(.person(person))
        effects.changed.formUnion(conversations.keys)
    }

    // MARK: What is gone

    private mutating func drop(deleted id: ConversationID) {
        let marker = ConversationRecord(deleted: id)
        (conversations[id], leftUnknown[id], typing[id]) = (marker, nil, nil)
        effects.writes.append(.conversation(marker))
        remove(0...marker.clearedTo, in: id)
        for each in pending where each.operation.conversation == id { forget(each.operation.id) }
    }

    /// Without a placeholder.
    mutating func remove(_ seqs: ClosedRange<UInt64>, in id: ConversationID) {
        timelines[id]?.remove(seqs)
        growing.remove(seqs, in: id)
        remembered.forget(seqs, in: id)
        effects.threadNews.insert(id)
        effects.changed.insert(id)
        effects.writes.append(.remove(id, seqs))
        update(id) { if let last = $0.lastMessage, seqs.contains(last.seq) { $0.lastMessage = nil } }
    }

    mutating func expire() {
        remembered.expire(at: now)
        for known in conversations.values where known.nextExpiry ?? .infinity <= now {
            update(known.id) { [now] in $0.uncountExpired(at: now) }
        }
        let held: [MessageRecord] = timelines.values.flatMap(\.all) + conversations.values.compactMap(\.lastMessage)
        for message in held where !message.isDeleted && message.hasExpired(at: now) {
            replace(with: [message.erased(at: now)], in: message.conversation)
        }
    }

    /// The cluster was restored, so known seqs may now belong to other messages, and profiles may be older again.
    mutating func restored() {
        effects.changed.formUnion(conversations.keys)
        effects.toReload.formUnion(timelines.keys)
        effects.writes.append(.forgetConversations)
        heldAtRestore = Set(
            (timelines.values.flatMap(\.all) + conversations.values.compactMap(\.lastMessage)).map(\.id))
        (conversations, remembered, growing) = ([:], RememberedCopies(), GrowingTexts())
        leftUnknown = [:]
        outdated = [:]
        timelines = timelines.mapValues(\.emptied)
        for each in pending where each.operation.seq != nil { forget(each.operation.id) }
        for var each in pending where each.operation.isSend {
            each.operation.replyTo = nil
            each.operation.thread = nil
            each.operation.alsoInMain = nil
            each.operation.readSeq = 0
            keep(each)
        }
        people = [:]
        blocked = []
    }

    /// Changes of the conversation's messages were withheld. An open chat keeps its messages until it has new ones.
    mutating func reload(_ id: ConversationID) {
        let all: ClosedRange<UInt64> = 0...Message.seqs.upperBound
        reloads[id, default: 0] += 1
        remembered.forget(all, in: id)
        update(id) { $0.releaseMark() }
        effects.writes.append(.remove(id, all))
        effects.toReload.insert(id)
        effects.changed.insert(id)
    }

    mutating func update(_ id: ConversationID, _ change: (inout ConversationRecord) -> Void) {
        guard var conversation = conversations[id] else { return }
        change(&conversation)
        guard conversations.updateValue(conversation, forKey: id) != conversation else { return }
        effects.changed.insert(id)
        effects.writes.append(.conversation(conversation))
    }

    // MARK: What the user does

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
        if let target = operation.seq, !operation.isSend {
            return accepted(operation, of: MessagePlace(operation.conversation, target), seq: seq, sentAt: sentAt)
        }
        let lifetime: UInt32? = expiresAt.flatMap { UInt32(exactly: ($0 - sentAt).rounded()) }
        receive(operation.message(of: me, seq: seq, sentAt: sentAt, lifetime: lifetime))
    }

    private mutating func accepted(_ operation: OperationRecord, of place: MessagePlace, seq: UInt64, sentAt: Double) {
        let id: ConversationID = place.conversation
        let hasRevisions = offersState == true
        func show(_ copy: MessageRecord) -> MessageRecord {
            copy.showing(operation, acceptedAs: seq, at: sentAt, hasRevisions: hasRevisions)
        }
        if let copy = remembered[place] { remembered.remember(show(copy)) }
        timelines[id]?.update(place.seq, show)
        update(id) {
            $0.update(place.seq, show)
            if seq == $0.lastSeq + 1 { $0.lastSeq = seq }
        }
        if operation.op == "edit" || operation.op == "delete" { endStream(at: place) }
        effects.writes.append(.accepted(operation, of: place, seq: seq, sentAt: sentAt, hasRevisions: hasRevisions))
        effects.changed.insert(id)
        fetchUnlessTold([place.seq, operation.thread], in: id)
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
