import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// A feed brings a partition's events to a webhook: at least once, in order, one batch at a time. It runs at the leader
/// and keeps its cursor in the log, so the next leader continues there.
extension Partition {
    /// Called on every change of role. A new feed starts before anything else of the term, so it misses none of it.
    func resetFeeds() {
        feedProgress = isLeader ? node.hooks.map { FeedProgress(batch: $0.batch) } : []
        for place in feedProgress.indices where state.feed(node.hooks[place].name) == nil { startFeed(place) }
    }

    private func startFeed(_ place: Int) {
        let command = Command(AdvanceFeedCommand(node.hooks[place].name, to: nil, in: id))
        // No call has such an id: nobody waits for the answer.
        append(
            ProposedCommand(command).encoded, command,
            origin: ProposalOrigin(node: context.id, id: .max - UInt64(place)))
    }

    /// Called for every command that is applied.
    func noteForFeeds(_ command: Command, at index: UInt64) {
        if command.mayBeEvent {
            lastEventIndex = index
        } else if let pause = command.as(PauseFeedCommand.self), pause.reason == nil {
            for place in feedProgress.indices where node.hooks[place].name == pause.name {
                feedProgress[place].resume()
            }
        }
    }

    /// Called for all partitions in the same tick, so that the rows which their reads wait for share one sync.
    func tendFeeds() {
        let interval = UInt64(context.configuration.timing.cursorCommitMilliseconds) * 1_000_000
        for place in node.hooks.indices where place < feedProgress.count {
            guard let cursor = state.feed(node.hooks[place].name) else {
                startFeed(place)
                continue
            }
            if let index = feedProgress[place].commit(
                cursor: cursor.index, now: context.clock.now(), interval: interval)
            {
                let command = AdvanceFeedCommand(cursor.name, to: isPlanted(.feedCursorAhead) ? .max : index, in: id)
                node.onCore { $0.proposeQuietly(Command(command), partition: command.partition) }
            }
            readNext(place)
        }
    }

    private func leads(in term: UInt64) -> Bool { isLeader && raft.term == term && !isRetired }

    private func readNext(_ place: Int) {
        guard let cursor = state.feed(node.hooks[place].name), cursor.pauseReason == nil,
            let range = feedProgress[place].begin(
                cursor: cursor.index, lastEvent: lastEventIndex, now: context.clock.now())
        else { return }
        let (term, lastEvent) = (raft.term, lastEventIndex)
        // Also for a retry: a message may have been deleted since the last attempt.
        readEvents(after: range.lowerBound - 1, through: range.upperBound) { partition, page in
            guard partition.leads(in: term) else { return }
            guard let page, range.contains(page.through) else {
                return partition.feedProgress[place].wait(until: partition.context.clock.now() + 500_000_000)
            }
            partition.hand(page, to: place, hasMore: page.through < lastEvent)
        }
    }

    private func hand(_ page: EventPage, to place: Int, hasMore: Bool) {
        let hook = node.hooks[place]
        let (term, through, hadEvents) = (raft.term, page.through, !page.events.isEmpty)
        let done: @Sendable (FeedOutcome) -> Void = { [weak self] outcome in
            self?.onCore { partition in
                guard partition.leads(in: term) else { return }
                let random = outcome == .delivered ? 0 : partition.node.onCore { $0.generator.next() }
                partition.feedProgress[place].finished(
                    outcome, through: through, hadEvents: hadEvents, now: partition.context.clock.now(), random: random)
                if outcome == .gone { partition.node.onCore { $0.pauseEverywhere(hook.name) } }
                if hasMore { partition.readNext(place) }
            }
        }
        let wanted = page.events.compactMap(state.webhookEvent).filter { hook.wants($0.type) }
        if abandonsDistrusted() { return }
        node.onCore { $0.post(wanted[...], to: hook, done) }
    }

    typealias EventsHandler = @Sendable (isolated Partition, EventPage?) -> Void

    /// Proves leadership first: a former leader may not know that a message was deleted. Nil if it cannot be read now.
    private func readEvents(after: UInt64, through: UInt64, _ done: @escaping EventsHandler) {
        ask(.events(after: after, through: through, done))
    }

    /// The same once leadership is proven.
    func loadEvents(after: UInt64, through: UInt64, _ done: @escaping EventsHandler) {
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
    var feedStatuses: [FeedStatus] {
        zip(node.hooks, feedProgress).map { feed, progress in
            let cursor = state.feed(feed.name)
            let position = max(cursor?.index ?? lastEventIndex, progress.position)
            return FeedStatus(
                name: feed.name, lag: lastEventIndex - min(position, lastEventIndex), pauseReason: cursor?.pauseReason,
                error: progress.error)
        }
    }

    /// What retention must spare for each feed: entries above `index`, unless they are older than `since`.
    func feedHolds(at now: Int64) -> [(index: UInt64, since: Int64)] {
        if isPlanted(.retentionIgnoresFeeds) { return [] }
        return node.hooks.map { (state.feed($0.name)?.index ?? 0, now - Int64($0.holdSeconds) * 1_000_000) }
    }
}

extension Node {
    /// A partition that misses this pauses when it gets the same answer itself.
    fileprivate func pauseEverywhere(_ feed: String) {
        for partition in (0..<partitionCount).map({ PartitionID(UInt16($0)) }) {
            let command = PauseFeedCommand(feed, because: FeedProgress.goneReason, in: partition)
            proposeQuietly(Command(command), partition: partition)
        }
    }
}
