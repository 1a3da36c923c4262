internal import Foundation
internal import NIOCore
internal import RoostConsensus
internal import RoostModel
internal import RoostProtocol

/// `roost import`: adds what a running cluster lacks. The same file always leads to the same commands, and each of them
/// takes effect once, so an import can be repeated.
package struct Import: Sendable {
    package struct Outcome: Sendable {
        package var users: Int
        package var conversations: Int
        /// Those that are in the cluster now, whether they were before or not.
        package var messages: Int
        /// Messages that were left out, because their conversation already has later ones.
        package var tooOld: Int
    }

    fileprivate let client: DataClient
    fileprivate let file: ImportFile
    private let filesDirectory: String?

    /// Checks the whole file, and changes nothing.
    package init(_ path: String, filesDirectory: String? = nil, to client: DataClient) throws {
        do {
            file = try ImportFile(Data(contentsOf: URL(fileURLWithPath: path), options: .alwaysMapped))
        } catch {
            throw NodeRunError(accessing: path, error)
        }
        self.client = client
        self.filesDirectory = filesDirectory
    }

    /// How many attachments are not in the directory. Their messages will name them, but they cannot be downloaded.
    package var missingFiles: Int { file.files.keys.count { bytes(of: $0) == nil } }

    package func run() async throws -> Outcome {
        let cluster = try await client.begin("import")
        for user in file.users.subtracting(file.accounts.map(\.user)).sorted() {
            // Otherwise whoever registers that name would get the messages.
            guard try await client.ask(AccountRead(user)) != nil else {
                throw NodeRunError(
                    .damaged, "user \(user) is neither in the file nor in the cluster; nothing was imported")
            }
        }
        _ = try await concurrently(file.accounts.chunks(of: 100)) { try await add($0, to: cluster) }
        let conversations = file.conversations.values.sorted { $0.head.id < $1.head.id }
        let imported = try await concurrently(conversations) {
            var conversation = ConversationImport(job: self, given: $0)
            return try await conversation.run()
        }.reduce(0, +)
        return Outcome(
            users: file.accounts.count, conversations: conversations.count, messages: imported,
            tooOld: conversations.reduce(0) { $0 + $1.messages.count } - imported)
    }

    /// An account that exists stays as it is.
    private func add(_ accounts: [AccountRecord], to cluster: DataClient.Cluster) async throws {
        try await apply(accounts.map(Command.createAccount), allowing: .conflict, "an account")
        for user in accounts.filter(\.hidesReceipts).map(\.user) {
            guard try await client.ask(AccountRead(user))?.hidesReceipts == true else { continue }
            try await apply(cluster.partitionIDs.map { .hideReceipts(.init(user, true, in: $0)) }, "user \(user)")
        }
    }

    private func bytes(of id: FileID) -> Data? {
        let url = filesDirectory.map { URL(fileURLWithPath: "\($0)/\(id)") }
        guard let url, let data = try? Data(contentsOf: url, options: .alwaysMapped) else { return nil }
        return UInt64(data.count) == file.files[id] ? data : nil
    }

    fileprivate func upload(_ attachment: Attachment, of send: SendCommand) async throws {
        let id = attachment.file
        guard let bytes = bytes(of: id) else { return }
        try await apply([.file(.init(id, .announce(attachment, owner: send.sender, cost: 0)))], "file \(id)")
        guard let stage = try await client.ask(FilesRead(among: [id])).first?.stage, stage != .removed else { return }
        if stage != .stored { try await client.upload(id, bytes) }
        let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
        try await apply([.file(.init(id, .use(use)))], allowing: .limitExceeded, "file \(id)")
    }

    @discardableResult
    fileprivate func apply(_ commands: [Command], allowing allowed: Rejection? = nil, _ subject: String) async throws
        -> [CommandResult]
    {
        let results = try await client.apply(commands)
        for case .rejected(let rejection) in results where rejection != allowed {
            throw NodeRunError(.cannotCreate, "\(subject) was refused: \(Problem(rejection).detail)")
        }
        return results
    }
}

/// Messages get new seqs, because an export has no lines for past changes. Everything that names a seq is translated.
private struct ConversationImport {
    let job: Import
    let given: ImportFile.Conversation
    /// The cluster's seqs by those of the file.
    var seqs: [UInt64: UInt64] = [:]
    /// Each with the seq in the file, unless it is a change.
    var batch: [(send: SendCommand, seq: UInt64?)] = []
    var time: Int64 = 0

