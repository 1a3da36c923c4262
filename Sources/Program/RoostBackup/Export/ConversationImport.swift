internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostModel
internal import RoostProtocol
internal import RoostSystem

/// Imports one conversation of a file into the cluster, as its `ConversationPlan` describes it.
///
/// A message has three positions: its seq in the file, its *number* (1, 2, 3 …) in the plan, and its seq in the
/// cluster. The cluster chooses its own seqs, and gives some of them to edits. So everything that names a message by
/// its number is translated to the cluster's seq.
struct ConversationImport {
    private typealias Place = ConversationPlan.Place

    private let job: Import
    let plan: ConversationPlan
    let fileID: ConversationID
    /// The file's other conversations, which are already imported, by their ids in the file. A user's notes to
    /// themselves need them, because a note can point to a message in another conversation.
    let finished: [ConversationID: ConversationImport]
    private let continuation: Import.Continuation?
    /// The cluster's seq of each imported message, by its number in the plan.
    private(set) var seqs: [UInt64: UInt64] = [:]
    /// The keys of `seqs` in ascending order, once all messages are sent.
    private var numbers: [UInt64] = []
    /// The imported edits, each with its seq in the file (`revision`) and in the cluster. Once all messages are sent,
    /// the list is sorted by `revision`, and `seq` is that of the last edit made by then.
    private var edits: [(revision: Int128, seq: UInt64)] = []
    private var batch: [(send: SendCommand, place: Place)] = []
    private var time: Int64 = 0
    /// The numbers of the messages that come after their own sender's read mark.
    private var aboveMarks: Set<UInt64> = []
    /// The conversation's last event, as long as only this import can add events to it. The next seqs are then
    /// predictable, so a reply need not wait for the seq of the message that it replies to.
    private var end: (seq: UInt64, time: Int64)?
    private var moves: MemberMoves?

    init(job: Import, plan: ConversationPlan, after finished: [ConversationID: ConversationImport]) {
        self.finished = finished
        self.job = job
        self.plan = plan
        fileID = ConversationID(plan.given.id) ?? plan.head.id
        continuation = job.continuations[fileID]
        moves = job.moves.withLockedValue { [fileID] in $0.removeValue(forKey: fileID) }
        guard let continuation else { return }
        time = job.times.withLockedValue { [fileID] in $0.removeValue(forKey: fileID) } ?? continuation.lastEvent
        for place in plan.messages {
            seqs[place.number] = place.seq.flatMap {
                $0 < 0 ? UInt64(clamping: $0.magnitude) : continuation.seqs[UInt64(clamping: $0)]
            }
        }
    }

    private var subject: String { "\(plan.subject) (line \(plan.line))" }
    private var count: Int { plan.messages.count { !$0.isPlaceholder && seqs[$0.number] != nil } }
    /// If the import continues a conversation that the cluster already has, these are the members for whom the new
    /// messages count as read.
    var readers: [UserID] { continuation?.readers ?? [] }

