internal import NIOCore
internal import RoostCore
package import RoostModel
internal import RoostProtocol

/// The database lookups that tell which readers of a conversation cannot share a copy of a message or an unread count
/// with other readers.
package protocol RevisionStore {
    /// Returns the readers who have reacted to the message or voted in it.
    func choosers(for seq: UInt64, among readers: [ConversationReader]) throws(StoreError) -> Set<UserID>
    /// Returns the readers who are mentioned, take part in a thread, or have an agent that has written for them. Their
    /// unread counts depend on more than their read mark.
    func usersWithOwnCounts(among readers: [ConversationReader]) throws(StoreError) -> Set<UserID>
    /// Returns the first events in a range of seqs that have changed a message which a former member can read.
    func changes(withheldFrom reader: ConversationReader, after: UInt64, through: UInt64, limit: Int)
        throws(StoreError) -> [WithheldChange]
}

/// One session's request for new copies of messages and of their conversation, together with what the partition's state
/// in memory says about its user. A *reading* is the user's read mark, unread counts and last message.
struct UpdateLookup: Sendable {
    let request: UpdateRequest
    let reading: ReadingLookup
    /// The reading, if it follows from the leader's cached summary of the conversation, or was cached by an earlier
    /// lookup.
    let known: ReadingState?
    let isMember: Bool

    var reader: ConversationReader { reading.reader }

    init(_ request: UpdateRequest, of state: ConversationState, in replica: ReplicaView) {
        let snapshot = state.snapshot([], for: request.user)
        self.request = request
        isMember = state.members.isCurrent(request.user)
        reading = ReadingLookup(snapshot, of: state, for: request.user, in: replica)
        known = reading.reading(in: state) ?? reading.remembered(in: state)
    }

    /// The reading, if it is already known and the request asks for nothing else. The tables are then not needed.
    var answer: ReadingState? { request.messages.isEmpty && request.needsConversation && isMember ? known : nil }

    /// Whether to cache the reading once it is looked up. It is not cached if only a change of a message has caused the
    /// request, because more changes tend to follow.
    var isWorthRemembering: Bool { known == nil && request.needsConversation && isMember && reading.seesAllChanges }
}

/// Builds the result of an `UpdatesRead`, which has the new copies of messages and the unread counts that several
/// sessions need. Whatever is the same for several users is looked up only once.
struct UpdatesBuilder {
    /// The key under which readers share a copy of a message: its seq, and the last change that they may see. Readers
    /// who have reacted to the message or voted in it share no copy.
    private struct Viewpoint: Hashable {
        var seq: UInt64
        var changesEnd: UInt64
    }

    /// A bound on how far the revisions that a former member is shown rise above the seq at which they left.
    private static let maxStepsAfterLeaving: UInt64 = 16_384

    private let lookups: [UpdateLookup]
    private let store: any ChatStore
    private var updates = Updates()
    private var bytes: Int = 0
    private var places: [Viewpoint: UInt32?] = [:]
    private var choosers: [UInt64: Set<UserID>] = [:]
    private var participants: [UInt64: [UserID: Attention.ThreadPart]] = [:]
    /// The readings that members can share because they depend only on a read mark, by that read mark.
    private var readings: [UInt64: ReadingState] = [:]
    private var usersWithOwnCounts: Set<UserID>?

    /// Builds the result from memory. Returns nil unless every request asks only for a reading that is already known.
    static func withoutTables(_ lookups: [UpdateLookup]) -> Updates? {
        var updates = Updates()
        for lookup in lookups {
            guard let reading = lookup.answer else { return nil }
            let item = updates.item(for: lookup, knowing: reading)
            updates.items.append(item)
        }
        return updates
    }

    static func build(_ lookups: [UpdateLookup], from store: any ChatStore) throws -> Updates {
        var builder = UpdatesBuilder(lookups: lookups, store: store)
        for lookup in lookups where builder.bytes < ReadLimits.bytes / 2 {
            builder.updates.items.append(try builder.item(for: lookup))
        }
        return builder.updates
    }

    private init(lookups: [UpdateLookup], store: any ChatStore) {
        self.lookups = lookups
        self.store = store
    }

    private var readersToLookUp: [ConversationReader] { lookups.filter { $0.answer == nil }.map(\.reader) }

    private mutating func item(for lookup: UpdateLookup) throws -> Updates.Item {
        if let reading = lookup.answer {
            let item = updates.item(for: lookup, knowing: reading)
            bytes += 128 + (item.conversation?.textBytes ?? 0)
            return item
        }
        var item = Updates.Item()
        for seq in lookup.request.messages.prefix(UpdatesRead.maxMessages) {
            if let place = try copy(of: seq, for: lookup) { item.copies.append(place) }
        }
        item.hasLeft = !lookup.isMember && lookup.request.needsConversation
        let touches: [UpdateRequest.Touch] = try lookup.request.touches.filter { try concerns($0, lookup.reader) }
        guard lookup.isMember, lookup.request.needsConversation || !touches.isEmpty else { return item }
        let reading = try reading(for: lookup)
        let last: UInt64 = reading.lastMessage?.seq ?? 0
        // A change of a message that is already read matters only if that message is the last one, or was the last
        // until now.
        let hasChanged = touches.contains { $0.root > 0 || $0.seq > reading.readSeq || $0.seq >= last }
        guard hasChanged || lookup.request.needsConversation else { return item }
        item.describe(lookup, reading, lastMessage: last > 0 ? try copy(of: last, for: lookup) : nil)
        bytes += 128 + (item.conversation?.textBytes ?? 0)
        return item
    }

