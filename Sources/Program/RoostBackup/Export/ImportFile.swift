package import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol
package import RoostSystem

/// An export that has been checked and sorted by conversation. The messages stay in the file until they are needed.
package struct ImportFile: Sendable {
    /// Where the file names a user, and how it spells them.
    typealias Mention = (line: Int, name: String)

    private struct Header: Decodable { var record: String }

    /// Room for the largest content that `max_content` can allow, and for the other fields of its message. In Base64
    /// and after a nearly full batch, this fits into `AdminAPI.maxDataBody`.
    private static let maxCommandBytes = 2_560 << 10
    /// A message that expired during the import would be deleted, and no older one can follow a deletion.
    private static let shortestLife: Int64 = 600_000_000
    private static let maxFlaws = 20

    private let data: Data
    private let filesDirectory: String?
    private let decoder = JSONDecoder()
    /// By the ids in the file.
    private var drafts: [ConversationID: ConversationPlan] = [:]
    private var unknownFields = UnknownFields()
    private(set) var accounts: [UserID: (record: AccountRecord, mention: Mention)] = [:]
    private(set) var conversations: [ConversationPlan] = []
    private(set) var signUpInvites: [Invite] = []
    private(set) var team: (settings: Team, line: Int)?
    /// The uploaded photos of people and groups.
    private(set) var photos: [FileID: Attachment] = [:]
    /// Members and senders.
    private(set) var users: [UserID: Mention] = [:]
    /// The users whose accounts the operator has chosen.
    private(set) var chosen: Set<UserID> = []
    package private(set) var report: ImportReport

    /// - Parameters:
    ///   - path: `-` for standard input.
    ///   - usernames: the usernames that the operator has chosen with `--user`, by the usernames or ids in the file.
    package init(
        path: String, filesDirectory: String? = nil, listsAll: Bool = false, usernames: [String: String] = [:]
    ) throws {
        var renaming = try UserRenaming(usernames)
        try self.init(renaming.apply(to: ImportText.load(path)), filesDirectory: filesDirectory, listsAll: listsAll)
        chosen = renaming.chosen
    }

    package init(_ data: Data, filesDirectory: String? = nil, listsAll: Bool = false) throws(NodeRunError) {
        (self.data, self.filesDirectory, report) = (data, filesDirectory, ImportReport(listsAll: listsAll))
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        try Self.refuse(readLines())
        try Self.refuse(planConversations())
        unknownFields.write(to: &report)
    }

    /// - Parameter flaws: each with its line.
    static func refuse(_ flaws: [String]) throws(NodeRunError) {
        guard !flaws.isEmpty else { return }
        let shown = flaws.prefix(maxFlaws) + (flaws.count > maxFlaws ? ["and more"] : [])
        throw NodeRunError(.damaged, shown.joined(separator: "\n") + "; nothing was imported")
    }

    package var counts: (users: Int, conversations: Int, messages: Int) {
        (accounts.count, conversations.count, conversations.reduce(0) { $0 + $1.messages.count { !$0.isPlaceholder } })
    }

    /// Without seq and `replyTo`, which are the plan's.
    func message(at place: ConversationPlan.Place) throws -> ImportedMessage {
        let text: Data = data[place.bytes]
        var item: ImportedMessage = try decoder.decode(MessageLine.self, from: text).message(ByteBuffer(bytes: text))
        if place.isPlaceholder {
            item = ImportedMessage(message: item.message)
            (item.message.id, item.message.details, item.message.state) = (place.id, nil, nil)
            (item.message.type, item.message.content) = ("deleted", ByteBuffer(string: "null"))
        } else if item.pictures.contains(where: { bytes(of: $0) == nil }) {
            (item.details.extensions, item.pictures) = (item.details.extensions.withoutPictures, [])
        }
        return item
    }

    func bytes(of attachment: Attachment) -> Data? {
        let url = filesDirectory.map { URL(fileURLWithPath: "\($0)/\(attachment.file)") }
        guard let url, let data = try? Data(contentsOf: url, options: .alwaysMapped) else { return nil }
        return UInt64(data.count) == attachment.size ? data : nil
    }

    // MARK: The whole file

    /// Returns the flaws. Broken JSON ends the search for more, since it is usually the fault of the whole file.
    private mutating func readLines() -> [String] {
        var flaws: [String] = []
        for (line, bytes) in ImportText(data) where flaws.count <= Self.maxFlaws {
            if let flaw = ImportText.flaw(of: data[bytes]) { return flaws + ["line \(line): \(flaw)"] }
            do {
                try take(bytes, line: line, isAfterFlaw: !flaws.isEmpty)
            } catch {
                flaws.append("line \(line): \(Self.describe(error, in: data[bytes]))")
                if error is FrameError { break }
            }
        }
        return flaws
    }

    private mutating func planConversations() -> [String] {
        var (flaws, lines) = ([String](), [ConversationID: Int]())
        let guests = Set(accounts.filter(\.value.record.isGuest).keys)
        for var plan in drafts.values.sorted(by: { $0.line < $1.line }) {
            let subject = "line \(plan.line): \(plan.subject)"
            do {
                try plan.complete(from: data, guests: guests, report: &report)
                conversations.append(plan)
            } catch {
                flaws.append("\(subject) \(error.detail)")
            }
            if let other = lines.updateValue(plan.line, forKey: plan.head.id) {
                flaws.append("\(subject) is between the same users as that in line \(other): give both one id")
            }
        }
        drafts = [:]
        return flaws
    }

    // MARK: One line

    private mutating func take(_ bytes: Range<Int>, line: Int, isAfterFlaw: Bool) throws {
        let text = data[bytes]
        let body = try JSONBody(ByteBuffer(bytes: text), extraDepth: ScheduledLines.extraDepth)
        if let field = body.duplicate { throw Problem.invalid("duplicate field \(ImportReport.quoted(field))") }
        func read<Line: ExportLine>(_ type: Line.Type) throws -> Line {
            let given = try decoder.decode(type, from: text)
            unknownFields.find(in: body, readAs: given, line: line)
            return given
        }
        /// Nil if its own line may have been refused.
        func draft(_ id: String) throws -> ConversationID? {
            if let id = ConversationID(id), drafts[id] != nil { return id }
            if isAfterFlaw { return nil }
            throw Problem.invalid("no earlier line has the conversation \(ImportReport.quoted(id))")
        }
        switch try (try? body.required("record")) ?? decoder.decode(Header.self, from: text).record {
        case UserLine.record:
            let given = try read(UserLine.self)
            try take(given, line: line)
        case ConversationLine.record:
            let given = try read(ConversationLine.self)
            try take(given, line: line)
        case MemberLine.record:
            let given = try read(MemberLine.self)
            let member = try given.member()
            users[member.user] = users[member.user] ?? (line, given.userId)
            let parts = lineExtensions.filter { $0.memberFields.contains(where: body.has) }
            let extended = parts.isEmpty ? nil : ByteBuffer(bytes: text)
            if let extended {
                for part in parts { try part.check(member: extended) }
            }
            if let id = try draft(given.conversationId) {
                drafts[id]?.members.append(.init(line: line, given: given, member: member, extended: extended))
            }
        case MessageLine.record:
            let given = try read(MessageLine.self)
            let place = try take(given, at: bytes, line: line)
            if let id = try draft(given.conversationId) { drafts[id]?.add(place) }
        case InviteLine.record:
            let given = try read(InviteLine.self)
            try take(given, line: line)
        case TeamLine.record:
            let given = try read(TeamLine.self)
            try take(given, line: line)
        case let other:
            throw Problem.invalid(
                "record must be user, conversation, member, message, team or sign_up_invite, not \(ImportReport.quoted(other))"
            )
        }
    }

    private mutating func take(_ given: UserLine, line: Int) throws {
        let (account, name) = (try given.account(), ImportReport.quoted(given.username))
        try Self.check(Command(account))
        if let first = accounts[account.user] {
            let other = "\(ImportReport.quoted(first.mention.name)) in line \(first.mention.line)"
            try given.require(first.record.isGuest == account.isGuest, "guest differs from that of \(other)")
            let isSame = first.record == account
            return report.note(
                isSame ? .repeated : .merged, line: line,
                "user \(name) is merged with \(other)" + (isSame ? "" : ", whose password and profile count"))
        }
        accounts[account.user] = (account, (line, given.username))
        try takePhoto(given.avatar, given.avatarFile, of: "user \(name)", line: line)
        noteChange(.usernames, "username", from: given.username, to: account.username, line: line)
        noteChange(.names, "name", from: given.name, to: account.profile.name, line: line)
        if AccountRecord.isExternal(account.username), !account.passwordHash.isEmpty {
            report.note(.usernames, line: line, "user \(name) has a colon, so it belongs to an identity provider")
        }
    }

    private mutating func take(_ given: ConversationLine, line: Int) throws {
        let head = try given.conversation()
        try Self.check(Command(head))
        let access = try given.access(of: head)
        if let first = drafts[head.id] {
            guard first.head == head, first.access == access else {
                throw Problem.invalid("duplicate conversation: see line \(first.line)")
            }
            return report.note(.repeated, line: line, "\(first.subject) is merged with that in line \(first.line)")
        }
        drafts[head.id] = ConversationPlan(line: line, given: given, head: head, access: access)
        try takePhoto(given.avatar, given.avatarFile, of: "conversation \(head.id)", line: line)
        for hook in try given.hooks(of: head) { users[hook.user] = users[hook.user] ?? (line, hook.user.description) }
        noteChange(.names, "name", from: given.name, to: head.name, line: line)
    }

    private mutating func takePhoto(_ avatar: String?, _ file: MessageLine.File?, of subject: String, line: Int) throws
    {
        guard let id = FileID(avatar: avatar) else { return }
        guard let photo = try file?.attachment(in: "avatar_file"), photo.file == id, bytes(of: photo) != nil else {
            return report.note(
                .attachments, line: line, "the photo of \(subject) is left out: export and import with --files")
        }
        photos[id] = photo
    }

    private mutating func take(_ given: TeamLine, line: Int) throws {
        let settings = try given.team()
        if let first = team {
            try given.require(first.settings == settings, "duplicate team: see line \(first.line)")
            return report.note(.repeated, line: line, "the team is merged with that in line \(first.line)")
        }
        team = (settings, line)
        for (group, item) in zip(settings.defaultGroups, given.defaultGroups ?? []) {
            users[group.sponsor] = users[group.sponsor] ?? (line, item.addedBy)
        }
        noteChange(.names, "name", from: given.name, to: settings.name, line: line)
    }

    private mutating func take(_ given: InviteLine, line: Int) throws {
        let invite = try given.signUpInvite()
        if let first = signUpInvites.first(where: { $0.id == invite.id }) {
            try given.require(first.grant == invite.grant, "guest differs from an earlier line with this invite")
            return report.note(.repeated, line: line, "invite \(invite.id) is left out: an earlier line has it")
        }
        try given.require(signUpInvites.count < Invite.maxSignUps, "more than \(Invite.maxSignUps) invites to sign up")
        signUpInvites.append(invite)
    }

    private mutating func take(_ given: MessageLine, at bytes: Range<Int>, line: Int) throws -> ConversationPlan.Place {
        let item = try given.message(ByteBuffer(bytes: data[bytes]))
        let message = item.message
        var place = ConversationPlan.Place(
            line: line, bytes: bytes, seq: given.seq, id: message.id, sender: message.sender, sentAt: message.sentAt)
        if message.expiresAt ?? .max <= Date().microseconds + Self.shortestLife {
            place.end = .expired(ttl: message.details?.ttl ?? 0)
        } else if given.deleted == true {
            place.end = .deleted
        }
        guard place.end == nil else { return place }
        try Self.check(.send(SendCommand(importing: message)))
        users[message.sender] = users[message.sender] ?? (line, given.senderId)
        for (file, attachment) in zip(given.attachments ?? [], message.attachments) {
            noteChange(.names, "file name", from: file.name, to: attachment.name, line: line)
        }
        for attachment in message.attachments + item.pictures where self.bytes(of: attachment) == nil {
            report.note(
                .attachments, line: line,
                "attachment \(ImportReport.quoted(attachment.name)) is left out: --files must name a directory that has "
                    + "\(attachment.file), of \(attachment.size) bytes")
        }
        for (topic, text) in item.notes { report.note(topic, line: line, text) }
        (place.replyTo, place.root, place.mentions) = (given.replyTo, item.root, item.details.mentions)
        (place.editedAt, place.hasMarkings) = (message.state?.editedAt, !item.markings.isEmpty)
        if place.editedAt != nil, let revision: UInt64 = try JSONBody(ByteBuffer(bytes: data[bytes]))["revision"],
            Int128(revision) > given.seq ?? .max
        {
            place.revision = Int128(revision)
        }
        return place
    }

    private mutating func noteChange(
        _ topic: ImportReport.Topic, _ field: String, from old: String?, to new: String?, line: Int
    ) {
        guard let old, new?.utf8.elementsEqual(old.utf8) != true else { return }
        let outcome = new.map { "becomes \(ImportReport.quoted($0))" } ?? "is left out: nothing of it is visible"
        report.note(topic, line: line, "\(field) \(ImportReport.quoted(old)) \(outcome)")
    }

    private static func check(_ command: Command) throws {
        let bytes = command.encoded
        guard bytes.readableBytes <= maxCommandBytes else {
            throw Problem.invalid("too long: a message or a user may take \(maxCommandBytes >> 10) KiB")
        }
        guard (try? Command.decoded(bytes)) != nil else { throw Problem.invalid("a field is too long") }
    }

    private static func describe(_ error: any Error, in text: Data) -> String {
        switch error {
        case let flaw as FrameError: return "not a JSON object (\(flaw.detail))"
        case let problem as Problem: return problem.detail
        case DecodingError.keyNotFound(let key, let place):
            let names = (place.codingPath + [key]).filter { $0.intValue == nil }.map(\.stringValue)
            return "\(UnknownFields.snakeCase(names.joined(separator: "."))) is missing"
        case DecodingError.typeMismatch(_, let place), DecodingError.valueNotFound(_, let place),
            DecodingError.dataCorrupted(let place):
            guard let key = place.codingPath.first else { return "a number is too large, negative or not whole" }
            let field = UnknownFields.snakeCase(key.stringValue)
            let value =
                ["password_hash", "totp"].contains(field) ? nil : JSONBody.raw(field, in: ByteBuffer(bytes: text))
            let shown = value.map { ": " + ImportReport.quoted(String(buffer: $0)).dropFirst().dropLast() }
            return "\(field) has the wrong type\(shown ?? "")"
        default: return "\(error)"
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
