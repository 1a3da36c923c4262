internal import RoostModel

/// All that a device knows of its user's conversations. This type does no I/O and reads no clock: `Messenger` sets
/// `now`, reports what has happened, and then carries out `effects`. Reporting the same thing twice does no harm.
struct ChatState: Sendable {
    /// What the messenger has to do after a change of the state.
    struct Effects {
        var writes: [StoreWrite] = []
        /// The conversations that have to be drawn again.
        var changed: Set<ConversationID> = []
        /// The conversations that have to be fetched from a node.
        var toFetch: Set<ConversationID> = []
        /// The conversations whose loaded messages are out of date.
        var toReload: Set<ConversationID> = []
        /// The conversations in `toReload` whose backlog a node has skipped at the app's request. Their messages are
        /// not fetched until the chat is opened.
        var spared: Set<ConversationID> = []
        /// The conversations whose members, or whose members' read marks, may have changed.
        var memberNews: Set<ConversationID> = []
        /// The conversations whose threads have to be fetched from a node.
        var threadNews: Set<ConversationID> = []
        /// The newest message in the pages of history and the conversations that nodes have sent.
        var newestFetched: NewestSeen?
    }

    let me: UserID
    /// Whether the app wants events, such as somebody joining, among the messages.
    let hasEvents: Bool
    /// Whether the app shows replies in their threads, and not among the other messages.
    let hasThreads: Bool
    /// The cluster's time, in UNIX seconds.
    var now = 0.0
    var effects = Effects()
    /// The account's notification level.
    var notify: NotifyLevel
    private(set) var conversations: [ConversationID: ConversationRecord] = [:]
    /// The loaded messages of each open chat.
    var timelines: [ConversationID: Timeline] = [:]
    /// The user's operations that no node has accepted yet, in the order in which the user acted.
    private(set) var pending: [PendingRecord] = []
    private(set) var people: [UserID: PersonRecord] = [:]
    var presence: [UserID: UserPresence] = [:]
    /// The users of the last presence subscription whom a node has refused.
    var refusedUsers: Set<UserID> = []
    var typing: [ConversationID: [UserID]] = [:]
    /// The users whom this user has blocked. The set is empty until a node has sent it.
    private(set) var blocked: Set<UserID> = []
    /// How many bytes have been sent of the file that is being uploaded, and the message that the file belongs to.
    private(set) var upload: (message: MessageID, bytes: Int)?
    private(set) var growing = GrowingTexts()
    /// Counts the calls of `reload` for each conversation. A page that was requested before the last reload is out of
    /// date.
    private(set) var reloads: [ConversationID: Int] = [:]
    private var remembered = RememberedCopies()
    /// The messages that were loaded when the cluster was restored from a backup. The app may still hold them with seqs
    /// that are no longer valid.
    private(set) var heldAtRestore: Set<MessageID> = []
    /// The last seq of each conversation when the store was emptied. A session may repeat earlier messages, but leaves
    /// out those that were sent from here, so storing them could leave a gap.
    var emptiedAt: [ConversationID: UInt64]
    /// When a restore emptied the store, in UNIX seconds. Earlier messages could leave a gap in the same way.
    var restoredAt = 0.0
    /// Records that say that the user has left a conversation which this device does not know yet.
    private var leftUnknown: [ConversationID: ConversationRecord] = [:]

    /// Which messages a chat shows and its read mark covers: all, or only those outside threads.
    var line: MessageLine { hasThreads ? .main : .all }

    init(me: UserID, stored: ChatStore.Contents = .init(), hasEvents: Bool = false, hasThreads: Bool = false) {
        self.me = me
        self.hasEvents = hasEvents
        self.hasThreads = hasThreads
        notify = NotifyLevel(name: stored.account.notify ?? "") ?? .all
        emptiedAt = stored.account.emptiedAt ?? [:]
        for conversation in stored.conversations { conversations[conversation.id] = conversation }
        for person in stored.people { people[person.id] = person }
        pending = stored.pending.sorted { $0.place < $1.place }
        effects.changed = Set(conversations.keys)
        // In a store of version 1.2 or earlier, `read_seq` may be a read mark that no node has received. It becomes the
        // device's own mark, so that it is sent again.
        for old in stored.conversations where old.revision == nil {
            let mark = OwnReadMark(seq: old.readSeq, unseen: old.unread ?? 0, countedTo: old.lastSeq)
            update(old.id) {
                $0.revision = 0
                $0.ownMark = mark.seq > 0 ? mark : nil
            }
        }
    }

    /// Brings messages from the store or from a node up to date with newer copies and with expiry. Messages that the
    /// user has cleared are left out.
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

    /// Returns the seqs of the messages that an open chat or thread still has to fetch.
    func missing(in id: ConversationID, thread root: UInt64? = nil) -> [UInt64] {
        self[id, root]?.missing(at: now) ?? []
    }

    // MARK: What nodes tell

    mutating func receive(blocked users: Set<UserID>) {
        if exchange(&blocked, with: users) != users { effects.changed.formUnion(conversations.keys) }
    }

