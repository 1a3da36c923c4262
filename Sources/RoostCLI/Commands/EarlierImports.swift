internal import RoostImport
internal import RoostModel
internal import RoostNode
internal import RoostOperations
internal import RoostServer

/// Compares an export with what the cluster has of it, before anything is written: an import cannot be undone.
struct EarlierImports {
    private static let anew = "add --into new to import it as a group of its own"
    /// No two time zones are further apart.
    private static let maxShift: Int64 = 26 * 3_600_000_000

    let history: History
    let client: DataClient

    /// A WhatsApp chat has no id, so a newer export is known by the messages that it shares with an earlier one.
    func findContinued() async throws {
        guard let chat = history.chats.first, let start = chat.times?.lowerBound else { return }
        let ids = try await Import.conversations(in: client).filter { RoostImport.Chat.isImported($0, from: .whatsapp) }
        guard !ids.isEmpty else { return }
        let blank = try Overlap(of: chat, in: history)
        var best: (id: ConversationID, name: String, verdict: Overlap.Verdict, rank: Int)?
        for id in ids {
            guard let head = try await Import.head(of: id, in: client) else { continue }
            var (overlap, later) = (blank, 0)
            try await Import.scan(id, from: start - Self.maxShift, in: client) {
                try overlap.add($0)
                later += $0.sentAt > start + Self.maxShift || overlap.known > 0 ? 1 : 0
                return later < 400
            }
            let verdict = id == chat.id ? .same : overlap.verdict(name: head.name, members: head.members)
            guard verdict != .other else { continue }
            // Of several imports of one chat, that with these options.
            history.continue(id)
            let rank = overlap.known + (try await objection(to: overlap, in: head.name) == nil ? 1 << 32 : 0)
            if (verdict, rank) > (best?.verdict ?? .other, best?.rank ?? 0) { best = (id, head.name, verdict, rank) }
        }
        history.continue(best?.id ?? chat.id)
        guard let best, best.verdict == .doubtful else { return }
        throw InputFlaw(
            "this chat shares messages with \(Self.shown(best.name)), but may be another. If it is, \(Self.anew). "
                + "If it is the same, give renamed contacts their old names in the file, and add --into \(best.id)")
    }

    /// Refuses options that contradict an earlier import. Returns lines for the summary, and how many files stay out.
    func check() async throws -> (lines: [String], lateFiles: Int) {
        var (names, known, lateFiles) = ([String](), 0, 0)
        for (index, chat) in history.chats.enumerated() {
            guard let start = chat.times?.lowerBound, let head = try await Import.head(of: chat.id, in: client) else {
                continue
            }
            var overlap = try Overlap(of: chat, in: history)
            try await Import.scan(chat.id, from: start - Self.maxShift, in: client) {
                try overlap.add($0)
                return true
            }
            if let objection = try await objection(to: overlap, in: head.name) {
                throw InputFlaw(
                    objection + (history.product == .whatsapp ? ", or \(Self.anew)" : "") + "; nothing was imported")
            }
            history.rename(index, to: head.name)
            names.append(Self.shown(head.name))
            (known, lateFiles) = (known + overlap.known, lateFiles + overlap.lateFiles)
        }
        guard let name = names.first else { return ([], 0) }
        let more = names.count > 1 ? " and \(names.count - 1) more" : ""
        let late = "attachments left out, because their messages were imported without them: \(lateFiles)"
        return (
            ["continues \(name)\(more): \(known) of these messages were there already"] + (lateFiles > 0 ? [late] : []),
            lateFiles
        )
    }

    private func objection(to overlap: Overlap, in name: String) async throws -> String? {
        if overlap.isShifted {
            return
                "\(Self.shown(name)) was imported with another --timezone, and its times cannot be changed: use that one"
        }
        for (index, sender) in overlap.senders.sorted(by: { $0.key < $1.key }) {
            let person = history.people[index]
            guard UsernameRules.userID(named: history.username(of: person)) != sender,
                let owner = try await Import.username(of: sender, in: client)
            else { continue }
            return "the messages of \(Self.shown(person.name)) in \(Self.shown(name)) belong to the account \(owner), "
                + "and cannot be moved: use the same --user options as before"
        }
        return nil
    }

    private static func shown(_ name: String) -> String { "\"\(Console.harmless(name, inOneLine: true))\"" }
}
