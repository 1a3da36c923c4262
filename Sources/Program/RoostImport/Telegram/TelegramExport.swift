internal import Foundation
internal import RoostModel

/// Reads Telegram Desktop's `result.json`, which holds one chat, or an account with all its chats. The file is read one
/// message at a time.
struct TelegramExport {
    /// The fields of a message that are imported, or that can be dropped without losing information.
    private static let usedFields: Set<Substring> = Set(
        """
        id type date date_unixtime edited edited_unixtime from from_id text text_entities rich_message reactions \
        reply_to_message_id photo photo_file_size file file_name file_size thumbnail thumbnail_file_size media_type \
        mime_type width height duration_seconds sticker_emoji poll todo_list place_name address location_information \
        contact_information contact_vcard_file_size game_title game_description game_link invoice_information \
        forwarded_from_id
        """.split(separator: " "))
    /// Descriptions of fields that are not imported, for the summary that tells the user what was left out.
    private static let otherFields: [String: String] = [
        "forwarded_from": "sources of forwarded messages", "saved_from": "sources of saved messages",
        "author": "signatures of posts", "via_bot": "names of the bots that messages were sent through",
        "reply_to_peer_id": "links to originals in other chats", "inline_bot_buttons": "buttons of bots",
        "contact_vcard": "cards of contacts", "performer": "performers of songs", "title": "titles of songs",
        "media_spoiler": "blurring of media", "self_destruct_period_seconds": "timers of media",
        "live_location_period_seconds": "durations of live locations", "paid_stars_amount": "paid media",
        "giveaway_information": "giveaways", "giveaway_results": "giveaways",
    ]

    /// The title of a forum's topic is imported as a message that begins with this prefix.
    static let topicSign: String = "🧵 "

    /// The name for people whose accounts are deleted, and who have none in the export.
    private static let deletedName: String = "Deleted Account"

    let history: History
    private let path: String
    private let reader: JSONReader

    init(history: History) throws {
        let all = history.archive.paths
        let found = all.count == 1 ? all : all.filter { $0.lastPart == "result.json" }
        guard found.count == 1, !found[0].hasSuffix(".html") else {
            throw InputFlaw(
                "\(history.archive.name) must have one result.json: export from Telegram Desktop in the format JSON, not HTML"
            )
        }
        self.history = history
        path = found[0]
        reader = JSONReader(try history.archive.read(found[0]))
    }

    func read() throws {
        var owner: Int?
        guard try readObject(owner: &owner) else {
            throw InputFlaw("\(path) has neither messages nor chats: is it an export from Telegram?")
        }
        try reader.end()
    }

    /// Reads the JSON object of a chat or of an account. Returns false if the object is neither.
    /// - Parameter isLeft: whether the account lists the chat among those that it has left.
    private func readObject(owner: inout Int?, isLeft: Bool = false) throws -> Bool {
        var chat = Chat()
        var head = [String: String]()
        var hasMessages = false
        var hasChats = false
        var first = ""
        var lastTime = Int64(0)
        try reader.fields { key in
            switch key {
            case "name", "type", "id": head[key] = try reader.value().text
            case "personal_information":
                let me = try reader.value()
                let name = [me["first_name"].text, me["last_name"].text].compactMap(\.self).joined(separator: " ")
                if me["user_id"] != .null { owner = person(me["user_id"], name) }
            case "chats", "left_chats":
                hasChats = true
                try reader.fields {
                    guard $0 == "list" else { return try reader.skip() }
                    try reader.items { _ = try readObject(owner: &owner, isLeft: key == "left_chats") }
                }
            case "messages":
                hasMessages = true
                try reader.items {
                    _ = try reader.peek()
                    let line = reader.source.line
                    let entry = try reader.value()
                    if first.isEmpty {
                        first = ["date_unixtime", "date", "from", "text"].map { entry[$0].text ?? "" }.joined(
                            separator: " ")
                        if history.namelessScope.isEmpty { history.namelessScope = first }
                    }
                    try take(entry, line: line, lastTime: &lastTime, into: &chat)
                }
            case "about": try reader.skip()
            default:
                history.note("parts of the export that are no chats, left out", at: JSON.quoted(key))
                try reader.skip()
            }
        }
        if isLeft, let me = owner.map({ history.people[$0] }) {
            chat.add(.person(name: me.name, id: me.key, .left), at: lastTime, line: reader.source.line)
        }
        if hasMessages { finish(&chat, head: head, first: first, owner: owner) }
        return hasMessages || hasChats
    }

