internal import Foundation
package import RoostModel

/// Turns an export into the records that `roost import` reads. They come in parts, each of which is a complete input
/// file, so that memory does not grow with the size of a chat.
extension History {
    package struct Part {
        /// The records, as JSON Lines.
        package var records: [UInt8] = []
        /// Whether this part's chat continues in the next part, and so must not get its members yet.
        package var goesOn = false
        package var messages = 0
        /// The number of messages from earlier parts that are repeated, because this part replies to them or edits
        /// them.
        package var repeats = 0
        /// The number of messages that need no record, because the cluster has them already.
        package var skipped: Int = 0
        /// For each chat that continues a stored conversation: the time of the chat's first message in this part, and
        /// the cluster's seqs of the messages that are stored already, by their seqs in the records.
        package var continued: [ConversationID: (start: Int64, seqs: [UInt64: UInt64])] = [:]
        /// The paths of the attachments in the export, by their `file_id`.
        var attached: [String: String] = [:]

        fileprivate mutating func write(_ line: String) { records += (line + "\n").utf8 }
    }

    /// Where the next part begins.
    package struct Bookmark {
        fileprivate var chat = 0
        fileprivate var entry = 0
        /// The time of the chat's last event so far, in microseconds since 1970.
        fileprivate var time: Int64 = 0
        /// The indexes of the messages whose edit is later than `time`, and so is left to a later part.
        fileprivate var edits: [Int] = []
        /// The thread of each of the chat's messages, as `Chat.threads(of:)` returns it.
        fileprivate var threads: [Int64] = []
        package init() {}
    }

    private static let maxPartBytes = 8 << 20
    private static let messagesPerPart = 5_000
    /// Every part of a chat repeats its members. A part of a large group has this many messages for each member, so
    /// that the repetitions stay a small share of the work.
    private static let messagesPerMember = 8
    private static let maxReacting = 1_024