    /// Adds a message that has just been sent, or that the session delivers again.
    mutating func receive(_ told: MessageRecord) {
        let id = told.conversation
        guard let message = receive(copy: told) else { return }
        timelines[id]?.add(message)
        typing[id]?.removeAll { $0 == message.sender }
        let addition: StoreWrite = message.sentAt < restoredAt ? .extend(message) : .add(message)
        effects.writes.append(message.seq > emptiedAt[id] ?? 0 ? addition : .correct([message]))
        guard let known = conversations[id] else { return reach(message.seq, in: id) }
        let isAcceptance = told.revision == 0
        // The acceptance of the user's own message may arrive before earlier messages of others, which have yet to be
        // counted.
        if isAcceptance, !message.isPlain { return }
        // If later messages have arrived before the acceptance, no frame will say which messages are still unread.
        if isAcceptance, message.seq > known.readSeq, message.seq <= known.lastSeq { effects.toFetch.insert(id) }
        update(id) { [me] in
            $0.count(message, me: me)
            $0.watchExpiry(of: message, me: me)
        }
    }

    /// Replaces the older copies of a message wherever they are held. Returns the newest copy, or nil if the user has
    /// cleared the message.
    @discardableResult
    mutating func receive(copy told: MessageRecord) -> MessageRecord? {
        guard let copy = upToDate([told]).first else { return nil }
        remembered.remember(copy)
        replace(with: [copy], in: copy.conversation)
        // If the device lacks the root of an open thread, only a node can count the thread's replies.
        let root = copy.thread ?? copy.seq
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

    /// Notes that the session has delivered the message or change with this seq.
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
        effects.newestFetched.advance(to: told.lastMessage.flatMap { NewestSeen($0) })
        guard known?.isDeleted != true else { return }
        guard !told.isDeleted else { return drop(deleted: id) }
        guard known != nil || told.type != nil else { return leftUnknown[id] = told }
        for member in told.members ?? [] { learn(member) }
        var next = known ?? told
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

    /// Takes in messages from a page of history. Returns them brought up to date, oldest first.
    mutating func loaded(_ messages: [MessageRecord], in id: ConversationID) -> [MessageRecord] {
        for message in messages { effects.newestFetched.advance(to: NewestSeen(message)) }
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
        conversations[id] = marker
        leftUnknown[id] = nil
        typing[id] = nil
        effects.writes.append(.conversation(marker))
        remove(0...marker.clearedTo, in: id)
        for each in pending where each.operation.conversation == id { forget(each.operation.id) }
    }

    /// Removes messages without leaving placeholders for them.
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

    /// Forgets what the device knows, because the cluster was restored from a backup. Known seqs may now belong to
    /// other messages, and profiles may be older again.
    mutating func restored() {
        heldAtRestore = Set(
            (timelines.values.flatMap(\.all) + conversations.values.compactMap(\.lastMessage)).map(\.id))
        forgetCopies()
        emptiedAt = [:]
        for each in pending where each.operation.seq != nil { forget(each.operation.id) }
        for var each in pending where each.operation.isSend {
            each.operation.replyTo = nil
            each.operation.thread = nil
            each.operation.alsoInMain = nil
            each.operation.readSeq = 0
            keep(each)
        }
    }

    /// Forgets all that nodes have told, also in the store. The user's operations stay, and open chats load anew.
    mutating func forgetCopies() {
        effects.changed.formUnion(conversations.keys)
        effects.toReload.formUnion(timelines.keys)
        effects.writes.append(.forgetConversations)
        emptiedAt.merge(conversations.mapValues(\.lastSeq), uniquingKeysWith: max)
        conversations = [:]
        remembered = RememberedCopies()
        growing = GrowingTexts()
        leftUnknown = [:]
        timelines = timelines.mapValues(\.emptied)
        people = [:]
        blocked = []
    }

    /// Drops a conversation's stored messages, because the device has not received all their changes. An open chat
    /// keeps its messages until it has loaded new ones.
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

    /// Adds a pending operation, or replaces the one with the same id.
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
        let id = place.conversation
        func show(_ copy: MessageRecord) -> MessageRecord { copy.showing(operation, acceptedAs: seq, at: sentAt) }
        if let copy = remembered[place] { remembered.remember(show(copy)) }
        timelines[id]?.update(place.seq, show)
        update(id) {
            $0.update(place.seq, show)
            if seq == $0.lastSeq + 1 { $0.lastSeq = seq }
        }
        if operation.op == "edit" || operation.op == "delete" { endStream(at: place) }
        effects.writes.append(.accepted(operation, of: place, seq: seq, sentAt: sentAt))
        effects.changed.insert(id)
    }

    /// Handles a node's refusal of an operation. A refused message stays, so that the user sees that it failed. Any
    /// other operation is undone.
    mutating func refused(_ id: MessageID, _ error: RoostError) {
        guard var record = pending.first(where: { $0.operation.id == id }), record.operation.isSend else {
            return forget(id)
        }
        record.refusal = .init(code: error.code.rawValue, detail: error.detail)
        keep(record)
    }
}
