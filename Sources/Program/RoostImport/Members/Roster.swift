/// The people whom a chat's notices may be about. It finds out which of them a notice means, since notices give only
/// names. People who share an account are one *member*.
struct Roster {
    struct Member {
        var person: History.Person
        /// The names and ids by which notices and options may refer to the member.
        var names: Set<String> = []
        /// Notices up to this time, in microseconds since 1970, are not about the member.
        var since: Int64 = .min
        /// Whether notices may call the member by a name that the import does not know.
        var mayHaveOtherName: Bool = false
    }

    private(set) var members: [Member] = []
    /// The indexes in `members`, by the indexes in `History.people`.
    private(set) var indexes: [Int: Int] = [:]
    private var byName: [String: [Int]] = [:]
    /// The members whom a notice may mean by an unknown name, and by an unknown name that somebody has chosen
    /// themselves.
    private var unknownNames: (plain: [Int], selfChosen: [Int]) = ([], [])

    init(of chat: Chat, in history: History, others: [History.StoredMember]) {
        var byAccount: [String: Int] = [:]
        for index in chat.members {
            let person = history.people[index]
            let account = history.username(of: person)
            let member = byAccount[account] ?? members.count
            if member == members.count { members.append(Member(person: person)) }
            byAccount[account] = member
            indexes[index] = member
            members[member].names.formUnion(person.names + [person.key])
        }
        members += others.map { other in
            let person = History.Person(
                key: other.username, name: other.name ?? other.username, account: other.username, hasID: true,
                isGuest: false)
            // A placeholder from Telegram has its person's id in its username.
            let id = String(other.username.trimmingPrefix("telegram-"))
            let hasChosenName = other.chosenNames.contains { $0.wholeMatch(of: /user\d+/) == nil }
            return Member(
                person: person, names: Set((other.chosenNames + [person.name, id]).map(\.visible)),
                since: other.since, mayHaveOtherName: !other.hasExportedName && !hasChosenName)
        }
        for (index, member) in members.enumerated() {
            for name in member.names { byName[name, default: []].append(index) }
            if member.mayHaveOtherName { unknownNames.plain.append(index) }
            // A notice may give the self-chosen name of somebody whose messages stand under a phone number.
            if member.mayHaveOtherName || member.person.name.hasPrefix("+") { unknownNames.selfChosen.append(index) }
        }
        // WhatsApp puts a tilde before the names that people have chosen themselves, but not everywhere.
        for (name, found) in byName where name.hasPrefix("~ ") && byName[String(name.dropFirst(2))] == nil {
            byName[String(name.dropFirst(2))] = found
        }
    }

    /// Returns the notices about each member, in their order, by the member's index.
    func events(in chat: Chat) -> [Int: [MemberTimeline.Event]] {
        let sentences = NoticeSentences(names: byName.keys)
        var events: [Int: [MemberTimeline.Event]] = [:]
        let placed = chat.notices.map { (notice: $0, position: chat.position(of: $0)) }
        for (notice, position) in placed.sorted(by: { $0.position < $1.position }) {
            let found: [(member: Int, meaning: Notice.Meaning)]
            switch notice.content {
            case .sentence(let text):
                found = sentences.subjects(of: text).flatMap { members(for: $0, $1, isLast: position == chat.count) }
            case .person(let name, let id, let meaning):
                let known = [id, name].lazy.compactMap(\.self).first { byName[$0] != nil }
                let subject: NoticeSentences.Subject = known.map { .member($0) } ?? .other(name)
                // The id rules out a namesake whose own id is known.
                found = members(for: subject, meaning, isLast: false).filter {
                    id == nil || known == id || members[$0.member].mayHaveOtherName
                }
            }
            for (member, meaning) in found where notice.time > members[member].since {
                events[member, default: []].append(.init(meaning: meaning, notice: notice, position: position))
            }
        }
        return events
    }

    /// - Parameter isLast: whether no message follows the notice.
    private func members(for subject: NoticeSentences.Subject, _ meaning: Notice.Meaning, isLast: Bool)
        -> [(member: Int, meaning: Notice.Meaning)]
    {
        let candidates: [Int]
        switch subject {
        case .member(let name):
            candidates = byName[name] ?? []
            if candidates.count == 1 || meaning == .unknown { return candidates.map { ($0, meaning) } }
        case .other(let name): candidates = name.hasPrefix("~") ? unknownNames.selfChosen : unknownNames.plain
        // An export has no messages from the time in which its maker was away, so a later one shows their return.
        case .exporter: candidates = isLast ? Array(members.indices) : []
        }
        return meaning == .joined ? [] : candidates.map { ($0, .mayHaveLeft) }
    }
}
