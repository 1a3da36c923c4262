internal import RoostModel

/// A job of the partition's leader, which runs one *feed*: it delivers the partition's events to a webhook, at least
/// once, in order and one batch at a time. The feed's cursor is kept in the log, so the next leader continues from
/// there.
package struct FeedDuty: Duty {
    package enum Answer: Sendable {
        case proven(ClosedRange<UInt64>)
        case page(EventPage)
        /// The events could not be read, or must not be posted yet.
        case postponed
        case posted(FeedOutcome)
    }

    /// The events that the node must post to the webhook. It reports the outcome with `.posted`.
    package typealias Errand = [WebhookEvent]

    private let name: String
    private let holdSeconds: Int
    /// The time between two log entries that move the cursor, in nanoseconds.
    private let commitInterval: UInt64
    private var progress: FeedProgress
    private var generator: SeededGenerator
    // These three properties describe the batch that is under way.
    private var through: UInt64 = 0
    private var hadEvents = false
    /// The index of the partition's last event when the batch was begun.
    private var lastEvent: UInt64 = 0

    /// The feeds of all partitions run in the same tick, so that the rows for which their reads wait are written with
    /// one disk sync.
    package var pace: DutyPace { .every(ticks: 1) }

    package init(name: String, batch: Int, holdSeconds: Int, commitMilliseconds: Int, seed: UInt64) {
        self.name = name
        self.holdSeconds = holdSeconds
        commitInterval = UInt64(commitMilliseconds) * 1_000_000
        progress = FeedProgress(batch: batch)
        generator = SeededGenerator(seed: seed)
    }

    package func status(in state: PartitionState) -> FeedStatus {
        let cursor = state.feed(name)
        let last = state.lastEventIndex
        let position = max(cursor?.index ?? last, progress.position)
        return FeedStatus(
            name: name, lag: last - min(position, last), pauseReason: cursor?.pauseReason, error: progress.error)
    }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { output.resumed.contains(name) }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        // A new feed is started before any other entry of this leader's term, so it misses none of them.
        case .elected: if state.feed(name) == nil { effects.append(start(state)) }
        case .applied: progress.resume()
        case .tick:
            guard let cursor = state.feed(name) else { return effects.append(start(state)) }
            if let index = progress.commit(cursor: cursor.index, now: now.monotonic, interval: commitInterval) {
                let said = state.limits.planted.contains(.feedCursorAhead) ? .max : index
                effects.append(.propose(Command(AdvanceFeedCommand(name, to: said, in: state.partition))))
            }
            beginBatch(state, now: now, into: &effects)
        case .answered(.proven(let range)):
            let partition = state.partition
            let last = min(range.upperBound, state.appliedIndex)
            let read = ReadStep<Answer>.lookUp(for: nil, .everything) {
                try $0.events(
                    partition: partition, after: range.lowerBound - 1, through: last, limit: .max, at: now.cluster)
            } then: { page, _ in
                range.contains(page.through) ? .load(page.needs) { _ in .answer(.page(page)) } : .answer(.postponed)
            }
            effects.append(.read(read, failed: .postponed))
        case .answered(.postponed): progress.wait(until: now.monotonic + 500_000_000)
        case .answered(.page(let page)):
            through = page.through
            hadEvents = !page.events.isEmpty
            effects.append(.hand(page.events.compactMap(EventDescriber(state).webhookEvent)))
        case .answered(.posted(let outcome)):
            progress.finished(
                outcome, through: through, hadEvents: hadEvents, now: now.monotonic, random: generator.next())
            if outcome == .gone { effects += pauseEverywhere(state) }
            if through < lastEvent { beginBatch(state, now: now, into: &effects) }
        }
    }

    private func start(_ state: PartitionState) -> Effects.Element {
        .append(Command(AdvanceFeedCommand(name, to: nil, in: state.partition)))
    }

    /// Begins the next batch, or retries the last. A retry reads the events again, because a message may have been
    /// deleted since the last attempt. A deposed leader may not know of that deletion, so leadership is proven first.
    private mutating func beginBatch(_ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        guard let cursor = state.feed(name), cursor.pauseReason == nil,
            let range = progress.begin(cursor: cursor.index, lastEvent: state.lastEventIndex, now: now.monotonic)
        else { return }
        lastEvent = state.lastEventIndex
        effects.append(.proveLeadership(then: .proven(range), failed: .postponed))
    }

    /// Pauses the feed in all partitions, after the webhook has responded that it is gone. A partition that misses the
    /// command pauses when it gets the same response itself.
    private func pauseEverywhere(_ state: PartitionState) -> Effects {
        state.limits.allPartitions.map {
            .propose(Command(PauseFeedCommand(name, because: FeedProgress.goneReason, in: $0)))
        }
    }
}

extension FeedDuty: RetentionHolder {
    package func hold(in state: PartitionState, at now: Int64) -> RetentionHold? {
        if state.limits.planted.contains(.retentionIgnoresFeeds) { return nil }
        return RetentionHold(index: state.feed(name)?.index ?? 0, since: now - Int64(holdSeconds) * 1_000_000)
    }
}
