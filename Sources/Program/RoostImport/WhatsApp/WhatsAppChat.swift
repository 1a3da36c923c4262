internal import Foundation
internal import RoostModel

/// Reads the result of WhatsApp's "Export chat": a text file, and perhaps media files beside it.
///
/// Every entry of the text begins with a *stamp*, which is a date and a time. An entry is a person's message or a
/// *notice* of the app, such as "Ann left". A message may also contain stamped lines that were *pasted* from another
/// chat.
struct WhatsAppChat {
    private struct Entry {
        var line: Int
        var local: Int64 = 0
        var sender: String?
        /// The text after the sender's name, or the whole line if the entry has no sender.
        var text: String
        var isMessage: Bool
    }

    private static let day: Int64 = 86_400
    private static let kept = "dated lines that look pasted, kept in the message above"
    /// Phrases of the notices that give a group's name. That name may contain a colon and lack quotation marks, so such
    /// a notice would look like a sender and a message.
    private static let namingNotices: [String] = [
        " changed the subject ", " changed the group name ", " created group ", " den Betreff ", " den Gruppennamen ",
    ]

    private let history: History
    private let path: String
    /// The names from the option `--user` that contain a colon. Nothing else can show that a colon is part of a name.
    private let namesWithColon: [String]
    /// Names that look like the beginning of a notice, although the rest of the file shows that they are senders.
    private var oddSenders: Set<String> = []
    private var notices = PhoneNotices()
    private var shape = ""
    private var chat = Chat()
    private var senders: [String: Int] = [:]
    private var lastTime: Int64 = 0
    private var regulars: Set<String>?
    /// The number of messages for each pair of local time and sender, which are packed into one key.
    private var counts: [Int64: Int32] = [:]
    private var attached: Set<String> = []
    /// The names from the option `--user` that occur in notices.
    private var noticed: Set<String> = []
    private var digest = UUID128.zero

    static func read(into history: History) throws {
        var reader = WhatsAppChat(history: history, path: try text(in: history.archive))
        try reader.read()
    }

    private init(history: History, path: String) {
        self.history = history
        self.path = path
        namesWithColon = history.options.accounts.keys.map(\.visible).filter { $0.contains(":") }
    }

    /// Returns the path of the chat's text file. An export may contain other text files, which are attachments of the
    /// chat.
    private static func text(in archive: any Archive) throws -> String {
        if archive.paths.count == 1 { return archive.paths[0] }
        var texts = archive.paths.filter { $0.lowercased().hasSuffix(".txt") }.sorted()
        let depth = texts.map { $0.split(separator: "/").count }.min()
        texts.removeAll { $0.split(separator: "/").count != depth }
        let tests: [(String) -> Bool] = [
            { $0.lastPart == "_chat.txt" }, { $0.lastPart.dropLast(4) == archive.name.dropLast(4) },
            {
                (try? archive.read($0)).flatMap { source in
                    var source = source; return try? source.nextLine()
                }.flatMap { Stamp($0.text) } != nil
            },
            { $0.contains("WhatsApp") },
        ]
        for test in tests where texts.count > 1 && texts.contains(where: test) { texts = texts.filter(test) }
        guard texts.count == 1 else {
            throw InputFlaw(
                texts.isEmpty
                    ? "\(archive.name) has no chat: WhatsApp exports a text that ends in .txt"
                    : "\(archive.name) has several chats: unpack it if it is a zip, and name one, such as \(texts[0])")
        }
        return texts[0]
    }