    private mutating func concerns(_ touch: UpdateRequest.Touch, _ reader: ConversationReader) throws -> Bool {
        guard !touch.isInMainLine, !reader.isDirect else { return true }
        let thread: [UserID: Attention.ThreadPart] =
            try participants[touch.root]
            ?? store.participants(in: touch.root, of: reader.conversation, partition: reader.partition)
        participants[touch.root] = thread
        var member = Attention.Member(reader)
        member.thread = thread[reader.user] ?? member.thread
        return member.isConcerned(byMessageInMainLine: touch.isInMainLine)
    }

    // MARK: Messages

    /// Adds the user's copy of a message to the result, unless a shared copy is there already. Returns the copy's
    /// index, or nil if the user cannot read the message.
    private mutating func copy(of seq: UInt64, for lookup: UpdateLookup) throws -> UInt32? {
        let reader = lookup.reader
        guard !reader.hidden.contains(seq) else {
            let revision: UInt64 =
                lookup.isMember ? lookup.reading.conversation.lastSeq : reader.changesEnd + Self.maxStepsAfterLeaving
            return add(.hidden(reader.conversation, seq: seq, revision: revision), bytes: 32)
        }
        // A copy can be shared if the message lies in the user's latest range of history. They can then read all
        // replies to it.
        let isOrdinary: Bool =
            try lookups.count > 1 && lookup.isMember && reader.hidden.last ?? 0 < seq
            && reader.history.last?.contains(seq) == true && !hasChosen(reader.user, for: seq)
        let viewpoint = Viewpoint(seq: seq, changesEnd: reader.changesEnd)
        if isOrdinary, let place = places[viewpoint] { return place }
        let message: Message? = try store.message(seq, for: reader)
        // Some events after a former member has left change nothing for them, such as the end of a streamed answer.
        guard lookup.isMember || message?.revision ?? 0 > reader.changesEnd else { return nil }
        let place: UInt32? = message.map { add(.shown($0), bytes: 256 + $0.payloadBytes) }
        if isOrdinary { places[viewpoint] = place }
        return place
    }

    private mutating func hasChosen(_ user: UserID, for seq: UInt64) throws -> Bool {
        let users: Set<UserID> = try choosers[seq] ?? store.choosers(for: seq, among: readersToLookUp)
        choosers[seq] = users
        return users.contains(user)
    }

    private mutating func add(_ copy: MessageUpdate, bytes size: Int) -> UInt32 {
        bytes += size
        updates.copies.append(copy)
        return UInt32(updates.copies.count - 1)
    }

    // MARK: Counts

    private mutating func reading(for lookup: UpdateLookup) throws -> ReadingState {
        if let known = lookup.known { return known }
        let reader = lookup.reader
        let isOrdinary =
            try lookups.count > 1 && !reader.isDirect && reader.hidden.isEmpty && !hasOwnCounts(reader.user)
        // A reading can be shared only among users who can read its last message.
        func fits(_ reading: ReadingState) -> Bool {
            isOrdinary && reader.history.last?.contains(reading.lastMessage?.seq ?? 0) == true
        }
        if var shared = readings[reader.read], fits(shared) {
            shared.details?.revision = lookup.reading.details?.revision ?? 0
            shared.details?.scheduled = lookup.reading.details?.scheduled ?? ScheduledCounts()
            return shared
        }
        let reading = try lookup.reading.reading(from: store, blocked: []).reading
        if fits(reading) { readings[reader.read] = reading }
        return reading
    }

    private mutating func hasOwnCounts(_ user: UserID) throws -> Bool {
        let users: Set<UserID> = try usersWithOwnCounts ?? store.usersWithOwnCounts(among: readersToLookUp)
        usersWithOwnCounts = users
        return users.contains(user)
    }
}

extension Updates {
    /// Returns the item for a reading that is known from the conversation's summary. Searching `copies` is cheap here,
    /// because a summary holds only a few small messages for all members.
    fileprivate mutating func item(for lookup: UpdateLookup, knowing reading: ReadingState) -> Item {
        var place: Int?
        if let last = reading.lastMessage {
            place = copies.lastIndex(of: .shown(last)) ?? copies.count
            if place == copies.count { copies.append(.shown(last)) }
        }
        var item = Item()
        item.describe(lookup, reading, lastMessage: place.map(UInt32.init))
        return item
    }
}

extension Updates.Item {
    fileprivate mutating func describe(_ lookup: UpdateLookup, _ reading: ReadingState, lastMessage place: UInt32?) {
        conversation = lookup.reading.conversation
        lastMessage = place
        conversation?.reading = reading
        conversation?.reading?.lastMessage = nil
    }
}

extension ConversationSnapshot {
    fileprivate var textBytes: Int {
        [name, avatar, description].reduce(8 * settings.hidden.count) { $0 + ($1?.utf8.count ?? 0) }
    }
}
