internal import RoostModel

/// A feed brings a partition's events to a webhook: at least once, in order, one batch at a time. It keeps its cursor
/// in the log, so the next leader continues there.
package struct FeedDuty: Duty {
    package enum Answer: Sendable {
        case proven(ClosedRange<UInt64>)
        case page(EventPage)
        case unreadable
        case posted(FeedOutcome)
    }

    /// To be posted to the hook, and answered with `.posted`.
    package typealias Errand = [WebhookEvent]

    private let name: String
    private let holdSeconds: Int
    /// Between two entries that move the cursor, in nanoseconds.
    private let commitInterval: UInt64
    private var progress: FeedProgress
    private var generator: SeededGenerator
    // Of the batch under way.
    private var through: UInt64 = 0
    private var hadEvents = false
    /// The partition's last event when the batch was begun.
    private var lastEvent: UInt64 = 0

    /// All partitions in the same tick, so that the rows which their reads wait for share one sync.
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
        // A new feed starts before anything else of the term, so it misses none of it.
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
                range.contains(page.through) ? .load(page.needs) { _ in .answer(.page(page)) } : .answer(.unreadable)
            }
            effects.append(.read(read, failed: .unreadable))
        case .answered(.unreadable): progress.wait(until: now.monotonic + 500_000_000)
        case .answered(.page(let page)):
            (through, hadEvents) = (page.through, !page.events.isEmpty)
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

    /// A retry reads the events again too: a message may have been deleted since the last attempt. A former leader may
    /// not know that, so the proof comes first.
    private mutating func beginBatch(_ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        guard let cursor = state.feed(name), cursor.pauseReason == nil,
            let range = progress.begin(cursor: cursor.index, lastEvent: state.lastEventIndex, now: now.monotonic)
        else { return }
        lastEvent = state.lastEventIndex
        effects.append(.proveLeadership(then: .proven(range), failed: .unreadable))
    }

    /// A partition that misses this pauses when it gets the same answer itself.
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