    private mutating func read() throws {
        var spelling = try findSpelling()
        var source = try history.archive.read(path)
        // `open` holds the entries that may still grow: one entry and, if it is a message, the dated lines without a
        // sender that have followed it.
        var open: [Entry] = []
        var pasted: [Int] = []
        func checkPasted(most: Int) throws {
            guard pasted.count > most else { return }
            throw InputFlaw(
                "\(path), line \(pasted[0]): \(pasted.count) dated lines from here on are older than the message above. "
                    + "If that has a wrong date, correct it. If they were pasted into it, put > before each")
        }
        while let (line, text) = try source.nextLine() {
            if let stamp = Stamp(text) {
                var next = entry(text, stamp, line: line)
                let above = open.first.flatMap { $0.isMessage ? $0 : nil }
                var local: Int64?
                do { local = stamp.shape == shape ? try spelling.localTime(of: stamp, line: line) : nil } catch {
                    guard next.sender == nil, above != nil else { throw error }
                }
                if let local {
                    next.local = local
                    // Only a message can contain pasted lines. A notice cannot, and its time proves nothing, because it
                    // may be the time of the export.
                    guard let above, open.count == 1, try isPasted(next, into: above, !pasted.isEmpty, spelling) else {
                        if next.sender != nil || above == nil || open.count > 100 { try close(&open, before: next) }
                        open.append(next)
                        pasted = []
                        continue
                    }
                    if next.sender != nil { pasted.append(line) }
                    try checkPasted(most: 2_000)
                }
                if stamp.shape == shape || next.sender != nil { history.note(Self.kept, at: "line \(line)") }
            }
            guard !open.isEmpty else { continue }
            open[open.count - 1].text += "\n" + text
            // A notice has only one line, so an entry that has a sender and goes on is a message.
            if open[open.count - 1].sender != nil, !open[0].isMessage, !text.visible.isEmpty {
                open[0].isMessage = true
            }
            guard open[open.count - 1].text.utf8.count <= ByteSource.maxLineBytes else {
                throw source.flaw("the message is too long")
            }
        }
        // Few pasted lines are allowed at the end of the file, because no later message confirms that the date of the
        // message above them is right.
        try checkPasted(most: 20)
        try close(&open, before: nil)
        for file in history.archive.paths.sorted()
        where file != path && !attached.contains(file) && history.archive.size(of: file) != nil {
            history.note("files that no message names, left out", at: file)
        }
        chat.id = ConversationID(importedFrom: .whatsapp, key: digest.description)
        chat.name = history.options.name ?? title
        // A name from `--user` that is part of a sender's name does not become a member. It is more likely a mistake
        // than somebody who has never written.
        chat.members = history.options.accounts.keys.sorted().filter { name in
            (noticed.contains(name) || (path + history.archive.name).contains(name))
                && !senders.keys.contains { $0.contains(name.visible) }
        }.map { history.person(id: nil, name: $0, isGuest: false) }
        history.add(exchange(&chat, with: Chat()))
    }

    private func entry(_ text: String, _ stamp: Stamp, line: Int) -> Entry {
        let (sender, body) = split(stamp.rest)
        let isMessage = sender.map { !notices.contains(text, stamp, body: body, of: $0, isFirst: line == 1) } ?? false
        return Entry(line: line, sender: sender, text: sender == nil ? text : body, isMessage: isMessage)
    }

    private mutating func close(_ open: inout [Entry], before next: Entry?) throws {
        // The dated lines of a timetable in a message look like notices. They are joined to the message if one of them
        // has several lines, which no notice has, or if the message announces them with a colon and the next entry is
        // older.
        var end = open.lastIndex { $0.sender == nil && $0.text.trimmed.contains("\n") } ?? 0
        if open.count > 1, let next, next.local < open[1].local, open[0].text.trimmed.hasSuffix(":") {
            end = open.count - 1
        }
        for _ in 0..<end {
            let entry = open.remove(at: 1)
            open[0].text += "\n" + entry.text
            history.note(Self.kept, at: "line \(entry.line)")
        }
        for entry in open { try take(entry) }
        open = []
    }

    // MARK: Late or pasted

