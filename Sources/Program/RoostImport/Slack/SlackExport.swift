internal import RoostModel

/// Reads Slack's export of a workspace. The export has lists of users and of conversations, and for each conversation a
/// folder with one file of messages per day.
final class SlackExport {
    private static let lists: [(file: String, kind: Chat.Kind)] = [
        ("channels.json", .open), ("groups.json", .group), ("mpims.json", .group), ("dms.json", .direct),
    ]
    private static let notices = [
        "channel_", "group_", "pinned_", "unpinned_", "bot_add", "bot_remove", "bot_enable", "bot_disable",
    ]

    /// The flags that Slack sets on multi-channel guests, single-channel guests, and people of other organisations
    /// (Slack Connect).
    private static let guestFlags = ["is_restricted", "is_ultra_restricted", "is_stranger", "is_external"]

    /// The folder in which slack-advanced-exporter puts each file, as `__uploads/ID/NAME`.
    private static let uploadsFolder: Substring = "__uploads"
    /// The most Unicode scalars in a group's description.
    private static let maxDescription = 500
    private static let userLists = ["users.json", "org_users.json"]

    let history: History
    private var standings: [String: History.Standing] = [:]
    /// The paths of the files that the export has, by Slack's ids for them.
    private var uploads: [String: String] = [:]
    private var users: [String: (name: String?, aliases: [String])] = [:]
    /// The ids in the export's lists of users.
    private var listed: Set<String> = []
    private var guests: Set<String> = []
    private(set) var channelNames: [String: String] = [:]
    /// The paths of the daily message files, by their conversation's folder.
    private var days: [String: [String]] = [:]
    private var readPaths: Set<String> = []

    init(history: History) { self.history = history }

    static func usernames(in archive: any Archive) throws -> [(id: String, username: String)] {
        var found: [(id: String, username: String)] = []
        for path in archive.paths.sorted() where userLists.contains(path.lastPart) && fileID(of: path) == nil {
            try each(in: path, of: archive) { user, _ in
                if let id = user["id"].text, let name = user["name"].text { found.append((id, name)) }
            }
        }
        return found
    }

    /// Returns Slack's id for an uploaded file, or nil if the path is not that of one.
    private static func fileID(of path: String) -> String? {
        let parts = path.split(separator: "/").drop { $0 != uploadsFolder }
        return parts.count >= 3 ? parts.dropFirst().first.map(String.init) : nil
    }

    func read() throws {
        let all = history.archive.paths.sorted()
        for path in all { if let id = Self.fileID(of: path) { uploads[id] = path } }
        let paths = all.filter { Self.fileID(of: $0) == nil }
        // An export of Enterprise Grid has a folder with lists of conversations for each of its workspaces.
        let roots = Set(paths.filter { path in Self.lists.contains { $0.file == path.lastPart } }.map(\.folderPart))
            .sorted()
        guard !roots.isEmpty, paths.count > 1 else {
            throw InputFlaw("\(history.archive.name) is not the export of a workspace: name Slack's zip, or its folder")
        }
        for path in paths {
            if path.lastPart.wholeMatch(of: /\d{4}-\d\d-\d\d\.json/) != nil {
                days[path.folderPart, default: []].append(path)
            }
            guard Self.userLists.contains(path.lastPart) else { continue }
            try each(in: path) { user, _ in
                learn(user["id"].text, from: user["profile"], user)
                guard let id = user["id"].text else { return }
                listed.insert(id)
                if user["deleted"].isTrue { standings[id] = .deactivated }
                if user["is_bot"].isTrue { standings[id] = .bot }
                if user["is_admin"].isTrue, standings[id] == nil {
                    history.note(
                        "Slack's admins, whom an import does not make admins", at: JSON.quoted(users[id]?.name ?? id))
                }
            }
        }
        var found: [(folder: String, kind: Chat.Kind, head: JSON)] = []
        for root in roots {
            for (file, kind) in Self.lists where history.archive.size(of: root + file) != nil {
                try each(in: root + file) { head, line in
                    guard let id = head["id"].text else {
                        throw InputFlaw("\(root + file), line \(line): id is missing")
                    }
                    channelNames[id] = head["name"].text
                    let folders = [head["name"].text, id].compactMap { $0.map { "\(root)\($0)/" } }
                    found.append((folders.first { days[$0] != nil } ?? "", kind, head))
                }
            }
        }
        // A channel that several workspaces share appears in the list of each workspace.
        let copies = Dictionary(grouping: found) { $0.head["id"].text }
        var done: Set<String?> = []
        for (_, kind, head) in found where done.insert(head["id"].text).inserted {
            let all = copies[head["id"].text] ?? []
            // If the lists disagree, the channel is private.
            let closed = all.first { $0.kind == .group || $0.head["is_private"].isTrue }
            try readChat(
                closed?.head ?? head, kind == .open && closed != nil ? .group : kind,
                days: all.flatMap { days.removeValue(forKey: $0.folder) ?? [] })
        }
        noteUnread(among: all)
    }

