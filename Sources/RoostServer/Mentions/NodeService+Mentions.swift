internal import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostNode
package import RoostProtocol

private let membersPerPage: Int = 1_000
/// Members beyond this many pages can be mentioned only by their usernames.
private let maxMemberPages: Int = 5
private let namesOfEverybody: [String] = ["here", "channel", "everyone", "all"]

extension NodeService {
    /// Finds the members whom a program's text mentions. With `everybody`, they are at most `ClientSend.maxMentions`.
    /// - Parameter sender: a member, or nil for an incoming hook, which is not one.
    /// - Throws: 403 if the sender is not a member, or 503.
    package func mentions(in markdown: String, of conversation: ConversationID, by sender: UserID?) async throws
        -> (people: [Person], everybody: Bool)
    {
        let scanner = await offLoop { MentionScanner(markdown) }
        guard !scanner.isEmpty else { return ([], false) }
        var (known, after): ([Person], UserID?) = ([], nil)
        for _ in 0..<maxMemberPages {
            let page = try await memberPage(of: conversation, after: after, for: sender)
            known += try await people(page.filter(\.current).map(\.user)).values
            after = page.count < membersPerPage ? nil : page.last?.user
            if after == nil { break }
        }
        if let after {
            let named = scanner.words.compactMap(UsernameRules.userID(of:)).filter { $0 > after }
            // The sender may be a guest, who must not learn of strangers.
            known += try await visible(Array(people(named).values), toGuest: sender)
        }
        return await offLoop { [known] in scanner.mentions(among: known, isGroup: !conversation.isDerived) }
    }

    /// Does the same for the direct conversation with `peer`, which need not exist yet.
    package func mentions(in markdown: String, peer: UserID, by sender: UserID) async throws
        -> (people: [Person], everybody: Bool)
    {
        let scanner = await offLoop { MentionScanner(markdown) }
        guard !scanner.isEmpty else { return ([], false) }
        return scanner.mentions(among: Array(try await people([sender, peer]).values), isGroup: false)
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

extension MentionScanner {
    fileprivate func mentions(among known: [Person], isGroup: Bool) -> (people: [Person], everybody: Bool) {
        let people = known.filter { !$0.isDeleted }.sorted { $0.user < $1.user }
        let everybody: [(String, UserID)] = isGroup ? namesOfEverybody.map { ($0, .everybody) } : []
        // A member's username goes before each name of everybody except "all".
        var usernames = everybody + people.map { ($0.username, $0.user) }
        usernames += everybody.suffix(1)
        let ids = mentioned(usernames: usernames, displayNames: people.map { ($0.name ?? "", $0.user) })
            .prefix(ClientSend.maxMentions)
        return (ids.compactMap { id in people.first { $0.user == id } }, ids.contains(.everybody))
    }
}