    /// Returns whether a dated line was pasted into the message above it.
    ///
    /// Phones do export messages days out of order, and they spell the stamps of copied messages differently from those
    /// of an export. So a line that is older than the message above is a message of its own, unless something else
    /// shows that it is pasted.
    private mutating func isPasted(_ entry: Entry, into above: Entry, _ hasBegun: Bool, _ spelling: DateSpelling) throws
        -> Bool
    {
        let age = above.local - entry.local
        guard age > 0, let name = entry.sender else { return age > Self.day }
        // The message itself begins with a copied line, or such lines have followed it.
        if hasBegun || Stamp(above.text) != nil { return true }
        // Phones often export two messages in the wrong order if they were written at about the same time.
        guard age > 120 else { return false }
        if above.text.trimmed.hasSuffix(":") { return true }
        if senders[name] == nil, name != above.sender {
            regulars = try regulars ?? findRegulars(spelling)
            guard regulars?.contains(name) == true else { return true }
        }
        guard age > Self.day else { return false }
        let isQuoted = senders[name].map { counts[entry.local << 24 + Int64($0)] != nil } ?? false
        if isQuoted { return true }
        history.note("messages that are days out of order, moved to their time", at: "line \(entry.line)")
        return false
    }

    /// Returns the names of all people who have at least one message that is in chronological order in the file.
    private func findRegulars(_ spelling: DateSpelling) throws -> Set<String> {
        var source = try history.archive.read(path)
        var spelling = spelling
        var latest = Int64(0)
        var names = Set<String>()
        while let (line, text) = try source.nextLine() {
            guard let stamp = Stamp(text), stamp.shape == shape,
                let local = try? spelling.localTime(of: stamp, line: line), local >= latest
            else { continue }
            let entry = entry(text, stamp, line: line)
            guard entry.isMessage, let name = entry.sender else { continue }
            names.insert(name)
            latest = local
        }
        return names
    }

    // MARK: Stamps and names

    /// Reads the whole file once to learn how it spells dates. The first line gives the shape (layout and punctuation)
    /// of the file's stamps, and all stamps of that shape together show what the numbers mean.
    private mutating func findSpelling() throws -> DateSpelling {
        var source = try history.archive.read(path)
        var spelling = DateSpelling(file: path, options: history.options)
        var own = 0
        var others = [String: (line: Int, count: Int)]()
        var firstTexts: [String: String] = [:]
        while let (line, text) = try source.nextLine() {
            guard let stamp = Stamp(text) else {
                if !shape.isEmpty || text.visible.isEmpty { continue }
                throw InputFlaw(
                    "\(path), line \(line): a WhatsApp chat begins with a date and a time in numbers, not with "
                        + JSON.quoted(String(text.prefix(60))))
            }
            if shape.isEmpty { shape = stamp.shape }
            if stamp.shape == shape {
                spelling.look(at: stamp, line: line)
                lookForOddSender(in: stamp.rest, firstTexts: &firstTexts)
                notices.look(at: text, stamp, sender: splitAtColon(stamp.rest)?.name, isFirst: own == 0)
                own = own + 1
                others = [:]
            } else if others.count < 100 {
                others[stamp.shape, default: (line, 0)].count += 1
            }
        }
        guard own > 0 else { throw InputFlaw("\(path) is empty: export the chat again") }
        if let tail = others.values.filter({ $0.count > max(own, 20) }).map(\.line).min() {
            throw InputFlaw(
                "\(path), line \(tail): from here on dates are spelled in another way: split the file there")
        }
        notices.decide(title: path + history.archive.name)
        try spelling.decide()
        return spelling
    }

    /// Splits what follows a stamp into the sender and the text. A notice has no sender, although it may contain a
    /// colon when it quotes a name.
    private func split(_ rest: Substring) -> (sender: String?, text: String) {
        guard let (name, text) = splitAtColon(rest), Self.isPlain(name) || oddSenders.contains(name) else {
            return (nil, String(rest))
        }
        // The name may be empty, because some contacts are saved under an invisible character.
        return (name.isEmpty ? "Unnamed" : name, text)
    }

    private static func isQuote(_ scalar: Unicode.Scalar) -> Bool { "\"“”„«»「」".unicodeScalars.contains(scalar) }

    private static func isPlain(_ name: String) -> Bool {
        let quotes = name.unicodeScalars.count(where: isQuote)
        return quotes % 2 == 0 && name.split(separator: " ").count <= (quotes > 0 ? 5 : 10)
    }

