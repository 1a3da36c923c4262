package import NIOCore
package import RoostCore
internal import RoostModel

/// A position in a partition's log, up to which a client's list of conversations is known to be up to date.
package struct ListMark: Sendable, Equatable {
    /// The mark of a client that knows nothing of the partition.
    package static let none: ListMark = ListMark(index: 0, term: 0)

    package var index: UInt64
    /// A hash of the entry's Raft term. It distinguishes this log from a log that was continued from an old copy.
    var termHash: UInt32

    package init(index: UInt64, term: UInt64) {
        self.index = index
        termHash = UInt32(truncatingIfNeeded: StableHash.mix(term) >> 43)
    }
}

extension ListMark: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeVarint(index)
        buffer.writeVarint(termHash)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        index = try buffer.readVarint()
        termHash = try buffer.readVarint(as: UInt32.self, "term")
    }
}

/// Remembers which log entry last changed each conversation as it appears in a user's list of conversations. That lets
/// a client fetch only the conversations that have changed.
///
/// Every replica keeps a journal in memory, and forgets the oldest changes first. Forgotten changes are looked up in
/// the tables, for which the journal produces `JournalRow`s. Applying an entry never depends on the journal. See
/// docs/internals/decisions/0046-lists-tell-changes.md.
final class ChangeJournal {
    /// The log indexes of the last changes of a conversation, or of one user's view of it.
    private struct Stamps {
        /// The last change that all members can see.
        var shared: UInt64 = 0
        /// The last change of any kind.
        var any: UInt64 = 0
        /// The last change for which sessions were sent the whole conversation.
        var described: UInt64 = 0
        /// The last change that moved a member's marks, which say how far they have received and read.
        var marks: UInt64 = 0
    }

    /// The most terms that are remembered. A client whose `state` is from an older term gets the whole list.
    private static let maxTerms: Int = 64

    /// The most keys in one generation. When `young` is full, it replaces `old`.
    private let capacity: Int
    /// The newer of two generations of changes. Each key is a hash of a conversation, or of a conversation and a user.
    /// A collision only makes a conversation look changed.
    private var young: [UInt64: Stamps] = [:]
    private var old: [UInt64: Stamps] = [:]
    /// The highest log index that `old` can contain.
    private var oldEnd: UInt64
    /// The log index above which every change is remembered.
    private(set) var floor: UInt64
    private var terms: [(firstIndex: UInt64, term: UInt64)] = []
    /// The index of the entry that is being applied, or was applied last.
    private var index: UInt64
    /// The index of the last change.
    private(set) var latest: UInt64
    /// The timestamp of the last entry that gave a member of any conversation a new name. A new member counts too,
    /// because this partition was not told of their earlier changes of name.
    var renamedAt: Int64
    private var isStored = false
    /// The changes since the last `takeRows`. Messages and other events are left out, because their own rows record
    /// their log index.
    private var unstored: [JournalRow] = []

    init(after index: UInt64, at stamp: Int64 = 0, capacity: Int) {
        renamedAt = stamp
        self.capacity = capacity
        self.index = index
        oldEnd = index
        floor = index
        latest = index
    }

    // MARK: Storing

    /// Starts collecting rows for the tables. Call this before the first entry is applied.
    func beginStoring(terms runs: [RaftTermRun]) {
        isStored = true
        unstored = [JournalRow(key: .start, index: index)]
        for run in runs where run.firstIndex <= index && run.term != terms.last?.term {
            terms.append((run.firstIndex, run.term))
        }
        terms = Array(terms.suffix(Self.maxTerms))
    }

    /// Returns the rows that were collected since the last call. It leaves out rows that a later change has made
    /// obsolete, as the next message soon does in a busy conversation.
    func takeRows() -> [JournalRow] {
        defer { unstored = [] }
        return unstored.filter { row in
            let key = row.key
            let last = key.viewer == 0 ? stamps(key.subject, after: 0).shared : stamps(key.viewer, after: 0).any
            return last <= row.index
        }
    }

    private func store(_ key: JournalRow.Key) {
        guard isStored else { return }
        let row = JournalRow(key: key, index: index)
        if unstored.last != row { unstored.append(row) }
    }

    // MARK: Recording

    func begin(_ index: UInt64, term: UInt64) {
        self.index = index
        guard term != terms.last?.term else { return }
        terms.append((index, term))
        guard terms.count > Self.maxTerms else { return }
        terms.removeFirst()
        floor = max(floor, terms[0].firstIndex)
    }

    /// Records the changes that follow from the rows which the current entry writes. A list shows only some changes of
    /// cursors, settings and restraints (bans, silences and slow mode), so the code that changes those calls `note`
    /// itself.
    func note(_ changes: borrowing [StateChange], from first: Int, at stamp: Int64) {
        for place in first..<changes.count {
            switch changes[place] {
            case .message(let row): update(Self.key(row.conversation)) { $0.shared = index }
            case .conversation(let row):
                note(row.id)
                renamedAt = stamp
            case .unsigned(let command): note(command.conversation)
            case .member(let conversation, let row): note(conversation, for: row.user)
            // These changes always come together with one of the cases above.
            case .changed, .stripped, .idsForgotten, .journal: break
            case .row, .account, .cursor, .cursorsDropped, .quota, .entryStripped, .sendOrder, .sendOrderExpired: break
            }
        }
    }

    /// Records a change that all members can see.
    func note(_ conversation: ConversationID) {
        update(Self.key(conversation)) { $0.shared = index }
        store(JournalRow.Key(conversation))
    }

    /// Records that a member's delivery or read mark has moved, which all members can see.
    func noteMarks(in conversation: ConversationID) {
        noteMarks(withEventIn: conversation)
        store(JournalRow.Key(conversation))
    }

