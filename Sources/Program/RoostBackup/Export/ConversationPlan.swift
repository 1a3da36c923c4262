internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// One conversation of an import file, with its members and messages, as it will be imported. `complete` puts the
/// messages in order and *numbers* them 1, 2, 3 …, whatever seqs the file gave them. Replies and the members'
/// positions, such as their read marks, then refer to those numbers.
struct ConversationPlan: Sendable {
    /// What is known of a message without reading its line again.
    struct Place: Sendable {
        enum End: Sendable, Equatable {
            case deleted
            case expired(ttl: UInt32)
        }

        var line: Int
        var bytes: Range<Int>
        /// The message's seq in the file. `replyTo` and `root` are seqs of the file too.
        var seq: Int128?
        var replyTo: Int128?
        var root: Int128?
        var id: MessageID
        var sender: UserID
        var sentAt: Int64
        var editedAt: Int64?
        /// The file's seq of the message's last change, if the file gives one.
        var revision: Int128?
        var mentions: [UserID] = []
        var hasMarkings: Bool = false
        /// Why the message is gone, if it is. Such a message is imported only if other messages need it, as a
        /// *placeholder* that has no text and is deleted at once.
        var end: End?
        var number: UInt64 = 0
        /// The number of the message that this one replies to.
        var original: UInt64?
        /// The number of the first message of the thread that this one is in.
        var rootNumber: UInt64?

        var isPlaceholder: Bool { end != nil }
    }

    struct Member: Sendable {
        var line: Int
        var given: MemberLine
        var member: ArchivedMember
        /// The member's whole line, if it has fields that a feature reads through its `LineExtension`.
        var extended: ByteBuffer?

        var subject: String { "member \(ImportReport.quoted(given.userId))" }
    }

    /// The sending or the last edit of a message.
    struct Event: Sendable {
        var index: Int
        var isEdit: Bool
        /// The earliest time for the event: its time in the file, but not before the preceding message.
        var earliest: Int64
        /// The time that the event gets. Unlike `earliest`, it differs from that of every other event.
        var time: Int64 = 0
    }

    let line: Int
    let given: ConversationLine
    var head: ArchivedConversation
    let access: ArchivedAccess
    var members: [Member] = []
    var messages: [Place] = []
    /// The messages that are deleted or expired.
    private var ended: [Place] = []
    private(set) var events: [Event] = []
    /// For each message, the seq by which it is sorted.
    private var keys: [Int128] = []

    init(line: Int, given: ConversationLine, head: ArchivedConversation, access: ArchivedAccess) {
        self.line = line
        self.given = given
        self.head = head
        self.access = access
    }

    var subject: String { "conversation \(given.name.map(ImportReport.quoted) ?? given.id)" }

    /// Orders and numbers the messages, and checks the members, once all lines of the conversation are read.
    /// - Throws: a `Problem` whose text continues a sentence that begins with the conversation's name, such as "has no
    ///   members".
    mutating func complete(from data: Data, guests: Set<UserID>, report: inout ImportReport) throws(Problem) {
        try dropRepeatedMessages(in: data, &report)
        for part in lineExtensions { part.prepare(&self, report: &report) }
        noteEnded(&report)
        sortMessages()
        findOriginals(&report)
        schedule(&report)
        for index in members.indices { translateMarks(at: index, &report) }
        try dropRepeatedMembers(&report)
        try settleOwner(passingOver: head.isDirect ? [] : guests, &report)
        noteUnreadable(&report)
    }

    // MARK: Messages

    mutating func add(_ place: Place) {
        if place.isPlaceholder { ended.append(place) } else { messages.append(place) }
    }

    /// Keeps as placeholders those deleted or expired messages for which `isNeeded` is true.
    mutating func keepAsPlaceholders(where isNeeded: (Place) -> Bool) {
        for place in exchange(&ended, with: []) {
            if isNeeded(place) { messages.append(place) } else { ended.append(place) }
        }
    }

    /// Adds an expired message as a placeholder for a seq that the file lacks. It has the same sender as `other`, the
    /// message that needs it, and is dated just before the next message.
    mutating func addPlaceholder(at seq: Int128, for other: Place) {
        let id = MessageID(.version5(namespace: head.id.uuid, name: "placeholder \(seq)".utf8))
        messages.append(
            Place(
                line: other.line, bytes: other.bytes, seq: seq, id: id, sender: other.sender, sentAt: .min,
                end: .expired(ttl: MessageDetails.allowedTTL.lowerBound)))
    }

    private mutating func noteEnded(_ report: inout ImportReport) {
        for place in exchange(&ended, with: []) {
            let reason = place.end == .deleted ? "is deleted" : "has expired, or will within ten minutes"
            report.note(.deleted, line: place.line, "message \(place.id) is left out: it \(reason)")
        }
    }