    private func finish(_ chat: inout Chat, head: [String: String], first: String, owner: Int?) {
        let type = head["type"] ?? ""
        var key = head["id"].map { "\(type.hasSuffix("group") || type.hasSuffix("channel") ? "group" : "user") \($0)" }
        chat.name = head["name"] ?? (type == "saved_messages" ? "Saved Messages" : "Telegram")
        guard chat.count > 0 else {
            return history.note("chats without messages, left out", at: JSON.quoted(chat.name))
        }
        chat.members = (owner.map { [$0] } ?? []) + chat.members.filter { $0 != owner }
        if ["personal_chat", "bot_chat", "replies", "verification_codes"].contains(type), let id = head["id"] {
            // A chat of two has the id of the other person, who has such chats with many people. So the key must name
            // both sides.
            let me = owner ?? chat.entries.lazy.map { Int($0.sender) }.first { history.people[$0].key != "user\(id)" }
            if history.isChosen(head["name"] ?? "", id: "user\(id)") { join(person(.string(id), head["name"]), &chat) }
            key = me.map { "\(id) with \(history.people[$0].key)" }
            if let me, type == "personal_chat", history.people[me].key.hasPrefix("user") {
                chat.mirrorID = ConversationID(
                    importedFrom: .telegram, key: "\(history.people[me].key.dropFirst(4)) with user\(id)")
            }
            if let me, history.people[me].name != chat.name { chat.name += ", \(history.people[me].name)" }
        }
        chat.kind = type.hasSuffix("channel") ? .channel : .group
        chat.id = ConversationID(importedFrom: .telegram, key: key ?? "\(head["name"] ?? "") \(first)")
        if key != nil, type.hasSuffix("supergroup") || type.hasSuffix("channel") { chat.stableID = chat.id }
        history.add(exchange(&chat, with: Chat()))
    }

    /// Adds a person who may not have written anything to the members, but only if the option `--user` names them.
    private func join(_ person: Int, _ chat: inout Chat) {
        if history.people[person].account != nil, !chat.members.contains(person) { chat.members.append(person) }
    }

    /// Returns the person's index in `History.people`. Telegram has no guests.
    private func person(_ id: JSON, _ name: String?, label: String? = nil) -> Int {
        history.person(id: Self.key(id), name: name, isGuest: false, label: label)
    }

    /// Old exports have a bare number as a person's id where new exports have `user123`.
    private static func key(_ id: JSON) -> String? { id.text.map { id.integer == nil ? $0 : "user\($0)" } }

    // MARK: One entry

