internal import RoostAPI
internal import RoostBackup
internal import RoostImport
internal import RoostModel
internal import RoostNode

/// Compares a chat export from another product with what earlier imports have stored in the cluster. The comparison
/// happens before anything is written, because an import cannot be undone.
struct EarlierImports {
    private static let anew = "add --into new to import it as a group of its own"
    /// One second in microseconds, the unit of all times in this type.
    static let second: Int64 = 1_000_000

    let history: History
    let client: DataClient
    private let lastMessageTime: Int64
    /// The account of each of the export's people.
    private var accounts: [UserID?] = []
    private var names: [String] = []
    private var known: Int = 0
    private var continued: [StoredConversation] = []
    /// The groups that will lose members, unless the export turns out to be older than an earlier import.
    private var doubtful: [(group: StoredConversation, removed: [UserID])] = []
    /// Where the import of each chat resumes in its stored conversation, by the chat's id.
    private(set) var continuations: [ConversationID: Import.Continuation] = [:]
    /// The groups that must become private, or lose members, before they get new messages.
    private var restrictions: [(group: StoredConversation, removed: [UserID])] = []
    /// The departures and returns in the chats that continue a stored conversation, by the chats' ids.
    private var moves: [ConversationID: (group: StoredConversation, moves: MemberMoves, isComplete: Bool)] = [:]
    /// The stored messages that the export shows as deleted.
    private(set) var deletions: [(conversation: StoredConversation, messages: [Message])] = []
    /// How many of the export's messages and attachments are skipped without that counting as a failure.
    private(set) var leftOut: (messages: Int, attachments: Int) = (0, 0)

    init(history: History, client: DataClient) {
        self.history = history
        self.client = client
        lastMessageTime = history.lastMessageTime
    }

    /// The lines about earlier imports in the summary that the command prints.
    var lines: [String] {
        guard let name = names.first else { return [] }
        let more = names.count > 1 ? " and \(names.count - 1) more" : ""
        let late = "attachments left out, because their messages were imported without them: \(leftOut.attachments)"
        return ["continues \(name)\(more): \(known) of these messages were there already"]
            + (leftOut.attachments > 0 ? [late] : [])
    }

    /// The most by which the times of an earlier import can differ because it used another time zone. No two zones are
    /// more than 26 hours apart. Slack's times do not depend on a zone.
    private var maxShift: Int64 { history.product == .slack ? 0 : 26 * 3_600 * Self.second }

    // MARK: Finding the conversation

    /// Gives each chat the id of the stored conversation that it continues, where the export's own ids do not show
    /// that.
    mutating func findContinued() async throws {
        for (index, chat) in history.chats.enumerated() {
            guard let mirror = chat.mirrorID, try await StoredConversation(chat.id, in: client) == nil,
                try await StoredConversation(mirror, in: client) != nil
            else { continue }
            history.continue(mirror, with: index)
        }
        guard history.product != .slack, history.chats.count == 1, let chat = history.chats.first, chat.kind == .group
        else { return }
        if history.product == .telegram, try await StoredConversation(chat.id, in: client) != nil { return }
        guard let best = try await bestMatch(for: chat) else { return history.continue(chat.id) }
        history.continue(best.id)
        // The match is doubtful, or Telegram has given the two chats different ids. Only the operator can say that they
        // are the same chat.
        guard best.verdict == .doubtful || history.product == .telegram else { return }
        throw InputFlaw(
            "this chat shares messages with \(Self.shown(best.name)), but may be another. If it is, \(Self.anew). "
                + "If it is the same, even with renamed contacts, add --into \(best.id)")
    }

    /// Returns the imported conversation whose messages match the chat's best. Ids cannot tell which conversation a
    /// newer export continues: a WhatsApp chat has no id, and a Telegram group gets a new id when it becomes a
    /// supergroup.
    private mutating func bestMatch(for chat: RoostImport.Chat) async throws -> (
        id: ConversationID, name: String, verdict: Overlap.Verdict, rank: Int
    )? {
        let ids = try await Import.conversations(in: client).filter {
            $0.importedProduct == history.product
        }
        guard !ids.isEmpty, let start = chat.times?.lowerBound else { return nil }
        let blank = try Overlap(of: chat, in: history)
        let shift = maxShift
        var best: (id: ConversationID, name: String, verdict: Overlap.Verdict, rank: Int)?
        for id in ids {
            guard let stored = try await StoredConversation(id, in: client) else { continue }
            // The usernames of the placeholder accounts for a WhatsApp chat's senders depend on the chat's id.
            history.continue(id)
            lookUpAccounts()
            var overlap = blank
            var later = 0
            let name = stored.name ?? ""
            overlap.accounts = accounts
            try await stored.scan(from: start - shift) {
                try overlap.add($0)
                later += $0.sentAt > start + shift || overlap.known > 0 ? 1 : 0
                return later < 400
            }
            try overlap.finish()
            let verdict = id == chat.id ? .same : overlap.verdict(name: name, members: stored.members.count)
            guard verdict != .other else { continue }
            // If a chat was imported several times, the import that agrees with the current options ranks first.
            let rank = overlap.known + (try await objection(to: overlap, in: name) == nil ? 1 << 32 : 0)
            if (verdict, rank) > (best?.verdict ?? .other, best?.rank ?? 0) { best = (id, name, verdict, rank) }
        }
        return best
    }

