internal import Foundation
internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// An export that has been checked and sorted by conversation. The messages stay in the file until they are needed.
struct ImportFile: Sendable {
    struct Place: Sendable {
        var seq: UInt64
        var id: MessageID
        var sender: UserID
        var sentAt: Int64
        var editedAt: Int64?
        var hasMarkings: Bool
        var bytes: Range<Int>
    }

    struct Conversation: Sendable {
        var head: ArchivedConversation
        var members: [ArchivedMember] = []
        /// Sorted by seq.
        var messages: [Place] = []
    }

    private struct Header: Decodable { var record: String }

    /// What fits into one call, in Base64 and after a nearly full batch.
    private static let maxCommandBytes = 128 << 10
    /// A message that expired during the import would be deleted, and no older one can follow a deletion.
    private static let shortestLife: Int64 = 600_000_000

    private let data: Data
    private let decoder = JSONDecoder()
    private(set) var accounts: [AccountRecord] = []
    private(set) var conversations: [ConversationID: Conversation] = [:]
    /// Members and senders.
    private(set) var users: Set<UserID> = []
    /// Attachments and their sizes.
    private(set) var files: [FileID: UInt64] = [:]

    init(_ data: Data) throws(NodeRunError) {
        self.data = data
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        var (start, number) = (0, 1)
        while start < data.count {
            let end = data[start...].firstIndex(of: 0x0a) ?? data.count
            do {
                if data[start..<end].contains(where: { $0 > 0x20 }) { try take(start..<end) }
            } catch {
                throw NodeRunError(.damaged, "line \(number): \(Self.describe(error)); nothing was imported")
            }
            (start, number) = (end + 1, number + 1)
        }
        for (id, conversation) in conversations { conversations[id] = try Self.completed(conversation) }
    }

    func message(at bytes: Range<Int>) throws -> ArchivedMessage {
        try decoder.decode(MessageLine.self, from: data[bytes]).message(ByteBuffer(bytes: data[bytes]))
    }

    private mutating func take(_ bytes: Range<Int>) throws {
        let text = data[bytes]
        if let field = try JSONBody(ByteBuffer(bytes: text)).duplicate {
            throw Problem.invalid("duplicate field \(field)")
        }
        switch try decoder.decode(Header.self, from: text).record {
        case UserLine.record:
            let account = try decoder.decode(UserLine.self, from: text).account()
            try Self.check(.createAccount(account))
            accounts.append(account)
        case ConversationLine.record:
            let head = try decoder.decode(ConversationLine.self, from: text).conversation()
            try Self.check(.importConversation(head))
            guard conversations[head.id] == nil else { throw Problem.invalid("duplicate conversation") }
            conversations[head.id] = Conversation(head: head)
        case MemberLine.record:
            let line = try decoder.decode(MemberLine.self, from: text)
            let (id, member) = (try known(ConversationID(line.conversationId)), try line.member())
            users.insert(member.user)
            conversations[id]?.members.append(member)
        case MessageLine.record: try take(message(at: bytes), at: bytes)
        default: throw Problem.invalid("record must be user, conversation, member or message")
        }
    }

    private mutating func take(_ item: ArchivedMessage, at bytes: Range<Int>) throws {
        let (message, id) = (item.message, try known(item.message.conversation))
        guard message.state?.isDeleted != true, message.expiresAt ?? .max > Date().microseconds + Self.shortestLife
        else { return }
        try Self.check(.send(SendCommand(importing: message)))
        users.insert(message.sender)
        for attachment in message.attachments { files[attachment.file] = attachment.size }
        conversations[id]?.messages.append(
            Place(
                seq: message.seq, id: message.id, sender: message.sender, sentAt: message.sentAt,
                editedAt: message.state?.editedAt,
                hasMarkings: message.state?.isPinned == true || !item.reactions.isEmpty, bytes: bytes))
    }

    private func known(_ id: ConversationID?) throws -> ConversationID {
        guard let id, conversations[id] != nil else { throw Problem.invalid("no earlier line has this conversation") }
        return id
    }

    private static func check(_ command: Command) throws {
        let bytes = command.encoded
        guard bytes.readableBytes <= maxCommandBytes, (try? Command.decoded(bytes)) != nil else {
            throw Problem.invalid("a field is too long")
        }
    }

    /// Fills in what follows from the members.
    private static func completed(_ given: Conversation) throws(NodeRunError) -> Conversation {
        func flaw(_ text: String) -> NodeRunError {
            NodeRunError(.damaged, "conversation \(given.head.id) \(text); nothing was imported")
        }
        var (conversation, members) = (given, given.members)
        conversation.messages.sort { $0.seq < $1.seq }
        guard Set(given.messages.map(\.seq)).count == given.messages.count else { throw flaw("has a seq twice") }
        // The cluster would take the second message for a retry of the first.
        guard Set(given.messages.map { [$0.sender.uuid, $0.id.uuid] }).count == given.messages.count else {
            throw flaw("has a message id twice")
        }
        guard Set(members.map(\.user)).count == members.count else { throw flaw("has a member twice") }
        if let owner = members.firstIndex(where: { $0.role == .owner && $0.isCurrent })
            ?? members.firstIndex(where: \.isCurrent)
        {
            members[owner].role = .owner
            members.swapAt(0, owner)
        }
        guard let first = members.first?.user, let last = members.last?.user else { throw flaw("has no members") }
        if given.head.isDirect {
            let count = given.head.type == .direct ? 2 : 1
            guard members.count == count, members.allSatisfy(\.isCurrent) else {
                throw flaw("needs \(count) members")
            }
            conversation.head.id = ConversationID(direct: first, last)
        }
        (conversation.head.creator, conversation.members) = (first, members)
        return conversation
    }

    private static func describe(_ error: any Error) -> String {
        func field(_ key: (any CodingKey)?) -> String {
            (key?.stringValue ?? "a field").map { $0.isUppercase ? "_" + $0.lowercased() : String($0) }.joined()
        }
        return switch error {
        case let flaw as FrameError: "not a JSON object (\(flaw.detail))"
        case let problem as Problem: problem.detail
        case DecodingError.keyNotFound(let key, _): "\(field(key)) is missing"
        case DecodingError.typeMismatch(_, let place), DecodingError.valueNotFound(_, let place),
            DecodingError.dataCorrupted(let place):
            "\(field(place.codingPath.first)) is not valid"
        default: "\(error)"
        }
    }
}

extension SendCommand {
    init(importing message: Message) {
        self.init(
            conversation: message.conversation, peer: nil, sender: message.sender, device: message.originDevice,
            id: message.id, type: message.type, content: message.content, order: .none,
            details: message.details?.isEmpty == false ? message.details : nil)
        importedTime = message.sentAt
    }
}