    private var subject: String { "conversation \(given.head.id)" }

    /// Returns how many of its messages the cluster has.
    mutating func run() async throws -> Int {
        try await job.apply([.importConversation(given.head)], subject)
        var (events, latest) = ([(time: Int64, place: ImportFile.Place, isEdit: Bool)](), Int64(0))
        for place in given.messages {
            latest = max(latest, place.sentAt)
            events.append((latest, place, false))
            if let edited = place.editedAt { events.append((max(latest, edited), place, true)) }
        }
        for event in events.sorted(by: { $0.time < $1.time }) {
            let send = try await send(at: event.place).command
            if event.isEdit {
                try await add(.edit, "edit \(event.time)", of: send, event.place.seq, at: event.time)
            } else {
                for attachment in send.details?.attachments ?? [] { try await job.upload(attachment, of: send) }
                try await add(send, event.place.seq, at: event.time)
            }
        }
        // Their times are not known.
        for place in given.messages where place.hasMarkings { try await addMarkings(at: place) }
        try await flush()
        try await addMembers()
        return seqs.count
    }

    private mutating func send(at place: ImportFile.Place) async throws -> (command: SendCommand, item: ArchivedMessage)
    {
        var item = try job.file.message(at: place.bytes)
        item.message.conversation = given.head.id
        if let original = item.message.details?.replyTo { item.message.details?.replyTo = try await seq(of: original) }
        return (SendCommand(importing: item.message), item)
    }

    private mutating func addMarkings(at place: ImportFile.Place) async throws {
        var (send, item) = try await send(at: place)
        (send.type, send.content, send.details) = ("", ByteBuffer(), nil)
        if item.message.state?.isPinned == true { try await add(.pin(true), "pin", of: send, place.seq, at: time) }
        let counts = ReactionCount.of(item.reactions)
        for (number, users) in item.reactions.chunks(of: 250).enumerated() {
            let change = ReactionChange(users: users, counts: counts)
            try await add(.reactions(change), "reactions \(number)", of: send, place.seq, at: time)
        }
    }

    /// - Parameter name: tells the change from others of the same message.
    private mutating func add(
        _ kind: MessageChange.Kind, _ name: String, of message: SendCommand, _ original: UInt64, at time: Int64
    ) async throws {
        guard let target = try await seq(of: original) else { return }
        var send = message
        send.id = MessageID(.version5(namespace: message.id.uuid, name: name.utf8))
        send.change = MessageChange(target: target, author: message.sender, kind: kind)
        try await add(send, nil, at: time)
    }

    private mutating func add(_ send: SendCommand, _ seq: UInt64?, at wanted: Int64) async throws {
        var send = send
        time = max(time + 1, wanted)
        send.importedTime = time
        batch.append((send, seq))
        if batch.count >= 100 { try await flush() }
    }

    private mutating func seq(of original: UInt64) async throws -> UInt64? {
        if seqs[original] == nil { try await flush() }
        return seqs[original]
    }

    private mutating func flush() async throws {
        let results = try await job.apply(batch.map { .send($0.send) }, allowing: .conflict, "a message of \(subject)")
        for case (let original?, .sent(_, let seq, _)) in zip(batch.map(\.seq), results) { seqs[original] = seq }
        batch = []
    }

    private func addMembers() async throws {
        let originals = seqs.keys.sorted()
        /// The seq of the last message up to `original`.
        func place(of original: UInt64) -> UInt64 {
            originals[..<originals.lowerBound { $0 <= original }].last.flatMap { seqs[$0] } ?? 0
        }
        let members = given.members.map { old in
            var new = old
            new.memberships = old.memberships.map { .init(after: place(of: $0.after), through: $0.through.map(place)) }
            new.readSeq = place(of: old.readSeq)
            new.settings.clearedTo = place(of: old.settings.clearedTo)
            new.settings.hiddenAbove = old.settings.hiddenAbove.map(place)
            new.settings.hidden = Set(old.settings.hidden.compactMap { seqs[$0] }).sorted()
            return new
        }
        let commands = members.chunks(of: 20).map {
            var part = given.head
            part.members = $0
            return Command.importConversation(part)
        }
        try await job.apply(commands, subject)
    }
}
