internal import OrderedCollections
import RoostChat
internal import RoostCore
import RoostModel
import RoostProtocol

/// Tells sessions that were opened with `features=notices` which of the messages they receive should notify the user.
///
/// A session decides most messages by itself, with the `NoticeTerms` of their delivery. The others take reads from the
/// leaders, which are made in *rounds*. All sessions of a conversation share each round, and messages that arrive during
/// a round wait for the next one.
///
/// A flag in the message's own frame would make the delivery wait for those reads. A notice is lost if its node fails
/// in that moment, but the message and its counts are not.
final class NoticeSender: NodeFeature {
    private typealias Asker = (device: Device, request: NoticeRequest)

    /// The shortest and longest pause after a round, in milliseconds. The pause grows by 4 ms for each session in the
    /// round.
    private static let pause: ClosedRange<Int> = 100...1_000

    let life: NodeLife
    private let leaders: LeaderCalls
    private var rounds = Rounds<ConversationID, OrderedDictionary<ObjectIdentifier, Asker>>(nobody: [:])

    init(_ parts: FeatureParts) {
        life = parts.life
        leaders = parts.leaders
    }

    static func of(_ node: isolated Node) -> NoticeSender { node.features.notices }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }
    func stop() { rounds.removeAll() }

    /// Queues an event that has just been sent to the device for the next round, if the event could notify the user.
    func consider(_ event: Message, for device: Device) {
        guard event.change == nil || event.endsStream else { return }
        let user = device.user.id
        let conversation = event.conversation
        let candidate = NotificationCandidate(event, for: user)
        guard !candidate.subject.isVoid, event.sender != user || candidate.subject.isReminder else { return }
        let isFirst = rounds.join(conversation) {
            $0[ObjectIdentifier(device), default: (device, NoticeRequest(of: user))].request.add(candidate)
        }
        if isFirst { schedule(after: 0) { $0.beginRound(conversation) } }
    }

    /// Begins a round by reading the notification preferences of those users whose sessions have no copy. If an account
    /// cannot be read, the default preferences apply, so that its user misses nothing.
    private func beginRound(_ conversation: ConversationID) {
        guard let askers = rounds.begin(conversation)?.values.elements else { return }
        let senders = Set(askers.lazy.flatMap(\.request.candidates).map(\.subject.sender)).sorted()
        let known = askers.map { $0.device.onCore { $0.notifying.preferences(in: $0.context)?.about(senders) } }
        let unknown = zip(askers, known).compactMap { $1 == nil ? $0.request.user : nil }
        let reads = Dictionary(grouping: unknown) { context.partition(of: $0) }
            .sorted { $0.key < $1.key }.map {
                (home: $0.key, read: NotifyPreferencesRead(of: $0.value, about: senders))
            }
        let answered = callback { (sender, outcomes: [CallOutcome]) in
            var found: [UserID: NotifyPreferences] = [:]
            for ((_, read), outcome) in zip(reads, outcomes) {
                found.merge(zip(read.users, (try? read.result(outcome.answer).get()) ?? [])) { $1 }
            }
            var informed = askers
            for place in askers.indices {
                informed[place].request.preferences = known[place] ?? found[askers[place].request.user] ?? .standard
            }
            sender.judge(informed[...], in: conversation)
        }
        leaders.callEach(reads.map { ($0.home, .read($0.read.request)) }, .skipsLeaderless, answered)
    }

    /// Asks the leader which messages notify the remaining sessions of a round, one read after the other, and tells the
    /// sessions. After the last read, it schedules the next round.
    private func judge(_ askers: ArraySlice<Asker>, in conversation: ConversationID) {
        guard !askers.isEmpty else {
            let pause = min(Self.pause.lowerBound + 4 * askers.endIndex, Self.pause.upperBound)
            return schedule(afterMilliseconds: pause) { $0.beginRound(conversation) }
        }
        let answered = callback { (sender, result: Result<[[UInt64]], Rejection>) in
            for (asker, seqs) in zip(askers, (try? result.get()) ?? []) {
                asker.device.onCore {
                    for seq in seqs where $0.socket != nil { $0.write(NoticeFrame(conversation, seq: seq)) }
                }
            }
            sender.judge(askers.dropFirst(NoticesRead.maxRequests), in: conversation)
        }
        leaders.ask(NoticesRead(of: conversation, askers.prefix(NoticesRead.maxRequests).map(\.request)), answered)
    }
}
