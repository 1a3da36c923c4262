public import NIOCore
public import RoostModel

/// A query to a partition, with its answer type. Unless noted, the leader answers after proving its leadership
/// (ReadIndex).
public protocol PartitionRead: Sendable, Equatable {
    associatedtype Answer: Sendable
    var request: ReadRequest { get }
    static func encode(_ answer: Answer) -> ByteBuffer
    static func decode(_ answer: ByteBuffer) throws(PeerCodecError) -> Answer
}

/// An answer on the wire: its bytes, or a refusal.
public typealias ReadAnswer = Result<ByteBuffer, Rejection>

extension PartitionRead {
    public func answer(_ answer: Answer) -> ReadAnswer { .success(Self.encode(answer)) }
}

/// One kind of read: its fields, its encoding and its traits.
protocol DeclaredRead: PartitionRead, WireValue where Answer: WireValue {
    static var tag: ReadTag { get }
    /// The protocol version that introduced it. It is sent only once every node speaks that version.
    static var since: UInt16 { get }
    /// The partition to ask.
    var home: HomePartition { get }
}

extension DeclaredRead {
    static var since: UInt16 { 1 }

    public static func encode(_ answer: Answer) -> ByteBuffer {
        var buffer = ByteBuffer()
        answer.encode(into: &buffer)
        return buffer
    }

    public static func decode(_ answer: ByteBuffer) throws(PeerCodecError) -> Answer {
        var answer = answer
        return try answer.readWhole()
    }
}

public enum ReadRequest: Sendable, Equatable {
    case account(AccountRead)
    case accounts(AccountsRead)
    case welcomes(WelcomesRead)
    case people(PeopleRead)
    case findPeople(FindPeopleRead)
    case reports(ReportsRead)
    case devices(DevicesRead)
    case knownDevices(KnownDevicesRead)
    case pushSetup(PushSetupRead)
    case pushRecipients(PushRecipientsRead)
    case activeDevices(ActiveDevicesRead)
    case badges(BadgesRead)
    case lastSeen(LastSeenRead)
    case contacts(ContactsRead)
    case session(SessionRead)
    case conversation(ConversationRead)
    case conversations(ConversationsRead)
    case conversationList(ConversationListRead)
    case conversationCount(ConversationCountRead)
    case members(MembersRead)
    case cursors(CursorsRead)
    case history(HistoryRead)
    case backlog(BacklogRead)
    case leftovers(LeftoversRead)
    case search(SearchRead)
    case file(FileRead)
    case files(FilesRead)
    case fileUses(FileUsesRead)
    case fileCopy(FileCopyRead)
    case fileBlock(FileBlockRead)
    case log(LogRead)
    case readableConversations(ReadableConversationsRead)
    case archivedConversation(ArchivedConversationRead)
    case archivedMessages(ArchivedMessagesRead)
    case message(MessageRead)
    case reactions(ReactionsRead)
    case unacknowledged(UnacknowledgedRead)
    case backlogSizes(BacklogSizesRead)
    case outlines(OutlinesRead)
    case events(EventsRead)
    case feeds(FeedsRead)
    case sendPreview(SendPreviewRead)
    case signingKeys(SigningKeysRead)
    case apiKeys(APIKeysRead)
    case keysHeld(KeysHeldRead)
    case nodeStatus(NodeStatusRead)
    case ring(RingRead)
    case voters(VotersRead)
    case replica(ReplicaRead)
    case sync(SyncRequest)
}

/// The first byte of an encoded read. Never reuse a number.
enum ReadTag: UInt8 {
    case account = 1
    case accounts = 2
    case devices = 3
    case session = 4
    case conversation = 5
    case conversations = 6
    case history = 7
    case sync = 8
    case signingKeys = 9
    case cursors = 10
    case message = 11
    case unacknowledged = 12
    case backlog = 13
    case knownDevices = 14
    case lastSeen = 15
    case contacts = 16
    case replica = 20
    case ring = 21
    case voters = 22
    case keysHeld = 24
    case welcomes = 25
    case conversationList = 26
    case conversationCount = 27
    case members = 28
    case people = 29
    case findPeople = 30
    case reports = 31
    case reactions = 32
    case nodeStatus = 33
    case backlogSizes = 34
    case outlines = 35
    case search = 40
    case leftovers = 80
    case apiKeys = 88
    case events = 96
    case feeds = 97
    case sendPreview = 98
    case pushSetup = 104
    case pushRecipients = 105
    case activeDevices = 106
    case badges = 107
    case file = 112
    case files = 113
    case fileUses = 114
    case fileCopy = 115
    case fileBlock = 116
    case log = 128
    case readableConversations = 129
    case archivedConversation = 130
    case archivedMessages = 131
}

