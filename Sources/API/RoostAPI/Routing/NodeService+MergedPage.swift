internal import RoostChat
internal import RoostCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode

extension NodeService {
    /// Returns the next `limit` items of a sorted list of which every partition holds a part. A hash spreads the items
    /// evenly, so each partition is asked for little more than its share, and is asked again if that was too little.
    /// - Parameter read: makes the read for at most so many items after a place.
    /// - Throws: if no partition responds. If only some fail, the result says so.
    func mergedPage<Item: Sendable, Place: Comparable & Sendable, Read: PartitionRead>(
        of limit: Int, after start: Place?, sortedBy place: @Sendable (Item) -> Place,
        read: @Sendable (Place?, UInt32) -> Read
    ) async throws(Problem) -> Gathered<[Item]> where Read.Answer == [Item] {
        let partitions = PartitionSet(count: configuration.partitions).all
        let share = min(limit, 2 * limit / partitions.count + 6)
        var after = start
        var page: [Item] = []
        var failure: Rejection?
        while true {
            let question = read(after, UInt32(share))
            let found = await gather(from: partitions) { _ in question }
            if found.value.isEmpty, let failure = found.failure { throw Problem(failure) }
            failure = failure ?? found.failure
            let parts: [[Item]] = found.value.map { $0.answer }
            // A partition that has filled its share may have more, so the list is complete only up to its last item.
            let end: Place? = parts.compactMap { $0.count >= share ? $0.last : nil }.map(place).min()
            let items: [Item] = parts.joined().sorted { place($0) < place($1) }
            page += items.prefix { item in end.map { place(item) <= $0 } ?? true }
            guard let end, page.count < limit else {
                let merged = Array(page.prefix(limit))
                var result = found.map { _ in merged }
                result.failure = failure
                return result
            }
            after = end
        }
    }
}
