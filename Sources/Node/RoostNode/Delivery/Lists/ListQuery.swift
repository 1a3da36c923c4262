import RoostChat
import RoostCore
import RoostModel

/// The first round of reads for a page of a user's list of conversations.
struct ListQuery: Sendable {
    typealias Responses = [(partition: PartitionID, answer: ListChanges)]

    let page: ConversationListRead
    /// The state of the client's list, or nil if it has none from which it can continue.
    let since: ListState?
    /// The list before any partition has responded.
    let blank: ConversationList

    /// - Parameters:
    ///   - wall: the cluster's time, in microseconds since 1970.
    ///   - now: the time on this node's clock.
    init(
        _ page: ConversationListRead, since given: ListState?, isLean: Bool, in cluster: UUID128, wall: Int64,
        now: UInt64
    ) {
        let fresh = ListState(for: page, isLean: isLean, in: cluster, at: wall)
        self.page = page
        since = given?.isUsable(inPlaceOf: fresh) == true ? given : nil
        blank = ConversationList(isWhole: since == nil, state: since ?? fresh, isLean: isLean, askedAt: now)
    }

    /// Returns the read for one of the partitions in `footprint`. Together they describe about two pages at most.
    func read(of partition: PartitionID, _ footprint: [PartitionID]) -> ListChangesRead {
        let share = ConversationPageRead(page, describing: 1 + 2 * page.limit / UInt32(max(1, footprint.count)))
        return ListChangesRead(
            share, after: since?[partition] ?? .none, wantsRemoved: since != nil, isLean: blank.isLean)
    }
}