    /// Adds a name to `oddSenders` if it is long or has an unpaired quotation mark, and still belongs to a sender. A
    /// notice differs from such a sender in two ways: it closes its quotation after the colon, and it does not occur
    /// again with another ending.
    /// - Parameter firstTexts: the text that first followed each of the long names so far.
    private mutating func lookForOddSender(in rest: Substring, firstTexts: inout [String: String]) {
        guard let (name, text) = splitAtColon(rest), !Self.isPlain(name) else { return }
        let scalars = name.unicodeScalars
        let isSender: Bool
        if scalars.count(where: Self.isQuote) % 2 == 1 {
            let isInches =
                scalars.reversed().drop { !Self.isQuote($0) }.dropFirst().first?.properties.numericType != nil
            isSender =
                isInches && name.split(separator: " ").count <= 5 || !text.unicodeScalars.contains(where: Self.isQuote)
        } else {
            if firstTexts[name] == nil, firstTexts.count < 10_000 { firstTexts[name] = text }
            isSender = firstTexts[name, default: text] != text
        }
        if isSender || history.isChosen(name, id: nil) { oddSenders.insert(name) }
    }

    private func splitAtColon(_ rest: Substring) -> (name: String, text: String)? {
        let scalars = rest.unicodeScalars
        func isColon(_ index: String.Index) -> Bool { scalars[index] == ":" || scalars[index] == "：" }
        func isSpaced(_ index: String.Index) -> Bool {
            scalars[index...].dropFirst().first?.properties.isWhitespace ?? true
        }
        func isInside(_ index: String.Index) -> Bool {
            scalars[index...].dropFirst().first.map { $0 == "/" || ("0"..."9").contains($0) } ?? false
        }
        let colons = scalars.indices.prefix(100).filter(isColon)
        let given =
            namesWithColon.isEmpty ? nil : colons.last { namesWithColon.contains(String(scalars[..<$0]).visible) }
        guard let colon = given ?? colons.first(where: isSpaced) ?? colons.first(where: { !isInside($0) }) else {
            return nil
        }
        let name = String(scalars[..<colon]).visible
        if name.utf8.count(where: { $0 == 0x20 }) >= 3, Self.namingNotices.contains(where: { name.contains($0) }) {
            return nil
        }
        return (name, String(scalars[colon...].dropFirst(isSpaced(colon) ? 2 : 1)))
    }

    // MARK: One entry

    private mutating func take(_ entry: Entry) throws {
        let unedited = EditNote.removed(from: entry.text)
        let (text, attachments) = withoutAttachment(unedited ?? entry.text)
        guard let name = entry.sender, !attachments.isEmpty || entry.isMessage else {
            let words = entry.sender == nil ? Stamp(entry.text).map { String($0.rest) } : nil
            noticed.formUnion(history.options.accounts.keys.filter { entry.text.visible.contains($0.visible) })
            let sentence = (words ?? entry.text).visible
            let time = try history.time(local: entry.local, earliest: lastTime, in: path)
            chat.add(.sentence(sentence), at: time, line: entry.line)
            let start = JSON.quoted(String(sentence.prefix(40)))
            return history.note("notices, left out", at: "line \(entry.line) \(start)")
        }
        let sender = senders[name] ?? history.person(id: nil, name: name, isGuest: false)
        senders[name] = sender
        let slot = entry.local << 24 + Int64(sender)
        counts[slot, default: 0] += 1
        attached.formUnion(attachments.map(\.path))
        // The key leaves out the text, which changes when a message is edited or deleted, and differs between exports
        // with and without media.
        let key = "\(entry.local) \(counts[slot] ?? 0) \(name)"
        lastTime = try history.time(local: entry.local, earliest: lastTime, in: path)
        digest = .version5(namespace: digest, name: (key + text).utf8)
        var draft = Draft(key: key, sender: sender, time: lastTime, text: text, attachments: attachments)
        // The export does not say when the message was edited.
        if unedited != nil { draft.edited = lastTime + 1 }
        try history.add(draft, to: &chat, at: "\(path), line \(entry.line)")
        if notices.mayBeOverlooked(entry.text, of: name) {
            chat.add(.sentence(entry.text.visible), at: lastTime, line: entry.line)
        }
    }

