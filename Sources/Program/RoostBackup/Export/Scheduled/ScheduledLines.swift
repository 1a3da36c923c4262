internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// Imports scheduled messages. A member's line in an export lists the messages that they have scheduled for later. A
/// message that was already sent in that way keeps its label `scheduled`.
struct ScheduledLines: LineExtension {
    private struct Files: LineFields { var attachments: [MessageLine.File]? }

    /// How many levels deeper a scheduled message is nested in a member's line than in the request that made it.
    static let extraDepth: Int = 2

    let messageFields: [String] = ["scheduled"]
    let memberFields: [String] = ["scheduled"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(ScheduledLabel.self, in: line, asReceived: true)
    }

    func check(member line: ByteBuffer) throws {
        _ = try Self.messages(in: line, of: .everybody, to: ConversationID(.zero))
    }

    /// Parses the scheduled messages in a member's line. They get no cluster id, so the leader marks those whose time
    /// has passed as failed, instead of sending them.
    fileprivate static func messages(in line: ByteBuffer, of sender: UserID, to conversation: ConversationID) throws
        -> [ScheduledMessage]
    {
        do {
            return try (JSONBody(line, extraDepth: extraDepth).optional("scheduled") ?? []).map { (item: JSONBody) in
                let text: ByteBuffer = try item.required("message")
                var given = try ClientSend(
                    parsing: text, contentLimit: ScheduledMessage.maxBytesOfUser, userID: UsernameRules.userID(of:))
                let files = try Files(text)
                given.details?.attachments = try (files.attachments ?? []).map { try $0.attachment(in: "attachments") }
                if let extensions = given.details?.extensions { given.details?.extensions = extensions.withoutPictures }
                let send = SendCommand(
                    given, .init(sender: sender, conversation: conversation, id: try item.required("id")))
                let time = try files.valid(
                    Timestamps.microseconds(item.required("at")), "scheduled: at must be UNIX seconds")
                var message = ScheduledMessage(send, dueAt: time, in: .zero)
                message.failure = try (item.optional("error") as JSONBody?).map {
                    ScheduledMessage.failure(named: $0["code"] ?? "")
                }
                return message
            }
        } catch let error as FrameError {
            throw Problem.invalid("scheduled: \(error.detail)")
        }
    }
}

extension DataClient {
    /// Returns the scheduled messages of a conversation, grouped by sender.
    func scheduledMessages(in conversation: ConversationID, of user: UserID?) async throws -> [UserID:
        [ScheduledMessage]]
    {
        var all = [ScheduledMessage]()
        var page = [ScheduledMessage]()
        repeat {
            page = try await ask(ScheduledRead(of: user, in: conversation, after: page.last?.key))
            all += page
        } while !page.isEmpty
        return Dictionary(grouping: all, by: \.send.sender)
    }
}

extension ConversationImport {
    /// Imports the members' scheduled messages. Call it after the members have been added. A message that the cluster
    /// has already scheduled or sent stays as it is.
    func addScheduledMessages(in job: Import) async throws {
        for entry in plan.members {
            guard let line = entry.extended else { continue }
            for given in try ScheduledLines.messages(in: line, of: entry.member.user, to: plan.head.id) {
                let message = translated(given)
                let files = given.send.details?.attachments ?? []
                switch try await job.client.ask(SendPreviewRead(message.send)).result {
                case .sent, .rejected(.idReused): continue
                default: break
                }
                let use = FileUse(conversation: plan.head.id, sender: entry.member.user, message: given.send.id)
                for file in files where job.file.bytes(of: file) == nil {
                    let name = ImportReport.quoted(file.name)
                    job.note(
                        .attachments, line: entry.line, "attachment \(name) is left out: export and import with --files"
                    )
                }
                for archive in blobArchives {
                    try await archive.import(files, for: use, by: use.sender, line: entry.line, in: job)
                }
                let subject = "a scheduled message of \(entry.subject)"
                let results = try await job.apply(
                    [Command(ScheduleCommand(message, replaces: false))], allowing: [.conflict, .limitExceeded],
                    "\(subject) (line \(entry.line))")
                // The limits apply to each partition, so a cluster with fewer partitions may lack the room.
                if results == [.rejected(.limitExceeded)] {
                    job.note(.limits, line: entry.line, "\(subject) is left out: there are too many")
                }
            }
        }
    }

    /// Translates the seqs that a scheduled message refers to from the file's to the cluster's. The message is marked
    /// as failed if the message or thread that it replies to was not imported.
    private func translated(_ given: ScheduledMessage) -> ScheduledMessage {
        var send = given.send
        var failure = given.failure
        func seq(_ old: UInt64) -> UInt64? {
            let new = self.seq(inFile: old)
            if new == nil { failure = failure ?? .unknownMessage }
            return new
        }
        send.details?.replyTo = given.send.details?.replyTo.flatMap(seq)
        send.details?.thread = given.send.details?.thread.flatMap { old in
            seq(old.root).map { ThreadReply(root: $0, isAlsoInMain: old.isAlsoInMain) }
        }
        translateSaved(in: &send)
        if send.details?.isEmpty == true { send.details = nil }
        var message = ScheduledMessage(send, dueAt: given.dueAt, in: given.cluster)
        message.failure = failure
        return message
    }
}