    private func take(_ entry: JSON, line: Int, lastTime: inout Int64, into chat: inout Chat) throws {
        var place: String { "\(path), line \(line)" }
        let topic = Self.topicTitle(in: entry)
        guard topic != nil || !["service", "unsupported"].contains(entry["type"].text) else {
            if entry["action"].text == "pin_message", let id = entry["message_id"].integer { chat.pinned.insert(id) }
            if let name = entry["actor"].text, history.isChosen(name, id: entry["actor_id"].text) {
                join(person(entry["actor_id"], name), &chat)
            }
            for notice in Self.notices(in: entry) {
                chat.add(notice, at: try time("date", of: entry, after: lastTime) ?? lastTime, line: line)
            }
            return history.note(
                "notices, left out", at: "line \(line) \(entry["action"].text ?? entry["type"].text ?? "")")
        }
        guard let time = try time("date", of: entry, after: lastTime) else {
            throw InputFlaw("\(place): the message has no date that can be read")
        }
        lastTime = time
        let role = topic == nil ? "from" : "actor"
        let sender = person(entry[role + "_id"], entry[role].text ?? Self.deletedName)
        let key = entry["id"].text ?? "\(time) \(chat.count)"
        var draft = Draft(key: key, number: entry["id"].integer, sender: sender, time: time)
        if let topic {
            // The title becomes a message, because the export gives the topic's messages as replies to this entry.
            draft.text = Self.topicSign + topic
            if let number = draft.number {
                chat.topics.insert(number)
                if entry["action"].text == "topic_created" { chat.forumTopics.insert(number) }
            }
            return try history.add(draft, to: &chat, at: place)
        }
        // Very old exports give 1970 as the edit time of messages that were never edited. `History.add` drops that
        // time.
        draft.edited = try self.time("edited", of: entry, after: time)
        draft.poll = TelegramPoll(entry["poll"])
        // A poll's question never changes, so an edit is ignored. If an earlier import has stored the poll as text, the
        // edit would remove the options from that text.
        if draft.poll != nil { draft.edited = nil }
        if entry["reply_to_peer_id"] == .null { draft.replyTo = entry["reply_to_message_id"].integer }
        if case .object(let fields) = entry {
            draft.isForwarded = fields["forwarded_from"] != nil
            for field in fields.keys.filter({ !Self.usedFields.contains($0[...]) }).sorted() {
                let kind = Self.otherFields[field] ?? "fields of an unknown kind"
                history.note("\(kind), left out", at: "line \(line) \(JSON.quoted(field))")
            }
        }
        let words = text(of: entry["text"] == .null ? entry["text_entities"] : entry["text"], in: &draft)
        draft.text = (media(of: entry, in: &draft, line: line) + [words]).filter { !$0.isEmpty }.joined(separator: "\n")
        if words.isEmpty {
            draft.text = [draft.text, Self.allText(in: entry["rich_message"])].filter { !$0.isEmpty }
                .joined(separator: "\n")
        } else if entry["rich_message"] != .null {
            history.note("layouts of messages, left out", at: "line \(line)")
        }
        if draft.text.isEmpty, draft.attachments.isEmpty {
            history.note("messages of an unknown kind, imported without text", at: "line \(line)")
        }
        for reaction in entry["reactions"].items {
            let recent = reaction["recent"].items
            draft.reactions += recent.map { (person($0["from_id"], $0["from"].text), reaction["emoji"].text ?? "") }
            for (person, _) in draft.reactions { join(person, &chat) }
            if reaction["count"].integer ?? 0 > recent.count {
                history.note("reactions of people whom the export does not name, left out", at: "line \(line)")
            }
        }
        try history.add(draft, to: &chat, at: place)
    }

    /// Returns what a service entry says about members. It lists them by name, and gives only its actor's id.
    private static func notices(in entry: JSON) -> [Notice.Content] {
        let actor = entry["actor"].text?.visible
        let names = entry["members"].items.map { $0.text?.visible }
        switch entry["action"].text {
        case "remove_members":
            // Somebody who leaves removes themselves. A named actor may also have removed a namesake.
            return names.map {
                .person(name: $0 ?? deletedName, id: $0 == nil && actor == nil ? key(entry["actor_id"]) : nil, .left)
            }
        case "invite_members":
            return names.compactMap(\.self).map {
                .person(name: $0, id: $0 == actor ? key(entry["actor_id"]) : nil, .joined)
            }
        case "join_group_by_link", "join_group_by_request":
            return [.person(name: actor ?? deletedName, id: key(entry["actor_id"]), .joined)]
        default: return []
        }
    }

    /// Returns the title that the entry gives to a topic of a forum, if the entry creates or renames a topic.
    private static func topicTitle(in entry: JSON) -> String? {
        switch entry["action"].text {
        case "topic_created": entry["title"].text
        case "topic_edit": entry["new_title"].text
        default: nil
        }
    }

    private func time(_ field: String, of entry: JSON, after earliest: Int64) throws -> Int64? {
        if let seconds = entry[field + "_unixtime"].integer { return min(max(seconds, -1), 1 << 40) * 1_000_000 }
        let numbers = entry[field].text?.split { "-T: ".contains($0) }.map { Int(UInt16($0) ?? .max) } ?? []
        guard numbers.count == 6, numbers[0] < 3_000, numbers[3] < 24, numbers[4] < 60, numbers[5] < 60,
            let day = DateSpelling.day(numbers[0], numbers[1], numbers[2])
        else { return nil }
        let local = day * 86_400 + numbers[3] * 3_600 + numbers[4] * 60 + numbers[5]
        return try history.time(local: Int64(local), earliest: earliest, in: path)
    }

