package import RoostCore
package import RoostModel

/// One kind of command: its fields and their encoding, the partition to which it goes, and how it is applied. Each kind
/// is listed by its `Feature`. A command's log entry is erased soon after it is applied, unless `remains` keeps it.
package protocol StoredCommand: WireValue, Sendable, Equatable {
    static var tag: CommandTag { get }
    /// The protocol version that introduced the command, by default the oldest. The command is proposed only once every
    /// node speaks that version.
    static var since: UInt16 { get }
    /// The protocol version that this instance needs. It is higher than `since` if the instance uses a field that was
    /// added later.
    var neededVersion: UInt16 { get }
    /// Whether applying a late duplicate could undo later commands. If so, each call carries an identity by which
    /// duplicates are recognised. Idempotent commands need none: a send has an id, a new account has its salt, and
    /// cursors and retention floors only rise.
    static var needsIdentity: Bool { get }
    /// The partition whose log records the command.
    var home: HomePartition { get }
    /// Whether the command's result depends on the configured `CommandLimits`.
    var isLimited: Bool { get }
    /// The conversation that the command looks at, and the user against whose limits the leader counts loading it.
    var loads: (conversation: ConversationID, user: UserID)? { get }
    /// All conversations that the command looks at, so that large ones can be loaded on another thread before it is
    /// applied. Omitting one makes applying slow, but never wrong.
    var conversations: [ConversationID] { get }
    /// The accounts that the command looks at, if they may be many. They are loaded in advance too.
    var accounts: [UserID] { get }
    /// The conversation to which the command may add an event, which takes a seq.
    var extendedConversation: ConversationID? { get }
    /// Everybody whom the command may make a member. Their sessions and lists would miss a membership that is not named
    /// here.
    var entrants: (conversation: ConversationID, users: [UserID])? { get }
    /// The send that the command prepares for later, such as a scheduled message. The command is refused with
    /// `idReused` if a message already has that send's id.
    var plannedSend: SendCommand? { get }
    /// The actor's rights in open groups. Only a command that stores this property can have any. It is not among the
    /// command's fields, because `Command` encodes it.
    var rights: OpenGroupRights { get set }

    /// Decides the command from the state and its own fields alone. `stamp` is the timestamp that orders its entry, and
    /// may lie in the future. To set or judge a deadline, use `state.time(at: stamp)`.
    func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    /// Returns the command's result, if the leader can tell it without writing an entry. `now` is the time by which
    /// that entry's deadlines would be judged.
    func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult?

    /// Returns what the log keeps of the command's entry when it is compacted. Replicas ask at different times, so what
    /// may be dropped once must stay droppable, and asking a reduced command again must not change it.
    func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains
    /// For a command that the log keeps, the same command without the data that must go when its entry is stripped
    /// (`StateChange.entryStripped`). Replaying it gives the same result. It is nil if there is nothing to remove.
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
    package var rights: OpenGroupRights {
        get { .membership }
        set {}
    }
    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? { nil }
    package var stripped: Self? { nil }

    package func remains(of entry: AppliedEntry, in tables: some RowLookup) throws -> Remains {
        entry.hasSeq ? .everything : .nothing
    }
}

/// The first byte of an encoded command, and the command's name in the test vectors. The byte
/// is stored on disk, so never reuse a number, and take a new one when a command's fields change.
package struct CommandTag: Sendable {
    let number: UInt8
    let name: StaticString

    init(_ number: UInt8, _ name: StaticString) {
        self.number = number
        self.name = name
    }
}

/// A command whose rules later versions of the protocol have changed. Its fields stay the same, but each revision has
/// its own tag, because an entry must give the same result whenever it is replayed.
protocol RevisedCommand: StoredCommand {
    /// The protocol version that introduced the command's first tag.
    static var firstRevision: UInt16 { get }
    /// The protocol versions that changed the command's rules, in ascending order, each with its tag.
    static var revisions: [(version: UInt16, tag: CommandTag)] { get }
    /// The protocol version whose rules decide this instance. It is `firstRevision` for an entry with the first tag.
    var revision: UInt16 { get set }
}

extension RevisedCommand {
    static var firstRevision: UInt16 { 1 }

    /// Returns the same command under the newest rules that the protocol `version` knows.
    func revised(for version: UInt16) -> Self {
        var command = self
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
