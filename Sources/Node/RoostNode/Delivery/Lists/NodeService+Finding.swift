package import RoostChat
package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// A page of the user's conversations whose names match a search.
package struct FoundConversations: Sendable {
    /// A search stops and returns a cursor once it has examined this many conversations.
    fileprivate static let maxExamined: Int = 2_000

    package var shown: ShownList
    package var next: ConversationPlace?
    package var examined: Int
}

extension NodeService {
    /// Searches the user's conversations by name. It reads only the names first, and then the full descriptions of the
    /// matches. A conversation without a name is matched by the names of its other members.
    package func find(
        _ read: ConversationListRead, in footprint: [PartitionID], isLean: Bool, where isMatch: ([String]) -> Bool
    ) async -> Gathered<FoundConversations> {
        var matches: [ConversationPlace] = []
        var examined = 0
        var failure: Rejection? = nil
        var next = read.after
        repeat {
            let page = ConversationListRead(
                of: read.user, after: next, limit: UInt32(ReadLimits.conversations), isPinned: read.isPinned)
            let found = await gather(from: footprint) { _ in ConversationNamesRead(page) }
            let pages = found.value.map(\.answer)
            let rows = pages.flatMap(\.conversations)
            let people = await findPeople(rows.filter { $0.name == nil }.flatMap { $0.members.map(\.user) })
            let wanted = Set(rows.filter { isMatch($0.names(for: read.user, people.value)) }.map(\.id))
            // A partition that returned a full page may have more conversations after it. So this round covers only the
            // places up to the earliest end of a full page.
            let end = pages.filter { $0.places.count == page.limit }.compactMap(\.places.last).min()
            let places = pages.flatMap(\.places).filter { $0 <= end ?? $0 }
            matches += places.filter { wanted.contains($0.conversation) }.sorted()
            next = end
            examined += places.count
            failure = failure ?? found.failure ?? people.failure
        } while next != nil && matches.count <= read.limit && examined < FoundConversations.maxExamined
        let list = await complete(
            ConversationList(isWhole: true, state: .unusable, isLean: isLean), of: read,
            from: Gathered(value: [ListedConversations(places: matches)], failure: failure),
            asksForLean: isLean)
        let shown = await show(list, of: read, since: nil)
        if matches.count > read.limit { next = list.value.places.last }
        return Gathered(
            value: FoundConversations(shown: shown.value, next: next, examined: examined), failure: shown.failure)
    }
}

extension ConversationSnapshot {
    fileprivate func names(for viewer: UserID, _ people: [UserID: Person]) -> [String] {
        if let name { return [name] }
        return members.compactMap { $0.user == viewer ? nil : people[$0.user] }.flatMap {
            [$0.name ?? "", $0.username]
        }
    }
}