    /// Returns the records of the placeholder accounts, which stand for the export's people. They have no password, and
    /// their `created_at` is 0, unlike that of anybody who signs up.
    package func users(without present: Set<String> = []) -> [UInt8] {
        var known = present
        let guests = Set(people.filter(\.isGuest).map { username(of: $0) })
        var part = Part()
        for person in people where person.account?.contains(":") != false {
            let account = username(of: person)
            guard known.insert(account).inserted else { continue }
            let names = #""username":\#(JSON.quoted(account)),"name":\#(JSON.quoted(person.name))"#
            var line = #"{"record":"user",\#(names),"guest":\#(guests.contains(account))"#
            if person.account == nil {
                let origin = JSON.quoted("\(product):\(person.hasID && person.bot == nil ? person.key : account)")
                line += #","stands_for":\#(origin),"# + (person.standing == .bot ? #""bot":true"# : #""joined":false"#)
                if person.standing == .deactivated { line += #","disabled":true"# }
            }
            part.write(line + "}")
        }
        return part.records
    }

    /// Returns the usernames of a chat's members, each once and the owner first.
    package func usernames(in chat: Chat) -> [String] {
        var seen: Set<String> = []
        let members = chat.members.map { people[$0] }
        let fit = members.filter(\.isFitOwner)
        return (fit.filter { $0.account ?? $0.placeholder != nil } + fit + members).map(username).filter {
            seen.insert($0).inserted
        }
    }

    /// Returns the next part and advances the bookmark. Returns nil after the last part.
    /// - Parameter fixedSize: the most messages in a part, in place of the usual number.
    package func part(at mark: inout Bookmark, size fixedSize: Int? = nil) throws -> Part? {
        guard mark.chat < chats.count else { return nil }
        var part = Part()
        var directs: Set<Set<String>> = []
        while mark.chat < chats.count, part.records.count < Self.maxPartBytes {
            let chat = chats[mark.chat]
            if chat.continuation?.isComplete == true {
                part.skipped += chat.count
                mark.chat += 1
                continue
            }
            let size = fixedSize ?? max(Self.messagesPerPart, Self.messagesPerMember * chat.members.count)
            guard part.records.isEmpty || part.messages + chat.count <= size else { break }
            // Several people of the export may map to one account, so that their direct chats become one conversation.
            // Such chats go into separate parts.
            if chat.kind == .direct, !directs.insert(Set(chat.members.map { username(of: people[$0]) })).inserted {
                break
            }
            var next = (mark: mark, part: Part())
            try write(chat, from: &next.mark, size: size, to: &next.part)
            guard part.records.isEmpty || !next.part.goesOn else { break }
            part.records += next.part.records
            part.attached.merge(next.part.attached) { first, _ in first }
            part.messages += next.part.messages
            part.repeats += next.part.repeats
            part.skipped += next.part.skipped
            part.continued.merge(next.part.continued) { first, _ in first }
            part.goesOn = next.part.goesOn
            mark = next.mark
            if part.goesOn { break }
            mark.chat += 1
            mark.entry = 0
            mark.time = 0
        }
        return part
    }

    /// Puts the attachments into an empty directory, each under its `file_id`.
    package func unpackAttachments(of part: Part, into directory: String) throws {
        for (id, path) in part.attached { try archive.copy(path, to: "\(directory)/\(id)") }
    }

    package var onlyGroup: ConversationID? { chats.count == 1 && chats[0].kind != .direct ? chats[0].id : nil }

    // MARK: Writing

    private func write(_ chat: Chat, from mark: inout Bookmark, size: Int, to part: inout Part) throws {
        writeHead(of: chat, to: &part)
        if mark.entry == 0 { mark.threads = chat.threads(of: product) }
        let start = mark.entry
        let stored = chat.continuation?.matches
        let omitted = chat.continuation?.omitted ?? []
        var times = [Int64]()
        var bytes = 0
        for entry in chat.entries[start...].prefix(size) where bytes < Self.maxPartBytes {
            mark.time = max(mark.time + 1, entry.time)
            times.append(mark.time)
            bytes += Int(entry.length) + (entry.replyTo == Chat.Entry.none ? 0 : 1_000)
        }
        mark.entry += times.count
        part.goesOn = mark.entry < chat.count
        part.messages = times.count
        // The chat's last message is always included, because the members' read marks follow from it.
        let own = (start..<mark.entry).filter {
            !omitted.contains($0) && (chat.continuation?.needsLine($0) != false || $0 == chat.count - 1)
        }
        mark.edits += own.filter { chat.entries[$0].edited > 0 && stored?[$0]?.lacksEdit != false }
        let end = mark.time
        let goesOn = part.goesOn
        let edits = Set(mark.edits.filter { !goesOn || chat.entries[$0].edited <= end })
        mark.edits.removeAll(where: edits.contains)
        let originals = (own + edits).map { Int(chat.entries[$0].replyTo) }.filter { $0 >= 0 && !omitted.contains($0) }
        let roots = (own + edits).map { [threads = mark.threads] in Int(threads[$0]) - 1 }.filter { $0 >= 0 }
        let repeated = edits.union(originals).union(roots).subtracting(own)
        part.repeats = repeated.count
        part.skipped = times.count - own.count
        if stored != nil { part.continued[chat.id] = (times.first ?? 0, [:]) }
        var names: [Int32: String] = [:]
        for index in (own + repeated).sorted() {
            let entry = chat.entries[index]
            let isOwn = !repeated.contains(index)
            let sender = names[entry.sender] ?? JSON.quoted(username(of: people[Int(entry.sender)]))
            names[entry.sender] = sender
            try writeMessage(
                index, of: chat, sender: sender, time: index >= start ? times[index - start] : entry.time, isOwn: isOwn,
                isEdit: edits.contains(index), thread: mark.threads[index], to: &part)
        }
        // The import gives each edit, pin, reaction and poll result a microsecond of its own, so time is reserved for
        // them here. All but the edits come after the part's messages.
        let marked = own.count { chat.entries[$0].reactions > 0 }
        mark.time += Int64(
            6 * edits.count + 5 * marked + own.count { chat.entries[$0].isClosedPoll }
                + min(chat.pinned.count, times.count))
    }

    /// Writes the record of one message.
    /// - Parameter isOwn: false for a message that is repeated only because another record replies to it, or because of
    ///   its edit.
    private func writeMessage(
        _ index: Int, of chat: Chat, sender: String, time: Int64, isOwn: Bool, isEdit: Bool, thread: Int64,
        to part: inout Part
    ) throws {
        let entry = chat.entries[index]
        let stored = chat.continuation?.matches[index]
        let fields = try spooled(entry)
        let needsOtherID = chat.continuation?.needsOtherID(index, in: chat) == true
        let other = try stored?.id ?? (needsOtherID ? otherID(of: entry) : nil)
        let id = other?.description ?? String(decoding: fields[0], as: UTF8.self)
        if let stored { part.continued[chat.id]?.seqs[UInt64(index + 1)] = stored.seq }
        // An edit also replaces the message's `reply_to`, mentions and attachments, so its record needs all of them.
        let isWhole = isOwn && stored?.lacksResult != false || isEdit
        var line = #"{"record":"message","conversation_id":"\#(chat.id)","id":"\#(id)","seq":\#(index + 1)"#
        line += #","sender_id":\#(stored.map { "\"\($0.sender)\"" } ?? sender),"sent_at":\#(Self.seconds(time))"#
        if isEdit { line += #","edited_at":\#(Self.seconds(entry.edited))"# }
        if isWhole, entry.replyTo >= 0 { line += #","reply_to":\#(entry.replyTo + 1)"# }
        if isOwn || isEdit, thread != 0 {
            line += #","thread":\#(thread),"also_in_main":\#(stored?.thread?.isAlsoInMain ?? entry.isAlsoInMain)"#
        }
        if isOwn, stored?.lacksPin ?? chat.pinned.contains(entry.number) { line += #","pinned":true"# }
        part.records += (line + #","silent":true,"content":"#).utf8
        part.records += fields[1]
        if isWhole { part.records += fields[2] }
        // Reactions are left out if the cluster has them already. Repeating them would make the records that follow
        // wait in vain.
        if isOwn, stored?.lacksReactions != false { part.records += fields[3] }
        part.write("}")
        for file in fields.dropFirst(4) where isWhole {
            let path = Data(base64Encoded: Data(file.dropFirst(36))) ?? Data()
            part.attached[String(decoding: file.prefix(36), as: UTF8.self)] = String(decoding: path, as: UTF8.self)
        }
    }

    private func writeHead(of chat: Chat, to part: inout Part) {
        let names = usernames(in: chat)
        var line =
            #"{"record":"conversation","id":"\#(chat.id)","created_at":\#(Self.seconds(chat.times?.lowerBound ?? min(chat.created, latestTime)))"#
        if chat.kind == .direct, names.count <= 2 {
            line += #","type":"\#(names.count == 2 ? "direct" : "self")""#
        } else {
            line += #","type":"\#(chat.kind == .channel ? "channel" : "group")""#
            if !chat.isUnnamed { line += #","name":\#(JSON.quoted(chat.name))"# }
            if let text = chat.description { line += #","description":\#(JSON.quoted(text))"# }
            if chat.isClosed { line += #","closed":true"# }
            if !chat.members.contains(where: { people[$0].isFitOwner }) { line += #","ownerless":true"# }
        }
        // These are the rules of an open group that is made in the web chat.
        part.write(line + (chat.kind == .open ? #","visibility":"open","history":"all","members_add":true}"# : "}"))
        // These memberships only keep a former member from owning the group. The import takes the seqs from `moves`.
        let leavers = Set(chat.leavers.map(username))
        let writers = Set(chat.writers.map { username(of: people[$0]) })
        for name in names {
            var member = #"{"record":"member","conversation_id":"\#(chat.id)","user_id":\#(JSON.quoted(name))"#
            if leavers.contains(name) {
                member += #","memberships":[{"after":0,"through":0}]"#
            } else if writers.contains(name) {
                member += #","has_written":true"#
            }
            part.write(member + "}")
        }
    }

    private static func seconds(_ time: Int64) -> String {
        "\(time / 1_000_000)." + "\(1_000_000 + time % 1_000_000)".dropFirst()
    }

    // MARK: The spool

    /// Returns the lines that `fields(of:at:)` made for a message, from the temporary storage in which they wait.
    func spooled(_ entry: Chat.Entry) throws -> [ArraySlice<UInt8>] {
        try spool.bytes(at: entry.offset, count: Int(entry.length)).split(
            separator: 0x0a, omittingEmptySubsequences: false)
    }

    func messageID(key: String) -> UUID128 { .derived("\(product) message \(key)") }

    func id(of entry: Chat.Entry) throws -> MessageID? {
        MessageID(String(decoding: try spool.bytes(at: entry.offset, count: 36), as: UTF8.self))
    }

    /// Returns an alternative id for a message whose usual id may belong to another message of the conversation.
    func otherID(of entry: Chat.Entry) throws -> MessageID? {
        try id(of: entry).map { MessageID(.version5(namespace: $0.uuid, name: "\(entry.time)".utf8)) }
    }

    /// Returns the text that is spooled for a message, and the number of its reactions. The text has one line each for
    /// the id, the content, further fields and the reactions, and then a line with the id and path of each attachment.
    func fields(of draft: Draft, at place: () -> String) -> (text: String, reactions: Int) {
        let id = messageID(key: draft.key)
        func name(_ person: Int) -> String { JSON.quoted(username(of: people[person])) }
        func list(_ field: String, _ items: some Collection<String>) -> String {
            items.isEmpty ? "" : #","\#(field)":[\#(items.joined(separator: ","))]"#
        }
        var attachments = [String]()
        var paths = ""
        for (index, file) in draft.attachments.enumerated() {
            // The file's id depends on more than the message's id, because another chat may have a message with the
            // same id, which must not get this file.
            let fileID = UUID128.derived(
                "\(id) \(index) \(draft.time) \(people[draft.sender].key) \(file.size) \(file.path.lastPart)")
            let given = file.type.flatMap {
                $0.utf8.count < 200 && $0.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f } ? $0 : nil
            }
            var item = #"{"file_id":"\#(fileID)","name":\#(JSON.quoted(file.path.lastPart)),"size":\#(file.size)"#
            item += #","type":\#(JSON.quoted(given ?? MediaType.of(fileNamed: file.path)))"#
            for (field, value) in [("width", file.width), ("height", file.height), ("duration", file.seconds)] {
                if let value, (1..<1_000_000).contains(value) { item += #","\#(field)":\#(value)"# }
            }
            attachments.append(item + "}")
            paths += "\n\(fileID)" + Data(file.path.utf8).base64EncodedString()
        }
        var reactions: [String: [String]] = [:]
        for (person, emoji) in draft.reactions {
            let user = name(person)
            let spelling = JSON.quoted(Emoji.qualified(emoji))
            if reactions[user]?.contains(spelling) == true { continue }
            if Emoji.isOne(emoji), reactions[user]?.count ?? 0 < 8, reactions.count < Self.maxReacting {
                reactions[user, default: []].append(spelling)
            } else {
                note("reactions that are no Unicode emoji or too many, left out", at: place())
            }
        }
        let mentions = (draft.mentionsAll ? [#""all""#] : []) + Set(draft.mentions.map(name)).sorted()
        note("mentions beyond 50 in a message, kept as text", count: mentions.count - 50, at: place())
        let reacting = reactions.sorted { $0.key < $1.key }.map {
            #"{"user_id":\#($0.key)\#(list("emoji", $0.value))}"#
        }
        let more =
            list("mentions", mentions.prefix(50)) + list("attachments", attachments)
            + (draft.isForwarded ? #","forwarded":true"# : "") + (draft.poll.map { #","poll":"# + $0.json } ?? "")
        let text = "\(id)\n\(JSON.quoted(draft.text))\n\(more)\n\(list("reactions_by_user", reacting))\(paths)"
        return (text, reactions.values.reduce(0) { $0 + $1.count })
    }
}
