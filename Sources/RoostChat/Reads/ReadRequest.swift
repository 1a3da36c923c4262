package import NIOCore
package import RoostCore
internal import RoostModel

/// A query to a partition, with its answer type. Unless noted, the leader answers after proving its leadership
/// (ReadIndex).
package protocol PartitionRead: Sendable, Equatable {
    associatedtype Answer: Sendable
    var request: ReadRequest { get }
    static func encode(_ answer: Answer) -> ByteBuffer
    static func decode(_ answer: ByteBuffer) throws(PeerCodecError) -> Answer
}

/// An answer on the wire: its bytes, or a refusal.
package typealias ReadAnswer = Result<ByteBuffer, Rejection>

extension PartitionRead {
    package func answer(_ answer: Answer) -> ReadAnswer { .success(Self.encode(answer)) }

    /// An answer that cannot be decoded counts as no answer.
    package func result(_ answer: ReadAnswer) -> Result<Answer, Rejection> {
        answer.flatMap { bytes in
            Result { () throws(PeerCodecError) in try Self.decode(bytes) }.mapError { _ in .unavailable }
        }
    }
}

/// One kind of read: its fields, its encoding and its traits.
protocol DeclaredRead: PartitionRead, WireValue where Answer: WireValue {
    /// The first byte of an encoded read. Never reuse a number.
    static var tag: UInt8 { get }
    /// The protocol version that introduced it. It is sent only once every node speaks that version.
    static var since: UInt16 { get }
    /// The partition to ask.
    var home: HomePartition { get }
}

extension DeclaredRead {
    static var since: UInt16 { 1 }

    package static func encode(_ answer: Answer) -> ByteBuffer {
        var buffer = ByteBuffer()
        answer.encode(into: &buffer)
        return buffer
    }

    package static func decode(_ answer: ByteBuffer) throws(PeerCodecError) -> Answer {
        var answer = answer
        return try answer.readWhole()
    }
}

package enum ReadRequest: Sendable, Equatable {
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
    case formerMember(FormerMemberRead)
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

/// Finds a type of read by its tag.
struct ReadTag: RawRepresentable, CustomStringConvertible {
    private static let kinds: [any DeclaredRead.Type] = Features.all.flatMap { $0.reads }

    let kind: any DeclaredRead.Type
    var rawValue: UInt8 { kind.tag }
    var description: String { "\(kind)" }

    init?(rawValue: UInt8) {
        guard let kind = Self.kinds.first(where: { $0.tag == rawValue }) else { return nil }
        self.kind = kind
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
        case .formerMember(let read): read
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

    package var since: UInt16 { type(of: read).since }
    /// Nil if it does not follow from the read.
    package func partition(count: Int) -> PartitionID? { read.home.among(count) }
}

extension ReadRequest: WireValue, BinaryCodable {
    package func encode(into buffer: inout ByteBuffer) {
        let read = read
        let kind = type(of: read)
        assert(ReadTag(rawValue: kind.tag)?.kind == kind, "\(kind) is not in ReadTag.kinds, or its tag is taken")
        buffer.writeByte(kind.tag)
        read.encode(into: &buffer)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try buffer.readTag("read", as: ReadTag.self).kind.init(reading: &buffer).request
    }
}
