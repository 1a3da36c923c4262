internal import NIOHTTP1
internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
package import RoostModel
package import RoostNode
package import RoostProtocol
internal import RoostSystem

private let membersPerPage: Int = 1_000
/// The most pages of members that are read. Any further members can be mentioned only by their usernames.
private let maxMemberPages: Int = 5
/// The most names in one text that are looked up among people outside the conversation.
private let maxOutsiders: Int = ClientSend.maxMentions
/// The time limit for looking up outsiders, and for looking up linked accounts.
private let outsiderMilliseconds: Int = 1_000
private let namesOfEverybody: [String] = ["here", "channel", "everyone", "all"]

extension NodeService {
    /// Finds the members whom a Markdown text from a program, such as an incoming hook, mentions.
    /// - Parameter sender: the member who sends the text, or nil for an incoming hook, which is not a member.
    /// - Throws: 400 for more mentions than a message can have, 403 if the sender is not a member, or 503 if a
    ///   partition is unavailable.
    package func mentions(in markdown: String, of conversation: ConversationID, by sender: Viewer?) async throws
        -> (people: [Person], everybody: Bool)
    {
        let scanner = await offLoop { MentionScanner(markdown) }
        guard !scanner.isEmpty else { return ([], false) }
        var known: [Person] = []
        var after: UserID? = nil
        for _ in 0..<maxMemberPages {
            let page = try await memberPage(of: conversation, after: after, for: sender?.user)
            known += try await people(page.filter(\.current).map(\.user)).values
            after = page.count < membersPerPage ? nil : page.last?.user
            if after == nil { break }
        }
        if let after {
            let named = scanner.words.compactMap(UsernameRules.userID(of:)).filter { $0 > after }
            let found = Array(try await people(named).values)
            // A member of this conversation shares it with the sender, so the rule for guests leaves out most others.
            known += try await visible(found, to: Viewer(sender?.user ?? .everybody, isGuest: sender != nil))
        }
        let others = await outsiders(named: scanner.fullNames, besides: known, for: sender)
        let links = await linkedAccounts(in: scanner)
        return try await offLoop { [known] in
            try scanner.mentions(among: known, outsiders: others, links: links, isGroup: !conversation.isDerived)
        }
    }

    /// Finds the people whom a text mentions in the direct conversation with `peer`, which need not exist yet.
    package func mentions(in markdown: String, peer: UserID, by sender: Viewer) async throws
        -> (people: [Person], everybody: Bool)
    {
        let scanner = await offLoop { MentionScanner(markdown) }
        guard !scanner.isEmpty else { return ([], false) }
        let known = Array(try await people([sender.user, peer]).values)
        let others = await outsiders(named: scanner.fullNames, besides: known, for: sender)
        let links = await linkedAccounts(in: scanner)
        return try scanner.mentions(among: known, outsiders: others, links: links, isGroup: false)
    }

    /// Finds the accounts to which the single sign-on identities (`issuer:subject`) in the text are linked. Errors are
    /// ignored, so that the message is sent even if a partition is unavailable.
    private func linkedAccounts(in scanner: MentionScanner) async -> [String: UserID] {
        let identities = Array(scanner.identities.prefix(ClientSend.maxMentions))
        guard !identities.isEmpty else { return [:] }
        let names: UserNames? = try? await within(milliseconds: outsiderMilliseconds) {
            try await self.resolve(identities)
        }
        return names?.links ?? [:]
    }

    /// Finds the names of people outside the conversation, so that `@Ann Lee` does not mention the member `ann`
    /// instead. Errors are ignored, because a message such as an alert must not be lost when an unrelated partition is
    /// unavailable.
    private func outsiders(named names: [String], besides members: [Person], for sender: Viewer?) async -> [String] {
        guard !names.isEmpty else { return [] }
        let taken = Set(members.flatMap(\.names))
        let unknown = names.filter { !taken.contains($0) }.prefix(maxOutsiders)
        guard !unknown.isEmpty else { return [] }
        let found: [[Person]]? = try? await within(milliseconds: outsiderMilliseconds) {
            let viewer = sender ?? Viewer(ChangeMembersCommand.theOperator)
            return try await concurrently(unknown) {
                (try? await self.people(named: $0, as: "name", for: viewer, limit: 20)) ?? []
            }
        }
        return (found ?? []).joined().flatMap(\.names)
    }

    private func memberPage(of conversation: ConversationID, after: UserID?, for viewer: UserID?) async throws
        -> [MemberSnapshot]
    {
        guard let viewer else {
            return try await ask(CursorsRead(in: conversation, after: after))?.conversation.members ?? []
        }
        return try await ask(MembersRead(of: conversation, for: viewer, after: after, limit: UInt32(membersPerPage)))
            ?? []
    }
}

extension Person {
    fileprivate var names: [String] { [username, name].compactMap(\.self) }
}

extension MentionScanner {
    fileprivate func mentions(among known: [Person], outsiders: [String], links: [String: UserID], isGroup: Bool) throws
        -> (people: [Person], everybody: Bool)
    {
        let people = known.filter { !$0.isDeleted }.sorted { $0.user < $1.user }
        let everybody: [(String, UserID)] = isGroup ? namesOfEverybody.map { ($0, .everybody) } : []
        // Later entries win. So a member who is called "here", "channel" or "everyone" takes precedence over the
        // mention of everybody, but "all" is appended again below and always means everybody.
        var usernames = everybody + people.map { ($0.username, $0.user) }
        for (name, user) in links.sorted(by: { $0.key < $1.key }) where people.contains(where: { $0.user == user }) {
            usernames.append((name, user))
        }
        usernames += everybody.suffix(1)
        // A guest could take a colleague's display name, so a guest's full name counts as an outsider's.
        let displayNames: [(String, UserID)] = people.filter { !$0.isGuest }.map { ($0.name ?? "", $0.user) }
        let guestNames: [String] = people.filter(\.isGuest).compactMap(\.name).filter { name in
            fullNames.contains { name.lowercased().hasPrefix($0.lowercased()) }
        }
        let ids = mentioned(usernames: usernames, displayNames: displayNames, outsiders: outsiders + guestNames)
        guard isComplete, ids.count <= ClientSend.maxMentions else {
            throw Problem(
                .badRequest, "too_many_mentions",
                "a message may mention \(ClientSend.maxMentions) people, and have \(Self.maxSigns) words that begin "
                    + "with @ outside of code: send several messages")
        }
        return (ids.compactMap { id in people.first { $0.user == id } }, ids.contains(.everybody))
    }
}
