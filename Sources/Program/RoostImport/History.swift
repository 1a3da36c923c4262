package import Foundation
package import RoostModel

/// What another product has exported: its people, its chats, and notes on what cannot be imported. The messages' texts
/// wait in a temporary file until `part(at:size:)` turns them into records for `roost import`.
package final class History {
    package typealias Product = ImportedProduct
    package enum DateOrder: String, CaseIterable, Sendable { case dmy, mdy, ymd }

    package struct Options {
        package var zone: TimeZone?
        package var dates: DateOrder?
        /// The existing accounts that the operator has chosen with `--user`: their usernames, by a sender's name or id
        /// in the export.
        package var accounts: [String: String] = [:]
        /// The usernames of placeholders that do not get a generated one, by the people's ids in the export.
        package var placeholders: [String: String] = [:]
        /// The name for a WhatsApp chat, whose file does not contain one.
        package var name: String?
        /// The usernames of further members to add, if the export has only one chat.
        package var members: [String] = []
        /// The names or ids of the people who are still in their chats, where the notices leave that open.
        package var stillIn: [String] = []
        /// The names or ids of the people who have left.
        package var left: [String] = []
        package var now = Date()
        package init() {}
    }

    package struct Person {
        /// The product's id for the person, or else their name.
        package var key: String
        package var name: String
        /// The existing account that the operator has chosen for the person.
        package var account: String?
        package var messages = 0
        var hasID: Bool
        /// Whether the person gets a guest's account, if the import creates one for them.
        package var isGuest: Bool
        /// The names by which the option `--user` may refer to the person. The list is empty while the person is known
        /// only from a mention.
        var names: [String] = []
        /// The id of the bot, if this is one of the names that a bot posts under.
        var bot: String?
        /// The username of the person's placeholder, if it is not a generated one.
        var placeholder: String?
        package var standing = Standing.active

        /// Whether the person can own a group. An existing account counts as it is here, not as in the export.
        var isFitOwner: Bool { !isGuest && (account != nil || standing == .active) }
    }

    /// What an export says of somebody, which their new account keeps.
    package enum Standing { case active, deactivated, bot }

    package let product: Product
    package private(set) var people: [Person] = []
    package private(set) var chats: [Chat] = []
    package private(set) var fileCount = 0
    /// The error if `--user` names somebody whom the export does not know. Only an import that continues an earlier one
    /// may go on despite it.
    package private(set) var unknownUser: InputFlaw?
    /// The ids and names of people whom the export lists, but who are in none of its chats.
    var bystanders: Set<String> = []
    /// The names and ids of the members whom `--left` names.
    var namedLeavers: Set<String> = []
    package let options: Options
    let archive: any Archive
    let spool = Spool()
    private var accounts: [String: String]
    private var indexes: [String: Int] = [:]
    private var remarks: [String: (count: Int, places: [String], isCut: Bool)] = [:]
    private var count = 0
    private let progress: (Int) -> Void

    init(_ archive: any Archive, from product: Product, options: Options, progress: @escaping (Int) -> Void = { _ in })
        throws
    {
        self.archive = archive
        self.product = product
        self.options = options
        self.progress = progress
        accounts = Dictionary(options.accounts.map { ($0.key.visible, $0.value) }, uniquingKeysWith: min)
        try read()
        // A person who is mentioned before the export tells their name was not matched with their chosen account. Now
        // their id is known, so the export is read again in that case.
        let (byKey, absent) = try checkAccounts()
        if people.contains(where: { $0.account != byKey[$0.key] }) {
            accounts = byKey
            people = []
            chats = []
            indexes = [:]
            remarks = [:]
            fileCount = 0
            count = 0
            try read()
        }
        noteAbsent(absent)
        for person in people where person.isGuest {
            note(
                "guests and people of other organisations, whose new accounts are guests", at: JSON.quoted(person.name))
        }
        let end = lastMessageTime
        for chat in chats {
            for entry in chat.entries where entry.edited > end && product != .whatsapp {
                note(
                    "edits after the export's last message, dated earlier",
                    at: "\(JSON.quoted(chat.name)), \(entry.number)")
            }
        }
        for name in options.members {
            guard onlyGroup != nil else {
                throw InputFlaw("--member needs an export with exactly one group or channel")
            }
            chats[0].members.append(people.count)
            people.append(Person(key: name, name: name, account: name, hasID: false, isGuest: false))
        }
        for index in chats.indices { findMoves(in: index) }
    }

    private func read() throws {
        switch product {
        case .whatsapp: try WhatsAppChat.read(into: self)
        case .telegram: try TelegramExport(history: self).read()
        case .slack: try SlackExport(history: self).read()
        }
    }

    package var messageCount: Int { chats.reduce(0) { $0 + $1.count } }

    /// The time of the export's last message, in microseconds since 1970. The export may end there, so later edits are
    /// dated earlier. An edit with a later time would leave no room for the messages of the next export.
    package var lastMessageTime: Int64 { chats.compactMap { $0.times?.upperBound }.max() ?? 0 }

    /// A report of what the import leaves out or changes, with one line for each kind.
    package var notes: [String] {
        var remarks = remarks
        let unlinked = chats.flatMap { chat in
            chat.missingOriginals.keys.sorted().prefix(10).map {
                "\(JSON.quoted(chat.name)), \(chat.entries[$0].number)"
            }
        }
        let count = chats.reduce(0) { $0 + $1.missingOriginals.count }
        if count > 0 { remarks["replies whose original is missing"] = (count, Array(unlinked.prefix(10)), count > 10) }
        let leavers = chats.flatMap { chat in
            chat.leavers.map { "\(JSON.quoted($0.name)) from \(JSON.quoted(chat.name))" }
        }
        if !leavers.isEmpty {
            remarks["people who left or were removed"] = (leavers.count, Array(leavers.prefix(10)), leavers.count > 10)
        }
        return remarks.sorted { $0.key < $1.key }.map { kind, found in
            "\(kind): \(found.count) (\(found.places.joined(separator: "; "))\(found.isCut ? "; …" : ""))"
        }
    }

    package func note(_ kind: String, count: Int = 1, at place: @autoclosure () -> String) {
        guard count > 0 else { return }
        remarks[kind, default: (0, [], false)].count += count
        if remarks[kind]?.places.count ?? 0 < 10 {
            remarks[kind]?.places.append(place())
        } else {
            remarks[kind]?.isCut = true
        }
    }

    // MARK: People

    /// Returns a person's index in `people`, and adds the person if they are new.
    /// - Parameter label: the name that a mention shows for the person, which the mention's writer may have chosen.
    func person(id: String?, name: String?, isGuest: Bool, aliases: [String] = [], label: String? = nil) -> Int {
        let key = id ?? name?.visible ?? "unknown"
        let names = { (name.map { [$0] + aliases } ?? []).map(\.visible) }
        if let index = indexes[key] {
            if let name, people[index].names.isEmpty {
                people[index].name = name.visible
                people[index].names = names()
            }
            if isGuest { people[index].isGuest = true }
            return index
        }
        var person = Person(
            key: key, name: (name ?? label)?.visible ?? key, hasID: id != nil, isGuest: isGuest, names: names())
        person.account = match(for: person).flatMap { accounts[$0] }
        person.placeholder = id.flatMap { options.placeholders[$0] }
        indexes[key] = people.count
        people.append(person)
        return people.count - 1
    }

    func persona(named name: String, of bot: String) -> Int {
        let index = person(id: "\(bot) \(name.visible)", name: name, isGuest: false)
        people[index].bot = bot
        people[index].standing = .bot
        return index
    }

    func set(_ standing: Standing, of person: Int) { people[person].standing = standing }

    /// Notes that a guest of the export already has a member's account. An import changes no account, so the person
    /// stays a member.
    package func keepAsMember(_ index: Int) {
        people[index].isGuest = false
        note(
            "guests whose accounts exist, and stay members until an admin makes them guests",
            at: username(of: people[index]))
    }

    /// Makes one of the names that a bot posts under use the placeholder account of the bot itself.
    package func mergeWithBot(_ index: Int) { people[index].key = people[index].bot ?? people[index].key }

    /// Returns the accounts to which an import by version 1.1 may have given this person's messages, because that
    /// version treated all names of a bot as one person. The first is the bot's placeholder account.
    package func formerUsernames(of person: Person) -> [String] {
        guard let placeholder = botUsername(of: person) else { return [] }
        let others = people.filter { $0.bot == person.bot && $0.key != person.key || $0.key == person.bot }
        return [placeholder] + others.compactMap(\.account)
    }

    /// Returns the placeholder account of the bot that posts under this person's name, if a bot does.
    package func botUsername(of person: Person) -> String? {
        person.bot.map { username(of: Person(key: $0, name: $0, hasID: true, isGuest: false)) }
    }

    func isChosen(_ name: String, id: String?) -> Bool { accounts[name.visible] ?? accounts[id ?? ""] != nil }

    private func match(for person: Person) -> String? { ([person.key] + person.names).first { accounts[$0] != nil } }

    /// Returns the chosen accounts by people's keys. It also returns the accounts whose name in `--user` matches nobody
    /// in the chats, by that name.
    private func checkAccounts() throws -> (byKey: [String: String], absent: [String: String]) {
        var byKey = [String: String]()
        var absent = [String: String]()
        let byMatch = Dictionary(grouping: people, by: match)
        for (name, account) in accounts.sorted(by: { $0.key < $1.key }) {
            let keys = byMatch[name]?.map(\.key) ?? []
            guard let key = keys.first else {
                absent[name] = account
                continue
            }
            guard keys.count == 1 else {
                throw InputFlaw(
                    "several people are called \(JSON.quoted(name)): give --user one of their ids instead, "
                        + keys.joined(separator: " or "))
            }
            byKey[key] = account
        }
        return (byKey, absent)
    }

    private func noteAbsent(_ absent: [String: String]) {
        for (name, account) in absent.sorted(by: { $0.key < $1.key }) {
            note("--user options for people who are in no chat of this export, not used", at: JSON.quoted(name))
            guard unknownUser == nil, !bystanders.contains(name) else { continue }
            let names = people.filter { !$0.names.isEmpty }.prefix(30).map { JSON.quoted($0.name) }
            let advice = onlyGroup == nil ? "" : ". For somebody who has never written, use --member \(account)"
            unknownUser = InputFlaw(
                "--user names \(JSON.quoted(name)), who is not in the export. It has \(names.joined(separator: ", "))"
                    + advice)
        }
    }

    /// Returns the username of the person's chosen account, or else of a placeholder account. For a person without an
    /// id, the placeholder is specific to the export's chat, because the same name elsewhere may be another person.
    package func username(of person: Person) -> String {
        if let chosen = person.account ?? person.placeholder { return chosen }
        let scope = person.hasID ? nil : product == .whatsapp ? chats.first?.id.description ?? "" : namelessScope
        return Self.generatedUsername(of: person.key, from: product, within: scope)
    }

    /// - Parameter scope: what tells people with the same key apart, or nil if the key is the product's id.
    package static func generatedUsername(of person: String, from product: Product, within scope: String? = nil)
        -> String
    {
        func plain(_ text: String) -> String {
            let letters = text.decomposedStringWithCanonicalMapping.lowercased().utf8.filter { $0 < 0x80 }
            let words = letters.split { !(0x61...0x7a).contains($0) && !(0x30...0x39).contains($0) }
            return words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "-")
        }
        let key = plain(person)
        if scope == nil, key == person.lowercased(), key.count <= 40 { return "\(product)-\(key)" }
        let hash = UUID128.derived("\(product) \(scope ?? "") \(person)").description.suffix(10)
        return "\(key.isEmpty ? product.rawValue : String(key.prefix(32)))-\(hash)"
    }

    /// A text that distinguishes this export from others. It goes into the placeholder usernames of people without an
    /// id.
    var namelessScope = ""

    // MARK: Chats

    func add(_ draft: Draft, to chat: inout Chat, at place: @autoclosure () -> String) throws {
        guard draft.time >= 0, draft.time <= latestTime else {
            throw InputFlaw("\(place()): its time is before 1970 or in the future: check --timezone and this clock")
        }
        var draft = draft
        if let edited = draft.edited, edited <= draft.time || edited > latestTime { draft.edited = nil }
        let pieces = draft.pieces
        if pieces.count > 1 { note("long messages that are split", at: place()) }
        for piece in pieces {
            let (text, reactions) = fields(of: piece, at: place)
            chat.append(piece, spooled: try spool.append(text), reactions: reactions)
            people[piece.sender].messages += 1
            fileCount += piece.attachments.count
        }
        count += 1
        if count % 10_000 == 0 { progress(count) }
    }

    func add(_ chat: consuming Chat) {
        for sender in chat.finish(history: self) { people[sender].messages -= 1 }
        guard !chat.members.isEmpty else { return note("chats without people, left out", at: JSON.quoted(chat.name)) }
        chats.append(chat)
    }

    /// Gives a chat the id of a conversation that was imported before.
    package func `continue`(_ id: ConversationID, with chat: Int = 0) { if !chats.isEmpty { chats[chat].id = id } }

    /// Leaves the messages that the cluster already has of a chat out of the records. Returns the number of further
    /// messages that can no longer be imported.
    /// - Parameters:
    ///   - start: the earliest time of a message that can still be added to the conversation.
    ///   - hasMembers: whether the conversation has all members of the chat, and they have read its messages.
    package func skip(_ overlap: Overlap, of index: Int, start: Int64, hasMembers: Bool) -> Int {
        let continuation = Continuation(
            of: chats[index], from: product, overlap: overlap, start: start, hasMembers: hasMembers)
        chats[index].continuation = continuation
        note(
            "titles of topics, left out because later messages were imported without them",
            count: continuation.omitted.count, at: JSON.quoted(chats[index].name))
        return continuation.omitted.count
    }

    /// Links replies to the messages that they refer to, where only the cluster has those. Returns the cluster's seqs
    /// of those messages, by the seqs of their replies in the records.
    package func resolve(_ references: References, of index: Int) -> [UInt64: UInt64] {
        var originals: [UInt64: UInt64] = [:]
        for (reply, number) in chats[index].missingOriginals {
            guard let original = references.found[number] else { continue }
            originals[UInt64(reply + 1)] = original.seq
            chats[index].missingOriginals[reply] = nil
            chats[index].storedOriginals[reply] = original
        }
        for message in references.deleted {
            note(
                "messages that were imported before and are deleted in the export, deleted",
                at: "\(JSON.quoted(chats[index].name)), seq \(message.seq)")
        }
        return originals
    }

    /// Gives the first chat a new id, so that it becomes a separate conversation even if the same file was imported
    /// before with other options.
    package func separate() {
        guard let chat = chats.first else { return }
        let accounts = people.map { $0.account ?? "" }.joined(separator: " ")
        chats[0].id = ConversationID(
            importedFrom: product, key: "\(chat.id) \(chat.times?.lowerBound ?? 0) \(fileCount) \(accounts)")
    }

    package func rename(_ chat: Int, to name: String) { chats[chat].name = name }

    func set(_ moves: [Chat.Move], doubts: [(person: Person, line: Int)], in chat: Int) {
        chats[chat].moves = moves
        chats[chat].doubts = doubts
    }

    var latestTime: Int64 { Int64(options.now.timeIntervalSince1970 * 1e6) }

    /// Converts a local time to microseconds since 1970. When the clocks go back and an hour comes twice, the first is
    /// taken, unless that is before `earliest`.
    /// - Parameter local: the seconds since 1970 as the clock of the export's time zone shows them.
    func time(local: Int64, earliest: Int64, in file: String) throws -> Int64 {
        guard let zone = options.zone else {
            throw InputFlaw("\(file) does not tell its time zone: name it, as in --timezone Europe/Berlin")
        }
        func offset(at time: Int64) -> Int64 {
            Int64(zone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(time))))
        }
        let before = offset(at: local - 86_400)
        let after = offset(at: local + 86_400)
        let times = before == after ? [] : [before, after].filter { offset(at: local - $0) == $0 }.map { local - $0 }
        // Messages may be a few minutes out of order.
        return (times.first { $0 + 600 >= earliest / 1_000_000 } ?? times.last ?? local - before) * 1_000_000
    }
}

extension Unicode.Scalar {
    /// Whether this is a direction mark or a similar invisible character, which phones put around dates, names and
    /// numbers.
    var isInvisibleMark: Bool { value >= 0x61c && (properties.isBidiControl || value == 0xfeff || value == 0x200b) }
}

extension String {
    /// The text as somebody would type it: without invisible marks, and with plain spaces and hyphens.
    var visible: String {
        let scalars = unicodeScalars.filter { !$0.isInvisibleMark }
        let words = scalars.split { $0.properties.isWhitespace }
        return words.map { String(String.UnicodeScalarView($0.map { $0 == "\u{2011}" ? "-" : $0 })) }.joined(
            separator: " ")
    }
}