    /// Records moved marks in a conversation to which the same entry adds an event. The event's row makes a stored row
    /// of the journal unnecessary.
    func noteMarks(withEventIn conversation: ConversationID) {
        update(Self.key(conversation)) {
            $0.shared = index
            $0.marks = index
        }
    }

    /// Records that the sessions of the users need the whole conversation. If there are several users, the change is
    /// recorded for all members.
    func noteDescription(of conversation: ConversationID, for users: [UserID]) {
        let key = users.count == 1 ? Self.key(conversation, users[0]) : Self.key(conversation)
        update(key) { $0.described = index }
        if users.count == 1 { store(JournalRow.Key(conversation, for: users[0])) }
    }

    /// Records a change of a member's profile. It is kept apart, because lean lists (which leave out the members of
    /// named groups) do not count it as a change of the conversation.
    func noteProfile(in conversation: ConversationID) { note(conversation, for: .everybody) }

    /// Records a change that only this user can see.
    func note(_ conversation: ConversationID, for user: UserID) {
        update(Self.key(conversation)) { _ in }
        update(Self.key(conversation, user)) { _ in }
        store(JournalRow.Key(conversation, for: user))
    }

    private func update(_ key: UInt64, _ change: (inout Stamps) -> Void) {
        func record(in stamps: inout Stamps) {
            stamps.any = index
            change(&stamps)
        }
        record(in: &young[key, default: old[key] ?? Stamps()])
        latest = index
        guard young.count >= capacity else { return }
        old = young
        young = [:]
        floor = max(floor, oldEnd)
        oldEnd = index
    }

    // MARK: Queries

    /// The position of the entry that was applied last.
    var mark: ListMark { ListMark(index: index, term: terms.last?.term ?? 0) }

    /// Returns whether the mark is known to be a position in this log, however old it is.
    func contains(_ mark: ListMark) -> Bool {
        guard mark.index <= index, let run = terms.last(where: { $0.firstIndex <= mark.index }) else { return false }
        return ListMark(index: mark.index, term: run.term) == mark
    }

    /// Returns the kinds of remembered changes after the index that the user can see.
    func changes(in conversation: ConversationID, for user: UserID, after index: UInt64) -> ListChangeKinds {
        guard hasAnyChange(in: conversation, after: index) else { return [] }
        var kinds: ListChangeKinds = hasSharedChange(in: conversation, after: index) ? .shared : []
        if hasOwnChange(of: user, in: conversation, after: index) { kinds.insert(.own) }
        if hasProfileChange(in: conversation, after: index) { kinds.insert(.profile) }
        return kinds
    }

    /// Returns whether the mark is a position in this log, and every change after it is remembered.
    func covers(_ mark: ListMark) -> Bool {
        guard floor <= mark.index, mark.index <= index else { return false }
        // The term of the entry at which a replica has started is not known.
        return terms.last { $0.firstIndex <= mark.index }.map { ListMark(index: mark.index, term: $0.term) == mark }
            ?? true
    }

    /// Returns whether anything has changed for any member after the index.
    func hasAnyChange(in conversation: ConversationID, after index: UInt64) -> Bool {
        stamps(Self.key(conversation), after: index).any > index
    }

    func hasSharedChange(in conversation: ConversationID, after index: UInt64) -> Bool {
        stamps(Self.key(conversation), after: index).shared > index
    }

    func hasProfileChange(in conversation: ConversationID, after index: UInt64) -> Bool {
        hasOwnChange(of: .everybody, in: conversation, after: index)
    }

    /// Returns whether the user's sessions were sent the whole conversation after the index. It also returns true if
    /// the journal no longer reaches back that far.
    func hasNewDescription(of conversation: ConversationID, for user: UserID, after index: UInt64) -> Bool {
        index < floor
            || [Self.key(conversation), Self.key(conversation, user)].contains {
                stamps($0, after: index).described > index
            }
    }

    /// Returns whether a member's delivery or read mark has moved after the index. It also returns true if the journal
    /// no longer reaches back that far.
    func hasNewMarks(in conversation: ConversationID, after index: UInt64) -> Bool {
        index < floor || stamps(Self.key(conversation), after: index).marks > index
    }

    func hasOwnChange(of user: UserID, in conversation: ConversationID, after index: UInt64) -> Bool {
        stamps(Self.key(conversation, user), after: index).any > index
    }

    /// Returns the conversation's revision for the user, which is an index at or after the last change that they can
    /// see. A revision never falls, not even under the next leader, whose term begins above all revisions that earlier
    /// leaders have returned.
    func revision(of conversation: ConversationID, for user: UserID, isMember: Bool) -> UInt64 {
        max(lastChange(of: conversation, for: user, isMember: isMember), terms.last?.firstIndex ?? 0)
    }

    /// Returns the index of the last change that the user can see, or a later index if that change is forgotten.
    func lastChange(of conversation: ConversationID, for user: UserID, isMember: Bool) -> UInt64 {
        let shared: UInt64 = isMember ? stamps(Self.key(conversation), after: 0).shared : 0
        let profile: UInt64 = isMember ? stamps(Self.key(conversation, .everybody), after: 0).any : 0
        return max(floor, shared, profile, stamps(Self.key(conversation, user), after: 0).any)
    }

    private func stamps(_ key: UInt64, after index: UInt64) -> Stamps {
        young[key] ?? (index < oldEnd ? old[key] : nil) ?? Stamps()
    }

    static func key(_ conversation: ConversationID) -> UInt64 { StableHash.of(conversation.uuid) }

    static func key(_ conversation: ConversationID, _ user: UserID) -> UInt64 {
        StableHash.mix(key(conversation) &+ StableHash.mix(StableHash.of(user.uuid)))
    }
}