    /// Imports the conversation. Returns how many of its messages the cluster has afterwards.
    mutating func run(in cluster: Import.Cluster) async throws -> Int {
        let present = try await job.client.ask(ArchivedConversationRead(plan.head.id, after: nil))
        if present?.members.contains(where: \.isCurrent) == false,
            try await job.client.ask(ArchivedAccessRead(of: plan.head.id)).isOfDeletedGroup
        {
            job.note(
                .present, line: plan.line, "\(plan.subject) is left out, because it was deleted here: give it a new id")
            return 0
        }
        try await job.apply([Command(plan.head)] + plan.access.commands, subject)
        end = job.ends.withLockedValue { [id = plan.head.id] in $0.removeValue(forKey: id) }
        if present == nil, job.role != .whole { end = (0, .max) }
        aboveMarks = messagesAboveMarks()
        for event in plan.events {
            let place = plan.messages[event.index]
            try await passMoves { event.isEdit ? $0.time < place.editedAt ?? 0 : Int128($0.position) < place.seq ?? 0 }
            try await add(event)
        }
        if job.role == .lastPart { try await passMoves { _ in true } }
        // Pins, reactions and votes are added after all messages, because the file does not say when they were made.
        for place in plan.messages where place.hasMarkings { try await addMarkings(at: place) }
        try await flush()
        numbers = seqs.keys.sorted()
        edits.sort { $0.revision < $1.revision }
        for index in edits.indices.dropFirst() { edits[index].seq = max(edits[index].seq, edits[index - 1].seq) }
        for part in lineExtensions { try await job.apply(part.commands(after: self), subject) }
        if job.role == .earlierPart {
            job.ends.withLockedValue { [id = plan.head.id, end] in $0[id] = end }
            job.times.withLockedValue { [fileID, time] in $0[fileID] = time }
            job.moves.withLockedValue { [fileID, moves] in $0[fileID] = moves }
            return count
        }
        var members = translatedMembers()
        if job.role == .lastPart, present?.members.contains(where: staysIn) == true {
            // The group already has an owner, and the cluster would turn a second owner into an admin. So everybody is
            // added as a plain member.
            for index in members.indices { members[index].role = .member }
        }
        let parts = members.chunks(of: 20).map {
            var part = plan.head
            part.members = $0
            return Command(part)
        }
        let hooks: [IncomingHook] = present?.members.isEmpty ?? true ? try plan.given.hooks(of: plan.head) : []
        try await job.add(hooks, andMembers: parts, of: plan, subject)
        let sightings = try ImportedFollows(self).sightings().chunks(of: 500)
        try await job.apply(sightings.map { Command(MarkThreadsCommand($0)) }, subject)
        try await addScheduledMessages(in: job)
        let avatar = (present ?? plan.head).avatar
        try await job.addPhoto(avatar, of: .conversation(plan.head.id), by: plan.head.creator, line: plan.line)
        noteSeqs()
        noteLimits(of: cluster)
        if job.role == .lastPart {
            let last = seq(upTo: UInt64(plan.messages.count))
            let marks = Set(members.map(\.user)).union(readers).sorted().map {
                CursorAdvance(user: $0, device: .reader, conversation: plan.head.id, seq: readable(last, by: $0))
            }
            try await job.apply(
                marks.filter { $0.seq > 0 }.chunks(of: 500).map { Command(AdvanceCursorsCommand($0)) }, subject)
        } else if let present {
            try await noteDifferences(to: present, members: members)
            try await noteDifferentMessages()
        }
        return count
    }

    // MARK: Messages

    /// Returns the numbers of the messages that come after their own sender's read mark. They must be imported with the
    /// flag `AboveMark`, or their senders would find them unread.
    private func messagesAboveMarks() -> Set<UInt64> {
        let marks = Dictionary(plan.members.map { ($0.member.user, $0.member.readSeq) }, uniquingKeysWith: max)
        let above = plan.messages.filter { $0.root == nil && !$0.isPlaceholder && $0.number > marks[$0.sender] ?? .max }
        return job.role == .whole ? Set(above.map(\.number)) : []
    }

    private mutating func add(_ event: ConversationPlan.Event) async throws {
        let place = plan.messages[event.index]
        let isStored = !event.isEdit && seqs[place.number] != nil
        // A message that the cluster already has needs nothing more, unless it was edited. The edit brings the
        // attachments with it, so they must be uploaded.
        if isStored, place.editedAt == nil { return }
        var (send, item) = try await send(at: place)
        if event.isEdit {
            if let sent = send.details?.extensions.asSent { send.details?.extensions = sent }
            let wanted = place.editedAt ?? 0 > job.latestEdit ? time : event.time
            return try await add(.edit, "edit \(event.earliest)", of: send, place, at: wanted)
        }
        if let target = place.replyTo, let original = place.original, seqs[original] == nil {
            job.note(.replies, line: place.line, "reply_to \(target) is left out, as that message is")
        }
        let files = item.message.attachments + item.pictures
        let use = FileUse(conversation: send.conversation, sender: send.sender, message: send.id)
        for archive in blobArchives {
            try await archive.import(files, for: use, by: send.sender, line: place.line, in: job)
        }
        if aboveMarks.contains(place.number) { AboveMark.add(to: &send.details) }
        if !isStored { try await add(send, place, at: event.time) }
        guard let end = place.end else { return }
        send.type = ""
        send.content = ByteBuffer()
        if case .expired(let ttl) = end, MessageDetails.allowedTTL.contains(ttl) {
            send.details = MessageDetails(ttl: ttl)
        }
        try await add(.delete, "deletion", of: send, place, at: time)
    }

    private mutating func send(at place: Place) async throws -> (command: SendCommand, item: ImportedMessage) {
        var item = try job.file.message(at: place)
        item.message.conversation = plan.head.id
        var target = place.seq.flatMap { continuation?.originals[UInt64(clamping: $0)] }
        if let original = place.original { target = try await seq(of: original) }
        if target != nil { item.details.replyTo = target }
        if !item.details.extensions.isEmpty {
            let root: UInt64? = if let number = place.rootNumber { try await seq(of: number) } else { nil }
            for part in lineExtensions { part.complete(&item.details, root: root) }
        }
        var send = SendCommand(importing: item.message)
        if plan.isNotes, SavedMessage(in: send.details)?.conversation == fileID { try await flush() }
        translateSaved(in: &send)
        return (send, item)
    }