    private mutating func dropRepeatedMessages(in data: Data, _ report: inout ImportReport) throws(Problem) {
        var indexes = [[UUID128]: Int]()
        var kept = [Place]()
        for place in messages {
            let identity = [place.sender.uuid, place.id.uuid]
            guard let first = indexes[identity].map({ kept[$0] }) else {
                indexes[identity] = kept.count
                kept.append(place)
                continue
            }
            // Two different messages must not share a sender and an id, because the cluster would take the second for a
            // retry of the first.
            guard data[first.bytes] == data[place.bytes] else {
                throw .invalid("has a message id twice: \(place.id), in line \(first.line) and line \(place.line)")
            }
            report.note(.repeated, line: place.line, "message \(place.id) is merged with that in line \(first.line)")
        }
        messages = kept
    }

    /// Sorts the messages by seq and then by time, and numbers them. A message without a seq is placed by its time.
    private mutating func sortMessages() {
        var numbered = messages.compactMap { place in place.seq.map { (seq: $0, time: place.sentAt) } }
        numbered.sort { ($0.seq, $0.time) < ($1.seq, $1.time) }
        for index in numbered.indices.dropFirst() {
            numbered[index].time = max(numbered[index].time, numbered[index - 1].time)
        }
        func key(_ place: Place) -> Int128 {
            if let seq = place.seq { return seq }
            return numbered.isEmpty ? 0 : numbered[max(0, numbered.lowerBound { $0.time <= place.sentAt } - 1)].seq
        }
        messages.sort { (key($0), $0.sentAt, $0.line) < (key($1), $1.sentAt, $1.line) }
        keys = numbered.isEmpty ? messages.indices.map { Int128($0 + 1) } : messages.map(key)
        for index in messages.indices { messages[index].number = UInt64(index + 1) }
        for index in messages.indices.dropLast().reversed() where messages[index].sentAt == .min {
            messages[index].sentAt = max(1, messages[index + 1].sentAt - 2)
        }
    }

    private mutating func findOriginals(_ report: inout ImportReport) {
        var earlier: [Int128: (number: UInt64, line: Int)] = [:]
        for index in messages.indices {
            let place = messages[index]
            if let root = place.root {
                // Threads do not nest, so if the root is itself a reply, use the root of its thread.
                messages[index].rootNumber = earlier[root].map { messages[Int($0.number) - 1].rootNumber ?? $0.number }
                if earlier[root] == nil {
                    let text = "message \(place.id) goes into the main line: no earlier message has the seq \(root)"
                    report.note(.replies, line: place.line, text)
                }
            }
            if let target = place.replyTo {
                messages[index].original = earlier[target]?.number
                if earlier[target] == nil {
                    let text = "reply_to \(target) is left out: no earlier message that is imported has this seq"
                    report.note(.replies, line: place.line, text)
                }
            }
            if let seq = place.seq, earlier[seq] == nil {
                earlier[seq] = (place.number, place.line)
            } else {
                let cause = place.seq.map { "has the seq \($0) of line \(earlier[$0]?.line ?? 0)" } ?? "has no seq"
                report.note(.unnumbered, line: place.line, "message \(place.id) \(cause), and is placed by its sent_at")
            }
        }
    }

    /// Gives each message and edit its time. In a conversation, every event must be later than the one before it,
    /// because history and retention depend on that.
    private mutating func schedule(_ report: inout ImportReport) {
        var latest: Int64 = 0
        for (index, place) in messages.enumerated() {
            latest = max(latest, place.sentAt)
            events.append(Event(index: index, isEdit: false, earliest: latest))
            if let edited = place.editedAt {
                events.append(Event(index: index, isEdit: true, earliest: max(latest, edited)))
            }
        }
        events.sort { $0.earliest < $1.earliest }
        var time: Int64 = 0
        for (position, event) in events.enumerated() {
            time = max(time + 1, event.earliest)
            events[position].time = time
            let place = messages[event.index]
            let wanted = event.isEdit ? place.editedAt ?? 0 : place.sentAt
            // The deletion of a placeholder takes the next microsecond.
            if place.isPlaceholder { time += 1 }
            guard time != wanted, !place.isPlaceholder else { continue }
            let falls = wanted < event.earliest
            report.note(
                falls ? .fallingTimes : .equalTimes, line: place.line,
                "\(event.isEdit ? "edited_at" : "sent_at") \(ImportReport.seconds(wanted)) becomes "
                    + "\(ImportReport.seconds(time)): "
                    + (falls ? "times must rise with seq" : "no two times in a conversation may be equal"))
        }
    }

    // MARK: Members

    /// Returns the number of the last message whose seq in the file is at most `seq`.
    private func number(upTo seq: Int128) -> UInt64 { UInt64(keys.lowerBound { $0 <= seq }) }