    /// Reuses the placeholder accounts of bots that post under several names. An earlier import may have made a single
    /// account for such a bot, with the first of its names. The sender of that name keeps the account.
    func findBots() async throws {
        for (index, person) in history.people.enumerated() where person.account == nil {
            guard let bot = history.botUsername(of: person),
                try await Import.displayName(of: bot, in: client) == person.name,
                try await Import.displayName(of: history.username(of: person), in: client) == nil
            else { continue }
            history.mergeWithBot(index)
        }
    }

    private mutating func lookUpAccounts() {
        accounts = history.people.map { UsernameRules.userID(named: history.username(of: $0)) }
    }

    /// Returns whether the cluster already has any of the export's chats. Call `findContinued` first.
    func continuesAny() async throws -> Bool {
        for chat in history.chats where try await stored(chat) != nil { return true }
        return false
    }

    private func members(of chat: RoostImport.Chat) -> [UserID] {
        history.usernames(in: chat).compactMap(UsernameRules.userID(named:))
    }

    private func stored(_ chat: RoostImport.Chat) async throws -> StoredConversation? {
        let members = chat.kind == .direct ? members(of: chat) : []
        guard members.count <= 2, let first = members.first, let last = members.last else {
            return try await StoredConversation(chat.id, in: client)
        }
        return try await StoredConversation(ConversationID(direct: first, last), in: client)
    }

    // MARK: Comparing

    /// Refuses options that contradict an earlier import, and finds out what is left to do.
    mutating func check() async throws {
        lookUpAccounts()
        for (index, chat) in history.chats.enumerated() {
            guard let stored = try await stored(chat) else { continue }
            try await compare(index, members: members(of: chat), with: stored)
            continued.append(stored)
        }
        guard !doubtful.isEmpty else { return }
        var isOutdated = false
        for stored in continued where !isOutdated {
            try await stored.scan(from: lastMessageTime + Self.second) { _ in
                isOutdated = true
                return false
            }
        }
        for (group, removed) in doubtful {
            if isOutdated { noteKept(removed, in: group) } else { try await restrict(group, removing: removed) }
        }
    }

    private mutating func compare(_ index: Int, members: [UserID], with stored: StoredConversation) async throws {
        let chat = history.chats[index]
        let name = stored.name ?? chat.name
        var overlap = try Overlap(of: chat, in: history)
        overlap.accounts = accounts
        if let start = chat.times?.lowerBound {
            try await stored.scan(from: start - maxShift) {
                try overlap.add($0)
                return overlap.known < chat.count
            }
            try overlap.finish()
        }
        if let objection = try await objection(to: overlap, in: name) {
            let mayBeNew = history.product != .slack && history.chats.count == 1
            throw InputFlaw(objection + (mayBeNew ? ", or \(Self.anew)" : "") + "; nothing was imported")
        }
        var continuation =
            overlap.isComplete
            ? Import.Continuation(lastEvent: 0, start: 0) : try await self.continuation(of: stored, name, overlap)
        let references = try await references(of: chat, in: stored)
        continuation.originals = history.resolve(references, of: index)
        deletions.append((stored, references.deleted))
        if let placed = try await moves(in: index, members: members, stored: stored, overlap) {
            moves[chat.id] = (stored, placed, overlap.isComplete)
        }
        let moved = Set(history.moves(in: history.chats[index]).map(\.user))
        let former = members.count { stored.members[$0]?.isCurrent == false && !moved.contains($0) }
        if !overlap.isComplete { continuation.readers = try await stored.readers() }
        continuations[chat.id] = continuation
        if history.product == .slack, chat.kind != .direct {
            let bringsMessages = overlap.newMessages(from: continuation.start) > 0
            try await follow(chat, members: members, in: stored, bringsMessages: bringsMessages)
        }
        let hasMembers = members.allSatisfy { user in
            stored.members[user].map { !$0.isCurrent || $0.readSeq >= overlap.lastSeq } ?? false
        }
        leftOut.messages += history.skip(overlap, of: index, start: continuation.start, hasMembers: hasMembers)
        leftOut.attachments += overlap.late.attachments
        known += overlap.known
        names.append(Self.shown(name))
        history.rename(index, to: name)
        for (kind, count) in [
            ("messages that keep the text that they have", overlap.late.texts),
            ("reactions to messages that were imported with others, left out", overlap.late.reactions),
            ("former members, not added again", former),
            ("conversations that keep the name that they have", history.product == .slack && name != chat.name ? 1 : 0),
        ] {
            history.note(kind, count: count, at: Self.shown(name))
        }
    }

