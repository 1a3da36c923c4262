import RoostChat
import RoostModel
import RoostStorage

extension Partition {
    private static let entriesAnAnswer: UInt64 = 100

    func events(_ read: EventsRead, _ finish: @escaping Finish) {
        let after = read.after ?? state.appliedIndex
        guard after <= state.appliedIndex else { return finish(self, .failure(.invalid)) }
        guard after < state.lastEventIndex else { return finish(self, read.answer(EventsAnswer(through: after))) }
        loadEvents(after: after, through: after + Self.entriesAnAnswer) { partition, page in
            guard let page, page.through > after else { return finish(partition, .failure(.unavailable)) }
            let answer = EventsAnswer(
                events: page.events.compactMap(partition.state.webhookEvent), through: page.through,
                hasMore: page.through < partition.state.lastEventIndex)
            finish(partition, read.answer(answer))
        }
    }

    /// Nil if they cannot be read now.
    private func loadEvents(
        after: UInt64, through: UInt64, _ done: @escaping @Sendable (isolated Partition, EventPage?) -> Void
    ) {
        let (partition, time, through) = (id, clusterTime, min(through, state.appliedIndex))
        fromStore(
            for: nil, of: nil,
            { (store: any NodeStore) throws(StoreError) -> EventPage in
                try store.events(partition: partition, after: after, through: through, at: time)
            }, failed: { done($0, nil) }
        ) { partition, page in
            // The tables of a retired replica may have been cleared under the read.
            done(partition, partition.isRetired || partition.isAbandoned ? nil : page)
        }
    }

    /// Empty unless this replica leads.
    var feedStatuses: [FeedStatus] { duties.compactMap { ($0.duty as? FeedDuty)?.status(in: state) } }
}