    /// Translates a member's position, such as a read mark, from a seq of the file to a number. A position of 0 means
    /// the beginning, even in a file whose seqs start at 0 or below.
    func number(ofMark seq: Int128) -> UInt64 { seq == 0 ? 0 : number(upTo: seq) }

    /// Returns the numbers of the messages that have this seq in the file.
    func numbers(of seq: Int128) -> [UInt64] {
        messages[keys.lowerBound { $0 < seq }..<Int(number(upTo: seq))].filter { $0.seq == seq }.map(\.number)
    }

    private mutating func translateMarks(at index: Int, _ report: inout ImportReport) {
        let entry = members[index]
        let given = members[index].given
        func note(_ text: String) { report.note(.marks, line: entry.line, "\(entry.subject): \(text)") }
        var member = entry.member
        if let memberships = given.memberships {
            member.memberships = memberships.map {
                .init(after: number(ofMark: $0.after), through: $0.through.map(number(upTo:)))
            }
            let edges = memberships.flatMap { [$0.after, $0.through ?? .max] }
            if edges != edges.sorted() { note("memberships overlap or are out of order, and are cut") }
        }
        member.readSeq = given.readSeq.map(number(ofMark:)) ?? UInt64(messages.count)
        member.settings.clearedTo = number(ofMark: given.clearedTo ?? 0)
        member.settings.hiddenAbove = given.blockedAfter.map(number(upTo:))
        member.settings.hidden = (given.hidden ?? []).flatMap { seq -> [UInt64] in
            let numbers = numbers(of: seq)
            if numbers.isEmpty { note("hidden \(seq) is left out: no message that is imported has this seq") }
            return numbers
        }
        if let until = given.mutedUntil, member.settings.mutedUntil == .max {
            note("muted_until \(until) is out of range for UNIX seconds, and mutes for good")
        }
        members[index].member = member
    }

    private mutating func dropRepeatedMembers(_ report: inout ImportReport) throws(Problem) {
        var indexes = [UserID: Int]()
        var kept = [Member]()
        for entry in members {
            guard let first = indexes[entry.member.user].map({ kept[$0] }) else {
                indexes[entry.member.user] = kept.count
                kept.append(entry)
                continue
            }
            let other = "\(first.subject) in line \(first.line)"
            guard first.member == entry.member else {
                throw .invalid("has a member twice: \(other) differs from \(entry.subject) in line \(entry.line)")
            }
            report.note(.repeated, line: entry.line, "\(entry.subject) is merged with \(other)")
        }
        members = kept
    }

    /// Gives the conversation exactly one owner, and puts that member first. Then it derives the creator, and the id of
    /// a direct conversation, from the members. A group of only guests has no owner, and neither has one that is marked
    /// as ownerless.
    mutating func settleOwner(passingOver guests: Set<UserID>, _ report: inout ImportReport) throws(Problem) {
        for (index, entry) in members.enumerated()
        where entry.member.role != .member && guests.contains(entry.member.user) {
            members[index].member.role = .member
            report.note(
                .roles, line: entry.line, "\(entry.subject) becomes member: a guest cannot be an admin or owner")
        }
        let current = members.indices.filter {
            members[$0].member.isCurrent && !guests.contains(members[$0].member.user)
        }
        let heir = given.ownerless == true ? nil : current.first
        if let owner = current.first(where: { members[$0].member.role == .owner }) ?? heir {
            for index in current where (index == owner) != (members[index].member.role == .owner) {
                let entry = members[index]
                let role = index == owner ? MemberRole.owner : .admin
                members[index].member.role = role
                guard !head.isDirect || entry.given.role != nil else { continue }
                report.note(.roles, line: entry.line, "\(entry.subject) becomes \(role.name): \(subject) has one owner")
            }
            members.swapAt(0, owner)
        }
        guard let first = members.first?.member.user, let last = members.last?.member.user else {
            throw .invalid("has no members")
        }
        head.creator = first
        guard head.isDirect else { return }
        let count = head.type == .direct ? 2 : 1
        guard members.count == count, current.count == count else { throw .invalid("needs \(count) members") }
        let id = ConversationID(direct: first, last)
        if id != head.id { report.note(.ids, line: line, "\(subject) gets the id \(id), which follows from its users") }
        head.id = id
    }

    private func noteUnreadable(_ report: inout ImportReport) {
        var ranges = members.flatMap(\.member.memberships).sorted { $0.after < $1.after }[...]
        var end: UInt64 = 0
        for place in messages {
            while let range = ranges.first, range.after < place.number {
                end = max(end, range.through ?? .max)
                ranges.removeFirst()
            }
            guard place.number > end, !place.isPlaceholder else { continue }
            report.note(.unreadable, line: place.line, "nobody can read message \(place.id): no membership covers it")
        }
    }
}