    private mutating func addMarkings(at place: Place) async throws {
        var (send, item) = try await send(at: place)
        send.type = ""
        send.content = ByteBuffer()
        send.details = nil
        for (name, kind) in item.markings { try await add(kind, name, of: send, place, at: time) }
    }

    /// Adds a change of a message, such as an edit or a reaction, to the batch.
    /// - Parameter name: distinguishes this change from others of the same message. The change's id is derived from it.
    private mutating func add(
        _ kind: MessageChange.Kind, _ name: String, of message: SendCommand, _ place: Place, at time: Int64
    ) async throws {
        guard let target = try await seq(of: place.number) else { return }
        var send = message
        send.id = MessageID(.version5(namespace: message.id.uuid, name: name.utf8))
        send.change = MessageChange(target: target, author: message.sender, kind: kind)
        try await add(send, place, at: time)
    }

    private mutating func add(_ send: SendCommand, _ place: Place, at wanted: Int64) async throws {
        var send = send
        if send.change == nil, wanted < continuation?.start ?? .min {
            // The message is too old to be appended, so it keeps its own time. The cluster then refuses it, unless it
            // already has the message.
            send.importedTime = wanted
        } else {
            time = max(time + 1, wanted)
            send.importedTime = time
        }
        batch.append((send, place))
        if let end, send.change == nil, batch[0].send.importedTime ?? 0 > end.time {
            seqs[place.number] = end.seq + UInt64(batch.count)
        }
        if batch.count >= 250 { try await flush() }
    }

    private mutating func seq(of number: UInt64) async throws -> UInt64? {
        if seqs[number] == nil { try await flush() }
        return seqs[number]
    }

    /// Returns the cluster's seq of the message that has the seq `old` in the file, or nil if that message was not
    /// imported.
    func seq(inFile old: UInt64) -> UInt64? { plan.numbers(of: Int128(old)).first.flatMap { seqs[$0] } }

    private mutating func flush() async throws {
        let results = try await job.apply(
            batch.map { .send($0.send) }, allowing: [.conflict], "a message of \(subject)")
        for (entry, result) in zip(batch, results) {
            let isMessage = entry.send.change == nil
            let place = entry.place
            if case .sent(_, let seq, let sentAt, _) = result {
                if isMessage { seqs[place.number] = seq }
                if case .edit? = entry.send.change?.kind, let revision = place.revision {
                    edits.append((revision, seq))
                }
                if seq > moves?.lastSeq ?? .max { moves?.lastSeq = seq }
                if seq > end?.seq ?? .max { end = (seq, sentAt) }
            } else {
                if isMessage { seqs[place.number] = nil }
                if place.isPlaceholder { continue }
                let what = (isMessage ? "" : "an edit, pin, reaction or vote of ") + "message \(place.id)"
                job.note(
                    .tooOld, line: place.line, "\(what) is left out: the cluster has later ones in \(plan.subject)")
            }
        }
        batch = []
    }

    // MARK: Members

    /// Lets the departures and returns that are due take effect, after everything that is in the batch.
    private mutating func passMoves(while isDue: (MemberMoves.Move) -> Bool) async throws {
        guard let next = moves?.next, isDue(next) else { return }
        try await flush()
        moves?.pass(while: isDue)
        let commands = moves?.commands ?? []
        moves?.commands = []
        try await job.apply(commands.map { Command($0) }, "a departure from \(subject)")
    }

    private func staysIn(_ member: ArchivedMember) -> Bool { member.isCurrent && moves?.end(for: member.user) == nil }

    /// Returns `seq`, or the end of the user's membership if that is earlier.
    private func readable(_ seq: UInt64, by user: UserID) -> UInt64 { min(seq, moves?.end(for: user) ?? .max) }

    /// Returns the cluster's seq of the last imported message whose number is at most `number`, or 0 if there is none.
    func seq(upTo number: UInt64) -> UInt64 {
        numbers[..<numbers.lowerBound { $0 <= number }].last.flatMap { seqs[$0] } ?? 0
    }

    /// Returns the cluster's seq for a boundary of what a member can see, such as the start or end of a membership,
    /// that lies after the message `number`. A message whose edit lies beyond the boundary would show as deleted, so
    /// the boundary is moved past the edits that preceded it in the file.
    private func edge(after number: UInt64, of given: MemberLine) -> UInt64 {
        let edges = (given.memberships ?? []).flatMap { [$0.after, $0.through] } + [given.blockedAfter]
        guard let edge = edges.compactMap({ $0 }).filter({ plan.number(ofMark: $0) == number }).min(),
            let edit = edits[..<edits.lowerBound { $0.revision <= edge }].last
        else { return seq(upTo: number) }
        let next = numbers[numbers.lowerBound { $0 <= number }...].first.flatMap { seqs[$0] } ?? .max
        return max(seq(upTo: number), min(edit.seq, next - 1))
    }

