import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// A client's copy of its list of conversations. The client keeps it up to date by passing the `state` of its last read
/// as `since`, so that the server returns only what has changed.
struct HeldList: Sendable {
    struct Row: Sendable, Equatable {
        var conversation: ConversationSnapshot
        var people: [Person?]
    }

    /// The outcome of an update: the whole list, only its changes, or a failure.
    enum News: Sendable, Equatable {
        case whole
        case changes(changed: Set<ConversationID>, removed: Set<ConversationID>)
        /// A part of the cluster did not respond.
        case incomplete
    }

    private var firstPage: ConversationListRead
    private(set) var rows: [ConversationID: Row] = [:]
    private(set) var state: ListState?

    init(of user: UserID, pageSize: UInt32 = 50, onlyPinned: Bool = false) {
        firstPage = ConversationListRead(of: user, after: nil, limit: pageSize, isPinned: onlyPinned ? true : nil)
    }

    /// The same user's list on a device that has never read it.
    var blank: HeldList {
        var blank = self
        blank.rows = [:]
        blank.state = nil
        return blank
    }

    /// A copy that reads the list in a single page, and so cannot miss a conversation that moves up between two pages.
    var unpaged: HeldList {
        var unpaged = self
        unpaged.firstPage.limit = UInt32(ReadLimits.conversations)
        return unpaged
    }

    /// Reads all pages, and applies them to this copy. Nothing is changed if a later page has failed, or if a
    /// conversation lacks its unread counts.
    mutating func update(at node: some NodeService) async -> News {
        let first = await read(firstPage, since: state, at: node)
        var pages = [first]
        var page = firstPage
        while let places = pages.last?.value.list.places, places.count == Int(page.limit) {
            page.after = places.last
            pages.append(await read(page, since: first.value.list.isWhole ? nil : state, at: node))
        }
        let lists = pages.map(\.value.list)
        let isDescribed = lists.allSatisfy { $0.conversations.allSatisfy { $0.reading != nil } }
        guard isDescribed, pages.dropFirst().allSatisfy({ $0.failure == nil }) else { return .incomplete }
        if first.value.list.isWhole { rows = [:] }
        for shown in pages.map(\.value) {
            for id in shown.list.removed { rows[id] = nil }
            for var conversation in shown.list.conversations {
                // Revisions are not compared, because they may also rise without a change, such as when a new leader
                // takes over.
                conversation.reading?.details?.revision = 0
                let people: [Person?] = conversation.members.map { shown.people[$0.user] }
                rows[conversation.id] = Row(conversation: conversation, people: people)
            }
        }
        state = first.value.list.state
        guard first.failure == nil else { return .incomplete }
        guard !first.value.list.isWhole else { return .whole }
        return .changes(changed: Set(lists.flatMap(\.conversations).map(\.id)), removed: Set(lists.flatMap(\.removed)))
    }

    private func read(_ page: ConversationListRead, since state: ListState?, at node: some NodeService) async
        -> Gathered<ShownList>
    {
        await node.show(page, in: node.footprint(of: page.user), since: state)
    }

    /// Checks that updates miss no change. It updates this copy, reads the whole list, and updates once more. A
    /// conversation that the second update does not mention was unchanged all along, so this copy and the whole list
    /// must agree on it.
    /// - Returns: the updated copy, and a description of each disagreement. `missed` is nil if the lists could not be
    ///   compared.
    func compared(at node: some NodeService, withNames: Bool = false) async -> (updated: HeldList, missed: [String]?) {
        var held = self
        var whole = blank
        guard await held.update(at: node) != .incomplete, await whole.update(at: node) == .whole else {
            return (held, nil)
        }
        // Without a leader, people's names may come from a replica that is behind. The server marks such a list with
        // the state `unusable`, and its names are not compared.
        let withNames = withNames && whole.state != .unusable
        let miscounted = await whole.miscounted(at: node)
        var later = held.unpaged
        guard case .changes(let changed, let removed) = await later.update(at: node) else { return (held, nil) }
        let wrong = held.differences(from: whole).filter { id in
            !changed.contains(id) && !removed.contains(id)
                && (withNames || held.rows[id]?.conversation != whole.rows[id]?.conversation)
        }
        let missed = wrong.map { "\(String(describing: held.rows[$0])), not \(String(describing: whole.rows[$0]))" }
        return (held, missed + miscounted.filter { !changed.contains($0.id) && !removed.contains($0.id) }.map(\.text))
    }

    /// Returns the rows whose unread counts differ from a fresh count in the leader's tables. A leader bypasses its
    /// cached counts for a user who has blocked somebody, so the read passes a blocked user who has sent nothing.
    func miscounted(at node: some NodeService) async -> [(id: ConversationID, text: String)] {
        var wrong: [(id: ConversationID, text: String)] = []
        for (id, row) in rows.sorted(by: { $0.key < $1.key }) {
            let read = BlockersConversationsRead(ConversationsRead([id], for: firstPage.user), blocked: [.everybody])
            let partition = PartitionID(of: id.uuid, count: node.configuration.partitions)
            guard var counted = try? await node.read(read, of: partition).get().first?.reading else { continue }
            counted.details?.revision = 0
            guard counted != row.conversation.reading else { continue }
            wrong.append((id, "\(String(describing: row.conversation.reading)), but the tables say \(counted)"))
        }
        return wrong
    }

    /// Returns the sorted ids of the conversations in which the two lists differ.
    func differences(from other: HeldList) -> [ConversationID] {
        Set(rows.keys).union(other.rows.keys).filter { rows[$0] != other.rows[$0] }.sorted()
    }
}