    private func noteUnread(among paths: [String]) {
        for folder in days.keys.sorted() {
            history.note("folders that no list of conversations names, left out", at: folder)
        }
        for path in paths where !readPaths.contains(path) && days[path.folderPart] == nil {
            // Slack adds some empty lists to every export.
            guard history.archive.size(of: path) ?? 0 > "[\n\n]\n".utf8.count else { continue }
            history.note("files other than users, conversations and their days, left out", at: path)
        }
        let present = Set(history.people.map(\.key))
        for id in users.keys.sorted() where !present.contains(id) {
            history.bystanders.formUnion([id] + (users[id]?.aliases ?? []).map(\.visible))
            history.note("people who are in no conversation, left out", at: JSON.quoted(users[id]?.name ?? id))
        }
    }

    private func each(in path: String, _ body: (JSON, _ line: Int) throws -> Void) throws {
        readPaths.insert(path)
        try Self.each(in: path, of: history.archive, body)
    }

    private static func each(in path: String, of archive: any Archive, _ body: (JSON, _ line: Int) throws -> Void)
        throws
    {
        let reader = JSONReader(try archive.read(path))
        try reader.items {
            _ = try reader.peek()
            let line = reader.source.line
            try body(reader.value(), line)
        }
        try reader.end()
    }

    private func learn(_ id: String?, from profile: JSON, _ user: JSON = .null) {
        let names = [profile["real_name"], user["real_name"], profile["display_name"], user["name"], profile["name"]]
            .compactMap(\.text)
        if let id, users[id] == nil, !names.isEmpty { users[id] = (names.first, names) }
        // The copy of a profile in a message may be outdated, so it cannot make a guest of somebody in the list of
        // users.
        guard let id, user != .null || !listed.contains(id) else { return }
        if Self.guestFlags.contains(where: { user[$0].isTrue || profile[$0].isTrue }) { guests.insert(id) }
    }

    /// Returns whether the user becomes a guest. The lists of users have everybody of the workspace except Slackbot, so
    /// any user who is not listed is from another organisation.
    private func isGuest(_ id: String) -> Bool {
        if guests.contains(id) { return true }
        let isUser = (id.hasPrefix("U") || id.hasPrefix("W")) && id != "USLACKBOT"
        return isUser && !listed.isEmpty && !listed.contains(id)
    }

    func person(_ id: String, name: String? = nil, label: String? = nil) -> Int {
        let index = history.person(
            id: id, name: users[id]?.name ?? name, isGuest: isGuest(id), aliases: users[id]?.aliases ?? [], label: label
        )
        // The ids of integrations begin with a B, and no list of users has them.
        if let standing = standings[id] ?? (id.hasPrefix("B") || id == "USLACKBOT" ? .bot : nil) {
            history.set(standing, of: index)
        }
        return index
    }

    private func readChat(_ head: JSON, _ kind: Chat.Kind, days: [String]) throws {
        var chat = Chat()
        chat.id = ConversationID(importedFrom: .slack, key: head["id"].text ?? "")
        chat.name = head["name"].text ?? head["id"].text ?? ""
        chat.kind = kind
        chat.stableID = chat.id
        chat.created = Self.time(head["created"]) ?? 0
        for pin in head["pins"].items {
            if let time = Self.time(pin["id"]) {
                chat.pinned.insert(time)
            } else {
                history.note("pins of files, left out", at: JSON.quoted(chat.name))
            }
        }
        for path in days { try each(in: path) { try take($0, at: "\(path), line \($1)", into: &chat) } }
        let members = head["members"].items.compactMap(\.text)
        let creator = head["creator"].text
        chat.members = (members.filter { $0 == creator } + members.filter { $0 != creator }).map { person($0) }
        chat.listsMembers = !members.isEmpty
        if chat.members.isEmpty, chat.count == 0, let creator { chat.members = [person(creator)] }
        chat.isUnnamed = kind == .direct || chat.name.hasPrefix("mpdm-")
        if chat.isUnnamed {
            chat.name = chat.members.map { history.people[$0].name }.joined(separator: ", ")
        } else {
            chat.description = description(head["purpose"]["value"], of: chat)
        }
        if head["topic"]["value"].text != nil {
            history.note("topics of channels, left out", at: JSON.quoted(chat.name))
        }
        chat.isClosed = head["is_archived"].isTrue && kind != .direct
        chat.isGeneral = head["is_general"].isTrue && kind == .open
        history.add(chat)
    }

    private func description(_ purpose: JSON, of chat: Chat) -> String? {
        var unused = Draft(key: "", sender: 0, time: 0)
        let text = Self.withoutTokens(text(of: .object(["text": purpose]), in: &unused, at: JSON.quoted(chat.name)))
        return text.isEmpty ? nil : String(text.unicodeScalars.prefix(Self.maxDescription))
    }

    // MARK: One entry