    private func translatedMembers() -> [ArchivedMember] {
        plan.members.map { entry in
            let old = entry.member
            var new = old
            let translate: (UInt64) -> UInt64 = { edge(after: $0, of: entry.given) }
            new.memberships =
                moves?.memberships(of: old.user)
                ?? old.memberships.map { .init(after: translate($0.after), through: $0.through.map(translate)) }
            new.readSeq = readable(seq(upTo: old.readSeq), by: old.user)
            new.settings.clearedTo = seq(upTo: old.settings.clearedTo)
            new.settings.hiddenAbove = old.settings.hiddenAbove.map(translate)
            new.settings.hidden = Set(old.settings.hidden.compactMap { seqs[$0] }).sorted()
            return new
        }
    }

    // MARK: The report

    private func noteSeqs() {
        let moved = plan.messages.compactMap { place -> (line: Int, old: Int128, new: UInt64)? in
            guard let old = place.seq, let new = seqs[place.number], old != Int128(new) else { return nil }
            return (place.line, old, new)
        }
        guard let first = moved.first else { return }
        let more = moved.count > 1 ? ", and \(moved.count - 1) later messages get new seqs too" : ""
        job.note(.renumbered, line: first.line, "seq \(first.old) becomes \(first.new) in \(plan.subject)\(more)")
    }

    private func noteLimits(of cluster: Import.Cluster) {
        let members = plan.members.count { $0.member.isCurrent }
        let limit = cluster.maxMembers
        if members > limit {
            job.note(
                .limits, line: plan.line,
                "\(plan.subject) has \(members) members, more than max_members (\(limit)): nobody can be added")
        }
        guard cluster.retentionSeconds > 0 else { return }
        let cutoff = Date().microseconds - cluster.retentionSeconds * 1_000_000
        let old = plan.events.count { !$0.isEdit && $0.time < cutoff }
        guard old > 0 else { return }
        job.note(
            .limits, line: plan.line,
            "\(plan.subject) has \(old) messages older than retention_seconds: the cluster will remove them")
    }

    /// Reports where the conversation that the cluster already had differs from the file.
    /// - Parameter members: the members with the cluster's seqs, in the same order as `plan.members`.
    private func noteDifferences(to present: ArchivedConversation, members: [ArchivedMember]) async throws {
        if (present.name, present.avatar, present.ttl) != (plan.head.name, plan.head.avatar, plan.head.ttl) {
            job.note(.present, line: plan.line, "\(plan.subject) keeps the name, avatar and ttl that the cluster has")
        }
        if present.description != plan.head.description {
            job.note(.present, line: plan.line, "\(plan.subject) keeps the description that the cluster has")
        }
        var stored = [UserID: ArchivedMember]()
        var page = [ArchivedMember]()
        repeat {
            page = try await job.client.ask(ArchivedConversationRead(present.id, after: page.last?.user))?.members ?? []
            for member in page { stored[member.user] = member }
        } while page.count == ArchivedConversationRead.limit
        for (entry, wanted) in zip(plan.members, members) {
            guard let member = stored[wanted.user] else { continue }
            let hasRole = member.isCurrent == wanted.isCurrent && (member.role == wanted.role || !wanted.isCurrent)
            if hasRole, member.settings == wanted.settings { continue }
            job.note(.present, line: entry.line, "\(entry.subject) has another role or other settings in the cluster")
        }
    }

    private func noteDifferentMessages() async throws {
        var places: [UInt64: Place] = [:]
        for place in plan.messages { if let seq = seqs[place.number] { places[seq] = place } }
        var after = (places.keys.min() ?? 1) - 1
        while !places.isEmpty {
            let page = try await job.client.ask(ArchivedMessagesRead(of: plan.head.id, for: nil, after: after))
            guard let last = page.last else { return }
            after = last.message.seq
            for stored in page.map(\.message) {
                guard let place = places.removeValue(forKey: stored.seq) else { continue }
                var wanted = SendCommand(importing: try job.file.message(at: place).message)
                translateSaved(in: &wanted)
                if (stored.type, stored.content) == (wanted.type, wanted.content) { continue }
                job.note(.present, line: place.line, "message \(place.id) keeps the content that the cluster has")
            }
        }
    }
}