    /// Separates a message's text from the files that it names. WhatsApp translates the labels `<attached: NAME>` and
    /// `NAME (file attached)`, so they are recognised by their brackets and by the files that exist in the export.
    private func withoutAttachment(_ text: String) -> (text: String, attachments: [Draft.Attached]) {
        guard text.utf8.contains(0x2e) else { return (text.trimmed, []) }
        var kept = [Substring]()
        var found = [Draft.Attached]()
        for (index, line) in text.split(separator: "\n", omittingEmptySubsequences: false).enumerated() {
            var candidates: [(name: Substring, rest: Substring)] = []
            let bare = line.contains(where: "<(（".contains) ? String(line).withoutMarks.trimmed[...] : ""
            // A note that the message was edited may follow the label, also in angle brackets.
            for open in bare.indices.filter({ bare[$0] == "<" }).suffix(2) where bare.hasSuffix(">") {
                let inner = bare[open...].dropFirst().prefix { $0 != ">" }
                let afterColon = inner.drop { $0 != ":" && $0 != "：" }.dropFirst()
                let words = inner.split(separator: " ").prefix(12)
                let runs = words.flatMap { [inner[$0.startIndex...], inner[..<$0.endIndex], $0] }
                let rest = bare[..<open] + bare[inner.endIndex...].dropFirst()
                candidates += ([afterColon] + runs).map { ($0, rest) }
            }
            if index == 0, let last = bare.last, ")）>".contains(last), let open = bare.lastIndex(where: "<(（".contains)
            {
                candidates.append((bare[..<open], ""))
            }
            let file = candidates.lazy.compactMap { name, rest -> (Draft.Attached, Substring)? in
                let place = path.folderPart + String(name).trimmed
                guard !name.contains("/"), place != path, let size = history.archive.size(of: place) else { return nil }
                return (Draft.Attached(path: place, size: size), rest)
            }.first
            if let (attached, rest) = file {
                found.append(attached)
                if !rest.isEmpty { kept.append(rest) }
            } else if found.last?.path.lastPart == String(line).trimmed {
                // Android repeats a document's name as its caption.
                continue
            } else {
                kept.append(line)
                if let name = candidates.map({ String($0.name).trimmed }).first(where: Self.isMediaName) {
                    history.note("attachments that the export lacks, kept as a name", at: name)
                }
            }
        }
        return (kept.joined(separator: "\n").trimmed, found)
    }

    private static func isMediaName(_ name: String) -> Bool {
        name.contains(".") && (name.contains("-WA") || name.hasPrefix("0000"))
    }

    /// The chat's name, taken from the export's file name or else from its people. WhatsApp translates the prefix
    /// "WhatsApp Chat with", so the prefix is removed only for iOS and for some common languages.
    private var title: String {
        let names = [path.lastPart, history.archive.name].map { $0.replacing(/( \(\d+\))?\.(txt|zip)$/, with: "") }
        guard let name = names.first(where: { $0.contains("WhatsApp") }) else {
            return history.people.prefix(4).map(\.name).joined(separator: ", ")
                + (history.people.count > 4 ? ", …" : "")
        }
        return name.replacing(#/^(\S+ ){0,2}WhatsApp([ -][Cc]hat)? (with|mit|met|con|com|avec|с|-)\s/#, with: "")
    }
}

extension String {
    fileprivate var withoutMarks: String { String(unicodeScalars.filter { !$0.isInvisibleMark }) }

    /// The string without whitespace and invisible direction marks at either end.
    var trimmed: String {
        func isBlank(_ scalar: Unicode.Scalar) -> Bool {
            scalar.properties.isWhitespace || scalar.isInvisibleMark || scalar == "\u{1a}"
        }
        var scalars = unicodeScalars.drop(while: isBlank)
        while scalars.last.map(isBlank) == true { scalars.removeLast() }
        return String(scalars)
    }
}