extension ReadTag {
    var kind: any DeclaredRead.Type {
        switch self {
        case .account: AccountRead.self
        case .accounts: AccountsRead.self
        case .welcomes: WelcomesRead.self
        case .people: PeopleRead.self
        case .findPeople: FindPeopleRead.self
        case .reports: ReportsRead.self
        case .devices: DevicesRead.self
        case .knownDevices: KnownDevicesRead.self
        case .pushSetup: PushSetupRead.self
        case .pushRecipients: PushRecipientsRead.self
        case .activeDevices: ActiveDevicesRead.self
        case .badges: BadgesRead.self
        case .lastSeen: LastSeenRead.self
        case .contacts: ContactsRead.self
        case .session: SessionRead.self
        case .conversation: ConversationRead.self
        case .conversations: ConversationsRead.self
        case .conversationList: ConversationListRead.self
        case .conversationCount: ConversationCountRead.self
        case .members: MembersRead.self
        case .cursors: CursorsRead.self
        case .history: HistoryRead.self
        case .backlog: BacklogRead.self
        case .leftovers: LeftoversRead.self
        case .search: SearchRead.self
        case .file: FileRead.self
        case .files: FilesRead.self
        case .fileUses: FileUsesRead.self
        case .fileCopy: FileCopyRead.self
        case .fileBlock: FileBlockRead.self
        case .log: LogRead.self
        case .readableConversations: ReadableConversationsRead.self
        case .archivedConversation: ArchivedConversationRead.self
        case .archivedMessages: ArchivedMessagesRead.self
        case .message: MessageRead.self
        case .reactions: ReactionsRead.self
        case .unacknowledged: UnacknowledgedRead.self
        case .backlogSizes: BacklogSizesRead.self
        case .outlines: OutlinesRead.self
        case .events: EventsRead.self
        case .feeds: FeedsRead.self
        case .sendPreview: SendPreviewRead.self
        case .signingKeys: SigningKeysRead.self
        case .apiKeys: APIKeysRead.self
        case .keysHeld: KeysHeldRead.self
        case .nodeStatus: NodeStatusRead.self
        case .ring: RingRead.self
        case .voters: VotersRead.self
        case .replica: ReplicaRead.self
        case .sync: SyncRequest.self
        }
    }
}

extension ReadRequest {
    private var read: any DeclaredRead {
        switch self {
        case .account(let read): read
        case .accounts(let read): read
        case .welcomes(let read): read
        case .people(let read): read
        case .findPeople(let read): read
        case .reports(let read): read
        case .devices(let read): read
        case .knownDevices(let read): read
        case .pushSetup(let read): read
        case .pushRecipients(let read): read
        case .activeDevices(let read): read
        case .badges(let read): read
        case .lastSeen(let read): read
        case .contacts(let read): read
        case .session(let read): read
        case .conversation(let read): read
        case .conversations(let read): read
        case .conversationList(let read): read
        case .conversationCount(let read): read
        case .members(let read): read
        case .cursors(let read): read
        case .history(let read): read
        case .backlog(let read): read
        case .leftovers(let read): read
        case .search(let read): read
        case .file(let read): read
        case .files(let read): read
        case .fileUses(let read): read
        case .fileCopy(let read): read
        case .fileBlock(let read): read
        case .log(let read): read
        case .readableConversations(let read): read
        case .archivedConversation(let read): read
        case .archivedMessages(let read): read
        case .message(let read): read
        case .reactions(let read): read
        case .unacknowledged(let read): read
        case .backlogSizes(let read): read
        case .outlines(let read): read
        case .events(let read): read
        case .feeds(let read): read
        case .sendPreview(let read): read
        case .signingKeys(let read): read
        case .apiKeys(let read): read
        case .keysHeld(let read): read
        case .nodeStatus(let read): read
        case .ring(let read): read
        case .voters(let read): read
        case .replica(let read): read
        case .sync(let read): read
        }
    }

    public var since: UInt16 { type(of: read).since }
    /// Nil if it does not follow from the read.
    public func partition(count: Int) -> PartitionID? { read.home.among(count) }
}

extension ReadRequest: WireValue, BinaryCodable {
    public func encode(into buffer: inout ByteBuffer) {
        let read = read
        buffer.writeByte(type(of: read).tag.rawValue)
        read.encode(into: &buffer)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readTag("read", as: ReadTag.self).kind.init(reading: &buffer).request
    }
}

extension ReadAnswer: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .success(let answer): buffer.write(true, answer)
        case .failure(let rejection): buffer.write(false, rejection)
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readFlag("answered") ? .success(try buffer.readBlob()) : .failure(try buffer.read())
    }
}