    /// Changes the members of stored conversations as far as that must precede the new messages. Returns the
    /// departures and returns that are left, by the chats' ids.
    func changeMembers() async throws -> [ConversationID: MemberMoves] {
        for (group, removed) in restrictions { try await group.restrict(removing: removed) }
        var left: [ConversationID: MemberMoves] = [:]
        for chat in history.chats {
            if var placed = moves[chat.id] {
                try await placed.group.apply(&placed.moves, all: placed.isComplete)
                left[chat.id] = placed.moves
            } else if continuations[chat.id] == nil, !chat.moves.isEmpty {
                left[chat.id] = MemberMoves(history.moves(in: chat), in: chat.id)
            }
        }
        return left
    }

    private func references(of chat: RoostImport.Chat, in stored: StoredConversation) async throws -> References {
        var references = References(of: chat, in: history)
        guard !references.isComplete else { return references }
        try await stored.scan(from: references.start) {
            references.add($0)
            return !references.isComplete
        }
        return references
    }

    /// Returns where the import resumes in a stored conversation. Times must rise within a conversation, so its last
    /// event decides which messages can still be added.
    private func continuation(of stored: StoredConversation, _ name: String, _ overlap: Overlap) async throws
        -> Import.Continuation
    {
        let (lastEvent, lastMessage) = try await stored.end()
        let tolerance = history.product.precision + Self.second
        var continuation = Import.Continuation(lastEvent: lastEvent, start: lastEvent - tolerance)
        let overtaken = overlap.newMessages(from: lastMessage - tolerance, through: continuation.start - 1)
        guard overtaken > 0, history.product != .whatsapp else { return continuation }
        // An earlier import may have stored an edit under the edit's own time, long after the export's last message.
        // Such an edit must not keep the messages before it from being added.
        var lastEdit: Int64 = 0
        try await stored.scan(from: 0) {
            lastEdit = max(lastEdit, $0.state?.editedAt ?? 0)
            return true
        }
        guard lastEdit >= continuation.start else { return continuation }
        continuation.start = lastMessage - tolerance
        history.note(
            "messages that are dated later, after an edit that was there already", count: overtaken,
            at: Self.shown(name))
        return continuation
    }

    /// Makes a stored Slack channel as restricted as it is in the export, so that only the members whom the export
    /// lists can read a private channel's new messages. A private conversation is never made public.
    private mutating func follow(
        _ chat: RoostImport.Chat, members: [UserID], in stored: StoredConversation, bringsMessages: Bool
    ) async throws {
        let name = Self.shown(stored.name ?? chat.name)
        let isOpen = try await stored.isOpen()
        guard chat.kind == .group else {
            return history.note("public channels that stay private", count: isOpen ? 0 : 1, at: name)
        }
        let current = stored.members.filter(\.value.isCurrent).keys
        let unlisted = Set(current).subtracting(members).sorted()
        guard isOpen || chat.listsMembers && !unlisted.isEmpty else { return }
        // Without a list of members, removing anybody would be a guess, and no import brings a former member back.
        guard chat.listsMembers || unlisted.isEmpty else {
            throw InputFlaw(
                "\(name) has become private, but the export does not list its members, so it cannot tell who may go on "
                    + #"reading: put their Slack ids into the channel's "members" in groups.json or channels.json; "#
                    + "nothing was imported")
        }
        let end = try await stored.end()
        history.note("open groups that are private in the export, made private", count: isOpen ? 1 : 0, at: name)
        if isOpen || bringsMessages {
            try await restrict(stored, removing: unlisted)
        } else if end.lastEvent <= lastMessageTime + Self.second {
            doubtful.append((stored, unlisted))
        } else {
            noteKept(unlisted, in: stored)
        }
    }

    private mutating func restrict(_ group: StoredConversation, removing users: [UserID]) async throws {
        restrictions.append((group, users))
        for user in users {
            let username = try await Import.identity(of: user, in: client)?.username ?? user.description
            history.note(
                "members who are not in the export, removed", at: "\(username) from \(Self.shown(group.name ?? ""))")
        }
    }

    private func noteKept(_ users: [UserID], in group: StoredConversation) {
        history.note(
            "members who are not in the export, kept because the cluster has something newer", count: users.count,
            at: Self.shown(group.name ?? ""))
    }

    private func objection(to overlap: Overlap, in name: String) async throws -> String? {
        if overlap.isShifted {
            return
                "\(Self.shown(name)) was imported with another --timezone, and its times cannot be changed: use that one"
        }
        for (index, sender) in overlap.senders.sorted(by: { $0.key < $1.key }) where accounts[index] != sender {
            let person = history.people[index]
            guard !history.formerUsernames(of: person).contains(where: { UsernameRules.userID(named: $0) == sender }),
                let owner = try await Import.identity(of: sender, in: client)?.username
            else { continue }
            let option = "--user '\(Console.harmless(person.key, inOneLine: true))=\(owner)'"
            return "the messages of \(Self.shown(person.name)) in \(Self.shown(name)) belong to the account \(owner), "
                + "and cannot be moved: use the same --user options as before, or \(option)"
        }
        return nil
    }

    private static func shown(_ name: String) -> String { "\"\(Console.harmless(name, inOneLine: true))\"" }
}
