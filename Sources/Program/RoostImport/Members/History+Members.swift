extension Chat {
    /// A member's departure from the chat, or their return to it.
    package struct Move {
        package var person: History.Person
        package var isReturn: Bool
        /// The number of the chat's messages before the move.
        package var position: Int
        /// The move's time, in microseconds since 1970.
        package var time: Int64
    }

    /// The people who have left the chat and have not come back, in the order of their departures.
    var leavers: [History.Person] {
        var seen: Set<String> = []
        return moves.reversed().filter { seen.insert($0.person.key).inserted && !$0.isReturn }.reversed().map(\.person)
    }
}

/// Decides who has left a chat from WhatsApp or Telegram, and what the operator must be asked.
extension History {
    /// A member of the conversation that a chat continues, who has not written in this export.
    package struct StoredMember {
        var username: String
        var name: String?
        /// The names and ids that `--user` gives for the account.
        var chosenNames: [String]
        /// Whether the account is a placeholder that nobody has used, and so still has its name from an export.
        var hasExportedName: Bool
        /// Notices up to this time, in microseconds since 1970, are about other people.
        var since: Int64

        package init(username: String, name: String?, chosenNames: [String], hasExportedName: Bool, since: Int64) {
            self.username = username
            self.name = name
            self.chosenNames = chosenNames
            self.hasExportedName = hasExportedName
            self.since = since
        }
    }

    /// The value of `--still-in` that stands for everybody whom no `--left` names.
    private static let everybody: String = "all"

    package func mayHaveMoves(in index: Int) -> Bool { !chats[index].notices.isEmpty || !options.left.isEmpty }

    /// Works out a chat's `moves` and `doubts`. It may be called again, once the cluster's members are known.
    package func findMoves(in index: Int, others: [StoredMember] = []) {
        guard mayHaveMoves(in: index) else { return }
        let chat = chats[index]
        let roster = Roster(of: chat, in: self, others: others)
        let events = roster.events(in: chat)
        var messages: [Int: [Int]] = [:]
        for (position, entry) in chat.entries.enumerated() {
            if let member = roster.indexes[Int(entry.sender)] { messages[member, default: []].append(position) }
        }
        var moves: [Chat.Move] = []
        var doubts: [(person: Person, line: Int)] = []
        let left = Set(options.left.map(\.visible))
        let stillIn = Set(options.stillIn.map(\.visible))
        for (number, member) in roster.members.enumerated() {
            let isStillIn = stillIn.contains(Self.everybody) || member.names.contains(where: stillIn.contains)
            let answer: MemberTimeline.Answer? =
                member.names.contains(where: left.contains) ? .left : isStillIn ? .stillIn : nil
            let own = messages[number] ?? []
            let timeline = MemberTimeline(
                of: member.person, in: chat, events: events[number] ?? [], messages: own, answer: answer)
            moves += timeline.moves
            if let doubt = timeline.doubt { doubts.append((member.person, doubt.line)) }
            guard answer == .left else { continue }
            namedLeavers.formUnion(member.names)
            // No notice tells when this person left, so their last message or their joining is all that is certain.
            guard chats.count == 1, timeline.moves.allSatisfy(\.isReturn) else { continue }
            let position = max(own.last.map { $0 + 1 } ?? 0, timeline.moves.last?.position ?? 0)
            let time = max(chat.entries.prefix(max(1, position)).last?.time ?? 0, timeline.moves.last?.time ?? 0)
            moves.append(Chat.Move(person: member.person, isReturn: false, position: position, time: time))
        }
        set(moves.sorted { ($0.position, $0.time) < ($1.position, $1.time) }, doubts: doubts, in: index)
    }

    /// The error if `--left` names somebody who is in no chat.
    package var unknownLeaver: InputFlaw? {
        options.left.first { !namedLeavers.contains($0.visible) }.map {
            InputFlaw("--left names \(JSON.quoted($0)), who is not in the export: spell the name as the export does")
        }
    }

    /// The error if the export does not tell whether somebody has left, and no option does.
    package var openQuestion: InputFlaw? {
        var seen: Set<String> = []
        let doubts = chats.flatMap(\.doubts).filter { seen.insert($0.person.key).inserted }
        guard !doubts.isEmpty else { return nil }
        let people = doubts.prefix(30).map { person, line in
            let id = person.key == person.name ? "" : "\(JSON.quoted(person.key)), who is "
            return "\(id)\(JSON.quoted(person.name)) (line \(line))"
        }
        return InputFlaw(
            "the import cannot tell from the notices whether these people have left: \(people.joined(separator: ", "))"
                + (doubts.count > people.count ? " and \(doubts.count - people.count) more" : "")
                + ". For each, add --still-in NAME or --left NAME. --still-in \(Self.everybody) stands for everybody "
                + "whom no --left names; nothing was imported")
    }
}