    private func text(of value: JSON, in draft: inout Draft) -> String {
        guard case .array(let pieces) = value else { return value.text ?? "" }
        let texts = pieces.map { $0["text"].text ?? $0.text ?? "" }
        func isLetter(_ character: Character?) -> Bool {
            // Letters from U+0E00 on do not count, because the scripts without spaces between words are there.
            character?.unicodeScalars.first.map {
                $0.value < 0xe00 && ($0.properties.isAlphabetic || ("0"..."9").contains($0))
            } ?? false
        }
        return pieces.indices.map { index in
            let piece = pieces[index]
            let text = texts[index]
            let isInWord =
                isLetter(texts[..<index].last?.last) && isLetter(text.first)
                || isLetter(text.last) && isLetter(texts[(index + 1)...].first?.first)
            switch piece["type"].text {
            // Roost has no underlining, and within a word it would show the signs of a style as plain text.
            case "bold" where isInWord, "italic" where isInWord, "strikethrough" where isInWord, "underline":
                history.note("underlining and styles within a word, left out", at: "message \(draft.number ?? 0)")
                return text
            case "spoiler":
                history.note("spoilers, shown openly", at: "message \(draft.number ?? 0)")
                return text
            case "bold": return Markup.styled(text, "*")
            case "italic": return Markup.styled(text, "_")
            case "strikethrough": return Markup.styled(text, "~")
            case "code": return Markup.styled(text, "`")
            case "pre": return "```\n\(text)\n```"
            case "blockquote": return Markup.quoted(text)
            case "text_link": return Markup.link(piece["href"].text ?? text, label: text)
            case "mention_name" where piece["user_id"] != .null:
                let person = person(piece["user_id"], nil, label: text)
                draft.mentions.append(person)
                return "@" + history.people[person].mention
            default: return text
            }
        }.joined()
    }

    /// Attaches the entry's files to the draft. Returns lines of text for what Roost cannot store otherwise, such as
    /// missing files, places and contacts.
    private func media(of entry: JSON, in draft: inout Draft, line: Int) -> [String] {
        var lines: [String] = []
        for field in ["photo", "file"] {
            guard let name = entry[field].text else { continue }
            if let size = history.archive.size(of: path.folderPart + name) {
                draft.attachments.append(
                    Draft.Attached(
                        path: path.folderPart + name, size: size, type: entry["mime_type"].text,
                        width: entry["width"].integer, height: entry["height"].integer,
                        seconds: entry["duration_seconds"].integer))
                continue
            }
            history.note("attachments that the export lacks, kept as a name", at: "line \(line)")
            let shown =
                entry["file_name"].text ?? (name.hasPrefix("(") ? entry["media_type"].text ?? field : name.lastPart)
            lines.append(entry["sticker_emoji"].text ?? "📎 \(shown)")
        }
        if let poll = draft.poll {
            lines.append(text(of: entry["poll"]["question"], in: &draft))
            if poll.wasOpen, poll.isClosed {
                history.note("open polls, closed because the export does not name their voters", at: "line \(line)")
            }
        }
        let asText: JSON = draft.poll == nil ? entry["poll"] : .null
        for (sign, list, title) in [("📊", asText, "question"), ("☑️", entry["todo_list"], "title")]
        where list != .null {
            lines.append("\(sign) " + text(of: list[title], in: &draft))
            for option in list["answers"].items {
                lines.append(
                    "- " + text(of: option["text"], in: &draft) + (option["voters"].text.map { " (\($0))" } ?? ""))
            }
        }
        let place = entry["location_information"]
        let contact = entry["contact_information"]
        let invoice = entry["invoice_information"]
        if invoice["amount"] != .null { history.note("amounts of invoices, left out", at: "line \(line)") }
        func listed(_ sign: String, _ values: JSON...) -> String {
            let texts = values.compactMap(\.text)
            return texts.isEmpty ? "" : "\(sign) " + texts.joined(separator: ", ")
        }
        return lines + [
            listed("📍", entry["place_name"], entry["address"], place["latitude"], place["longitude"]),
            listed("👤", contact["first_name"], contact["last_name"], contact["phone_number"]),
            listed("🎮", entry["game_title"], entry["game_description"], entry["game_link"]),
            listed("🧾", invoice["title"], invoice["description"]),
        ]
    }

    private static func allText(in value: JSON) -> String {
        guard case .object(let fields) = value else { return value.items.map(allText).joined(separator: " ").trimmed }
        return fields.sorted { $0.key < $1.key }.map {
            ($0.key == "text" ? $0.value.text : nil) ?? allText(in: $0.value)
        }
        .filter { !$0.isEmpty }.joined(separator: " ")
    }
}
