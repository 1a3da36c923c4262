package import RoostCore
package import RoostModel

/// One kind of command: its fields and their encoding, where it goes, and how it is applied. Its feature lists it.
/// Its entry is erased soon after it is applied, unless it says what `remains`.
package protocol StoredCommand: WireValue, Sendable, Equatable {
    static var tag: CommandTag { get }
    /// The protocol version that introduced it, if that is not the oldest. It is proposed only once every node speaks that version.
    static var since: UInt16 { get }
    /// Higher than `since` if it has a field that came later.
    var neededVersion: UInt16 { get }
    /// Whether applying a late duplicate could undo later commands. Idempotent commands need no identity: a send has an
    /// id, an account has its salt, and cursors and floors only rise.
    static var needsIdentity: Bool { get }
    /// The partition whose log records it.
    var home: HomePartition { get }
    /// Whether its outcome depends on `CommandLimits`.
    var isLimited: Bool { get }
    /// The conversation that it looks at, and the user at whose expense the leader loads it.
    var loads: (conversation: ConversationID, user: UserID)? { get }
    /// All that it looks at, so that applying it can wait for heavy ones. An omission is slow, never wrong.
    var conversations: [ConversationID] { get }
    /// Likewise, if they may be many.
    var accounts: [UserID] { get }
    /// The conversation in which it may take a seq.
    var extendedConversation: ConversationID? { get }
    /// Everybody whom it may make a member. Their sessions and lists would miss a membership that is not named here.
    var entrants: (conversation: ConversationID, users: [UserID])? { get }
    /// The send that it prepares. The command is refused with `idReused` if a message already has that send's id.
    var plannedSend: SendCommand? { get }

    /// Decides it from the state and its fields alone. `stamp` orders its entry, and may lie in the future. To set or
    /// judge a deadline, use `state.time(at: stamp)`.
    func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    /// The answer, if the leader can tell it without an entry. `now` is the time by which the entry would go.
    func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult?

    /// What stays of its entry at or below the log's base. Replicas ask at different times, so what is dead
    /// once must stay dead, and a remnant must remain as it is.
    func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains
    /// For a command that remains: the same without what must go when `StateChange.entryStripped` says so. It replays
    /// with the same result. Nil if there is nothing to remove.
    var stripped: Self? { get }
}

extension StoredCommand {
    package static var since: UInt16 { PeerFrameCodec.oldest }
    package var neededVersion: UInt16 { Self.since }
    package static var needsIdentity: Bool { false }
    package var isLimited: Bool { false }
    package var loads: (conversation: ConversationID, user: UserID)? { nil }
    package var conversations: [ConversationID] { loads.map { [$0.conversation] } ?? [] }
    package var accounts: [UserID] { [] }
    package var extendedConversation: ConversationID? { nil }
    package var entrants: (conversation: ConversationID, users: [UserID])? { nil }
    package var plannedSend: SendCommand? { nil }
    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? { nil }
    package var stripped: Self? { nil }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        entry.hasSeq ? .everything : .nothing
    }
}

/// The first byte of an encoded command, and its name in the protocol's documents and vectors. It is stored on disk:
/// never reuse a number, and take a new one when a command's fields change.
package struct CommandTag: Sendable {
    let number: UInt8
    let name: StaticString

    init(_ number: UInt8, _ name: StaticString) {
        self.number = number
        self.name = name
    }
}

/// A command that later versions of the protocol decide by other rules. Its fields are the same, but each revision has
/// its own tag, because an entry must give the same result whenever it is replayed.
protocol RevisedCommand: StoredCommand {
    /// The version that introduced its first tag.
    static var firstRevision: UInt16 { get }
    /// The versions that changed its rules, in ascending order, each with its tag.
    static var revisions: [(version: UInt16, tag: CommandTag)] { get }
    /// The version whose rules decide it. It is `firstRevision` for an entry with the first tag.
    var revision: UInt16 { get set }
}

extension RevisedCommand {
    static var firstRevision: UInt16 { 1 }

    /// The same command by the newest rules that `version` knows.
    func revised(for version: UInt16) -> Self {
        var command: Self = self
        command.revision = Self.revisions.last { $0.version <= version }?.version ?? Self.firstRevision
        return command
    }
}

/// Which partition something belongs to.
package enum HomePartition {
    /// The partition that this id hashes to.
    case of(UUID128)
    /// Partition 0, which holds cluster-wide state.
    case first
    case at(PartitionID)
    /// The caller names the partition.
    case given

    static func of<Kind>(_ id: Identifier<Kind>) -> Self { .of(id.uuid) }

    func among(_ count: Int) -> PartitionID? {
        switch self {
        case .of(let uuid): PartitionID(of: uuid, count: count)
        case .first: 0
        case .at(let partition): partition.value < count ? partition : nil
        case .given: nil
        }
    }
}
