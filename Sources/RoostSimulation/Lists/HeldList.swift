import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// A client's copy of its list of conversations, which it keeps up to date with `since`.
struct HeldList: Sendable {
    struct Row: Sendable, Equatable {
        var conversation: ConversationSnapshot
        var people: [Person?]
    }

    /// What an update has brought.
    enum News: Sendable, Equatable {
        case whole
        case changes(changed: Set<ConversationID>, removed: Set<ConversationID>)
        /// A part of the cluster did not answer.
        case incomplete
    }

    private var firstPage: ConversationListRead
    private(set) var rows: [ConversationID: Row] = [:]
    private(set) var state: ListState?

    init(of user: UserID, pageSize: UInt32 = 50, onlyPinned: Bool = false) {
        firstPage = ConversationListRead(of: user, after: nil, limit: pageSize, isPinned: onlyPinned ? true : nil)
    }

    /// The list of the same user on a device that has never asked.
    var blank: HeldList {
        var blank: HeldList = self
        blank.rows = [:]
        blank.state = nil
        return blank
    }

    /// The same list on a device that reads everything in one page, and so cannot miss what moves up meanwhile.
    var unpaged: HeldList {
        var unpaged: HeldList = self
        unpaged.firstPage.limit = UInt32(ReadLimits.conversations)
        return unpaged
    }

    /// Reads all pages. The new state is kept unless a later page is incomplete.
    mutating func update(at node: some NodeService) async -> News {
        let first: Gathered<ShownList> = await read(firstPage, since: state, at: node)
        var pages: [Gathered<ShownList>] = [first]
        var page: ConversationListRead = firstPage
        while let places = pages.last?.value.list.places, places.count == Int(page.limit) {
            page.after = places.last
            pages.append(await read(page, since: first.value.list.isWhole ? nil : state, at: node))
        }
        let lists: [ConversationList] = pages.map(\.value.list)
        let isDescribed: Bool = lists.allSatisfy { $0.conversations.allSatisfy { $0.reading != nil } }
        guard isDescribed, pages.dropFirst().allSatisfy({ $0.failure == nil }) else { return .incomplete }
        if first.value.list.isWhole { rows = [:] }
        for shown in pages.map(\.value) {
            for id in shown.list.removed { rows[id] = nil }
            for var conversation in shown.list.conversations {
                // A revision may also rise when nothing has changed, as with a new leader.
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

    /// Reads the whole list between two updates. What the second does not name was the same all along, so the first must
    /// have had it. `missed` is nil if the lists could not be compared.
    func compared(at node: some NodeService, withNames: Bool = false) async -> (updated: HeldList, missed: [String]?) {
        var held: HeldList = self
        var whole: HeldList = blank
        guard await held.update(at: node) != .incomplete, await whole.update(at: node) == .whole else {
            return (held, nil)
        }
        // Without a leader, names may come from a replica that is behind. Such a list has no usable state.
        let withNames = withNames && whole.state != .unusable
        let miscounted = await whole.miscounted(at: node)
        var later: HeldList = held.unpaged
        guard case .changes(let changed, let removed) = await later.update(at: node) else { return (held, nil) }
        let wrong: [ConversationID] = held.differences(from: whole).filter { id in
            !changed.contains(id) && !removed.contains(id)
                && (withNames || held.rows[id]?.conversation != whole.rows[id]?.conversation)
        }
        let missed = wrong.map { "\(String(describing: held.rows[$0])), not \(String(describing: whole.rows[$0]))" }
        return (held, missed + miscounted.filter { !changed.contains($0.id) && !removed.contains($0.id) }.map(\.text))
    }

    /// Returns the rows that differ from what the tables say now. A leader uses no remembered counts for a user who has
    /// blocked anybody, so this read names a block that changes nothing.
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

    /// The conversations in which the two lists differ, sorted.
    func differences(from other: HeldList) -> [ConversationID] {
        Set(rows.keys).union(other.rows.keys).filter { rows[$0] != other.rows[$0] }.sorted()
    }
}