    private func take(_ entry: JSON, at place: String, into chat: inout Chat) throws {
        let subtype = entry["subtype"].text ?? ""
        if ["tombstone", "message_deleted", "message_changed", "message_replied"].contains(subtype) {
            if let time = Self.deletedTime(in: entry) { chat.deleted.insert(time) }
            return history.note("deleted messages and earlier versions, left out", at: place)
        }
        guard !Self.notices.contains(where: subtype.hasPrefix) else {
            return history.note("notices, left out", at: "\(place) \(subtype)")
        }
        guard let time = Self.time(entry["ts"]) else {
            throw InputFlaw("\(place): the message has no ts that can be read")
        }
        learn(entry["user"].text, from: entry["user_profile"])
        let host = subtype == "huddle_thread" ? entry["room"]["created_by"].text.map { person($0) } : nil
        var draft = Draft(key: "\(time)", number: time, sender: host ?? sender(of: entry), time: time)
        draft.edited = Self.time(entry["edited"]["ts"])
        draft.replyTo = Self.time(entry["thread_ts"]).flatMap { $0 == time ? nil : $0 }
        if draft.replyTo != nil { draft.isAlsoInMain = subtype == "thread_broadcast" }
        if !entry["pinned_to"].items.isEmpty { chat.pinned.insert(time) }
        let written = text(of: entry, in: &draft, at: place)
        var lines = [subtype == "me_message" ? Markup.styled(written, "_") : written]
        // The notice of a huddle (Slack's voice call) is imported, because what people wrote meanwhile is in its
        // thread.
        if subtype == "huddle_thread", written.isEmpty { lines = ["🎧 " + (entry["room"]["name"].text ?? "Huddle")] }
        let files = entry["files"].items + [entry["file"]] + entry["attachments"].items.flatMap { $0["files"].items }
        for file in files where file != .null {
            if let path = file["id"].text.flatMap({ uploads[$0] }), let size = history.archive.size(of: path), size > 0
            {
                readPaths.insert(path)
                guard !draft.attachments.contains(where: { $0.path == path }) else { continue }
                draft.attachments.append(
                    Draft.Attached(
                        path: path, size: size, type: file["mimetype"].text, width: file["original_w"].integer,
                        height: file["original_h"].integer))
                continue
            }
            history.note("attachments that the export lacks, kept as a name", at: place)
            lines.append("📎 " + (file["name"].text ?? file["title"].text ?? "deleted file"))
        }
        // In old exports, the text that was posted with a file appears only in these comment fields.
        for comment in [entry["comment"], entry["upload"].isTrue ? entry["file"]["initial_comment"] : .null] {
            let words = text(of: .object(["text": comment["comment"]]), in: &draft, at: place)
            if !written.contains(words) { lines.append(words) }
        }
        let whole = lines.filter { !$0.isEmpty }.joined(separator: "\n")
        draft.text = Self.withoutTokens(whole)
        if draft.text != whole { history.note("secret tokens of Slack's, removed from their texts", at: place) }
        if whole.isEmpty, draft.attachments.isEmpty {
            history.note("messages of an unknown kind, imported without text", at: place)
        }
        for reaction in entry["reactions"].items {
            let emoji = SlackEmoji.named(reaction["name"].text ?? "") ?? ""
            let users = reaction["users"].items
            draft.reactions += users.compactMap(\.text).map { (person($0), emoji) }
            if reaction["count"].integer ?? 0 > users.count {
                history.note("reactions of people whom the export does not name, left out", at: place)
            }
        }
        try history.add(draft, to: &chat, at: place)
    }

    /// Returns the time of the message that an entry shows as deleted. A thread's deleted root becomes a tombstone.
    private static func deletedTime(in entry: JSON) -> Int64? {
        if let tombstone = [entry, entry["message"]].first(where: { $0["subtype"].text == "tombstone" }) {
            return time(tombstone["ts"])
        }
        guard entry["subtype"].text == "message_deleted" else { return nil }
        // Beside the original's time, `deleted_ts` may be the time of the deletion.
        return time(entry["original_ts"]) ?? time(entry["original"]["ts"]) ?? time(entry["deleted_ts"])
    }

    /// Returns the sender's index in `History.people`. A bot may post each message under a different name, and each
    /// such name becomes a separate person.
    private func sender(of entry: JSON) -> Int {
        let user = entry["user"].text ?? entry["comment"]["user"].text
        let id = user ?? entry["bot_id"].text ?? "unknown"
        let bot = entry["bot_profile"]["name"].text
        let isBot = user == nil || entry["bot_id"] != .null || entry["subtype"].text == "bot_message"
        guard isBot, let name = entry["username"].text, name != bot, users[id]?.aliases.contains(name) != true,
            !history.isChosen(id, id: nil)
        else { return person(id, name: bot ?? entry["username"].text) }
        return history.persona(named: name, of: id)
    }

    /// Converts a Slack timestamp (`ts`) to microseconds since 1970. It avoids `Double`, which could round the value.
    private static func time(_ value: JSON) -> Int64? {
        let parts = value.text?.split(separator: ".") ?? []
        guard (1...2).contains(parts.count), let seconds = UInt32(parts[0]),
            let fraction = UInt32(((parts.dropFirst().first ?? "") + "000000").prefix(6))
        else { return nil }
        return Int64(seconds) * 1_000_000 + Int64(fraction)
    }
}
