import DequeModule
internal import RoostChat
import RoostModel

/// Queues changes to messages on the leader. A decision reads the message's current state, so each message has one in
/// progress at most. The choices of a `Tally` are batched: however many people choose, readers get one update a second.
struct ChangeDesk: Sendable {
    struct Target: Hashable, Sendable {
        var conversation: ConversationID
        var seq: UInt64
    }

    struct Job: Sendable {
        var command: SendCommand
        var change: MessageChange
        var origin: ProposalOrigin
        /// The age of the change counts from this time, in microseconds since 1970.
        var arrivedAt: Int64 = 0
    }

    enum Step: Sendable {
        case wait
        /// Ask again after this many nanoseconds.
        case later(UInt64)
        /// Choices of one tally, or one change of another kind.
        case decide([Job])
    }

    private struct Queue {
        var jobs: Deque<Job> = []
        var isBusy = false
        /// When the next choices may be decided.
        var quietUntil: UInt64 = 0
        var isScheduled = false

        /// Takes the choices of one tally from the choices at the front. Those of another tally keep their order.
        mutating func takeChoices(like first: Job) -> [Job] {
            let tag: MessageChange.Kind.Tag = first.change.kind.tag
            var (taken, passed): ([Job], [Job]) = ([], [])
            while taken.count < ChangeDesk.maxTogether, let job = jobs.first, job.isChoice {
                jobs.removeFirst()
                if job.change.kind.tag == tag { taken.append(job) } else { passed.append(job) }
            }
            jobs.prepend(contentsOf: passed)
            return taken
        }
    }

    /// Between two entries with choices for one message, in nanoseconds.
    static let tallyInterval: UInt64 = 1_000_000_000
    /// The most changes that may wait in one partition. Further ones are `rate_limited`.
    static let maxWaiting = 10_000
    /// Choices in one entry.
    private static let maxTogether = 1_000

    private var queues: [Target: Queue] = [:]
    private var waiting = 0
    /// For each proposed entry: its target, and the other proposals whose choices were merged into it.
    private var entries: [ProposalOrigin: (target: Target, others: [ProposalOrigin])] = [:]

    /// False if too many wait.
    mutating func add(_ job: Job, to target: Target) -> Bool {
        guard waiting < Self.maxWaiting else { return false }
        waiting += 1
        queues[target, default: Queue()].jobs.append(job)
        return true
    }

    mutating func next(_ target: Target, now: UInt64) -> Step {
        guard var queue = queues[target], !queue.isBusy else { return .wait }
        guard let first = queue.jobs.first else {
            // Keep an empty queue only while it still delays choices.
            guard queue.quietUntil > now else {
                queues[target] = nil
                return .wait
            }
            return sleep(&queue, target, now)
        }
        var jobs = [first]
        if first.isChoice {
            guard queue.quietUntil <= now else { return sleep(&queue, target, now) }
            jobs = queue.takeChoices(like: first)
            queue.quietUntil = now + Self.tallyInterval
        } else {
            queue.jobs.removeFirst()
        }
        waiting -= jobs.count
        queue.isBusy = true
        queues[target] = queue
        return .decide(jobs)
    }

    private mutating func sleep(_ queue: inout Queue, _ target: Target, _ now: UInt64) -> Step {
        guard !queue.isScheduled else { return .wait }
        queue.isScheduled = true
        queues[target] = queue
        return .later(queue.quietUntil - now)
    }

    mutating func woke(_ target: Target) { queues[target]?.isScheduled = false }

    /// A decision is on its way into the log.
    mutating func began(_ target: Target, _ origin: ProposalOrigin, with others: [ProposalOrigin]) {
        entries[origin] = (target, others)
    }

    /// The decision in progress has been answered, so the next can begin.
    mutating func settled(_ target: Target) { queues[target]?.isBusy = false }

    /// Call when a proposal is answered. Returns its target and the proposals merged into it.
    mutating func ended(
        _ origin: ProposalOrigin
    ) -> (target: Target, others: [ProposalOrigin])? {
        entries.isEmpty ? nil : entries.removeValue(forKey: origin)
    }

    /// Call on losing leadership. Returns the waiting proposals, which must go to the new leader.
    mutating func clear() -> [ProposalOrigin] {
        let origins = queues.values.flatMap { $0.jobs.map(\.origin) }
        queues = [:]
        waiting = 0
        return origins.sorted { ($0.node, $0.id) < ($1.node, $1.id) }
    }
}

extension ChangeDesk.Job {
    fileprivate var isChoice: Bool { change.kind.tally?.choices.isEmpty == false }
}
