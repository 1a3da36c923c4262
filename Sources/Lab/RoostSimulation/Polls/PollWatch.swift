import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks polls. The workload (the run's ordinary simulated users) creates polls, casts, changes and takes back votes,
/// and closes polls. A third of the devices do not ask for the feature `polls`, and so must get no frames about votes.
/// As with any message, the workload also edits and deletes some of the polls, and reacts to them.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class PollWatch: WorkloadWatch, @unchecked Sendable {
    private typealias Place = ChangeWatch.Place

    private struct Voter: Hashable {
        var user: UserID
        var place: Place
    }

    private struct Asked {
        var place: Place
        var poll: Poll
        var question: String?
        var device: SimulationDevice
    }

    static let rules: [PlantedRule] = [
        PlantedRule("votes-after-closing", .votesAfterClosing, .mixed, "a closed poll takes no votes", seconds: 5)
    ]

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var unaccepted: [MessageID: Poll] = [:]
    private var polls: [Asked] = []
    private var votes: LastWrites<Voter, [Int]> = LastWrites()
    /// For each pending vote, the question that its voter was shown. An entry is dropped when the same device votes
    /// under an edited question: the later vote overrides the earlier vote, which may then be `accepted` without
    /// counting.
    private var ballots: [MessageID: (voter: Voter, device: DeviceID, question: String)] = [:]
    private var closings: LastWrites<Place, Bool> = LastWrites()
    /// The polls that are being closed, by the id of the closing request. As soon as that request is accepted, somebody
    /// tries to vote in the poll.
    private var closers: [MessageID: Asked] = [:]
    /// The votes that were cast when their poll was known to be closed, and so must be refused.
    private var lateVotes: [MessageID: Place] = [:]
    /// The counts that each poll had when it was first seen closed. They must never change.
    private var results: [Place: [UInt32]] = [:]
    /// The polls that have had their final check after the faults.
    private var finished: Set<Place> = []

    private var now: UInt64 { cluster.executor.now }

    init(_ workload: Workload, seed: UInt64) {
        // The seed is altered so that this checker generates other ids than the other checkers do.
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x706f))
    }

    func begin() {
        for device in workload.devices {
            device.onAnswered.append { [weak self] in self?.noteOutcome($1, $2, at: $0) }
            guard random(0...2) > 0 else { continue }
            device.features.append("polls")
            // The current session has not asked for polls, so it must end now, even if the next session cannot be
            // opened.
            device.disconnect()
        }
    }

    func act() {
        guard let asked = pick(polls.suffix(2)), random(0...7) > 0 else { return makePoll() }
        switch random(0...8) {
        case 0: close(asked)
        case 1, 2: look(at: asked)
        case 3: edit(asked)
        default: for _ in 0..<random(1...4) { vote(in: asked) }
        }
    }

    func heal() {}

    // MARK: Voting

    private func makePoll() {
        guard let device = pick(workload.devices), let group = pick(workload.groups), device.outbox.count < 60 else {
            return
        }
        var details = MessageDetails()
        details.poll = Poll(
            options: Array(["はい", "нет", "ربما"].prefix(random(2...3))), isMultiple: random(0...1) == 0)
        let id = device.send(ClientSend(id: nil, conversation: group, content: text(), details: details))
        unaccepted[id] = details.poll
    }

    private func vote(in asked: Asked) {
        guard let device = pick(workload.devices), workload.mayChange(device) else { return }
        let chosen = asked.poll.options.indices.filter { _ in random(0...1) == 0 }
        let options = asked.poll.isMultiple ? chosen : Array(chosen.prefix(1))
        let question: String? = device.message(asked.place.seq, in: asked.place.conversation).flatMap(Self.question)
        let id = send(.vote(for: options), to: asked.place, by: device, question: question)
        let voter = Voter(user: device.user, place: asked.place)
        votes.begin(id, writing: options, to: voter, by: device.device, at: now)
        ballots = ballots.filter { $1.voter != voter || $1.device != device.device || $1.question == question }
        ballots[id] = question.map { (voter, device.device, $0) }
        let isOpen = closings.values(of: asked.place, initially: false, since: now).contains(false)
        if !isOpen { lateVotes[id] = asked.place }
    }

    /// Tries to edit the poll's question, which the server allows only while the poll has no votes.
    private func edit(_ asked: Asked) {
        guard let first = asked.question, !asked.device.isChanging, workload.mayChange(asked.device) else { return }
        workload.changes.begins(at: asked.place, first: ByteBuffer(string: "\"\(first)\""))
        asked.device.change(asked.place.conversation, asked.place.seq, .edit(type: "text", content: text()))
    }

    /// Closes the poll without waiting for pending votes of the same user, so that the closing races with them.
    private func close(_ asked: Asked) {
        let id = send(.close, to: asked.place, by: asked.device)
        closings.begin(id, writing: true, to: asked.place, at: now)
        closers[id] = asked
    }

    private func send(_ change: PollChange, to place: Place, by device: SimulationDevice, question: String? = nil)
        -> MessageID
    {
        device.change(place.conversation, place.seq, .extended(ExtensionChange(poll: change)), question: question)
    }

    private static func question(of message: Message) -> String? { message.isDeleted ? nil : unquoted(message.content) }

    /// Removes the quotation marks of a JSON string. The workload's texts contain no escapes.
    private static func unquoted(_ content: ByteBuffer) -> String {
        String(String(buffer: content).dropFirst().dropLast())
    }

    private func noteOutcome(_ id: MessageID, _ outcome: SimulationDevice.Outcome, at device: SimulationDevice) {
        switch outcome {
        case .accepted(let result):
            if let poll = unaccepted.removeValue(forKey: id) {
                let place = Place(conversation: result.conversation, seq: result.seq)
                let sent: ByteBuffer? = device.sent.last { $0.id == id }?.send.content
                polls.append(Asked(place: place, poll: poll, question: sent.map(Self.unquoted), device: device))
            }
            if let place = lateVotes[id] { broke(place, "a vote is accepted after the poll was closed") }
            if let ballot = ballots.removeValue(forKey: id) {
                judge(ballot.question, of: ballot.voter.place, at: result.seq)
            }
            votes.accept(id, at: now)
            closings.accept(id, at: now)
            guard let asked = closers.removeValue(forKey: id) else { return }
            cluster.executor.schedule(after: 1_000_000) { [weak self] in self?.vote(in: asked) }
        case .refused(_, let isCertain):
            guard isCertain || lateVotes[id] != nil else { return }
            votes.discard(id)
            closings.discard(id)
        }
    }

    // MARK: Looking

    private func look(at asked: Asked) {
        guard let user = pick(workload.regulars) else { return }
        let place = asked.place
        ask(PollViewReads(place: place, user: user).read) { $0.judge($1, of: place, for: user, since: $2) }
    }

    private func judge(_ view: PollView, of place: Place, for reader: UserID, since time: UInt64) {
        cluster.note("\(reader) looks at \(view.votes?.count ?? 0) votes of \(place.conversation) \(place.seq)")
        if let contradiction = view.contradiction(for: reader) { broke(place, contradiction) }
        guard let poll = view.poll else { return }
        let sent: Poll? = polls.first { $0.place == place }?.poll
        if poll.asSent != sent { broke(place, "it is \(poll), not \(sent as Any)") }
        if !closings.values(of: place, initially: false, since: time).contains(poll.isClosed) {
            broke(place, "it is \(poll.isClosed ? "closed" : "open")")
        }
        if poll.isClosed { judge(result: poll.counts, of: place) }
        for user in Set(workload.devices.map(\.user)).sorted() {
            let possible: [[Int]] = votes.values(of: Voter(user: user, place: place), initially: [], since: time)
            if !possible.contains(view.options(of: user)) {
                broke(place, "\(user) has the vote \(view.options(of: user)), not one of \(possible)")
            }
        }
    }

    /// Checks that the question which a voter was shown was still the poll's question when the vote got `seq`. Only the
    /// edits that devices have received by now are considered.
    private func judge(_ question: String, of place: Place, at seq: UInt64) {
        let edits: [Message] = workload.devices.flatMap { device in
            device.sessions.flatMap(\.messages).filter {
                $0.conversation == place.conversation && $0.change?.target == place.seq && $0.change?.kind == .edit
            }
        }
        let seen: UInt64 = edits.first { Self.question(of: $0) == question }?.seq ?? 0
        let isFirst: Bool = polls.contains { $0.place == place && $0.question == question }
        guard seen > 0 || isFirst, let later = edits.first(where: { seen < $0.seq && $0.seq < seq }) else { return }
        broke(place, "a vote for \(question) counts under \(String(buffer: later.content))")
    }

    private func judge(result counts: [UInt32], of place: Place) {
        guard let first = results.updateValue(counts, forKey: place), first != counts else { return }
        broke(place, "it is closed with \(counts), and with \(first)")
    }

    private func broke(_ place: Place, _ text: String) {
        workload.history.broke(.polls, "\(place.conversation) \(place.seq): \(text)")
    }

    /// Checks every poll a last time, and compares it with what the devices show.
    func missing(of devices: [SimulationDevice]) -> [Breach] {
        polls.filter { !finished.contains($0.place) }.flatMap { asked -> [Breach] in
            let beganAt = now
            guard let user = pick(workload.regulars),
                let view = self.await(PollViewReads(place: asked.place, user: user).read)
            else { return [Breach(.available, "the poll \(asked.place) cannot be read")] }
            judge(view, of: asked.place, for: user, since: beganAt)
            finished.insert(asked.place)
            for device in devices { judge(asked, at: device, against: view) }
            return []
        }
    }

    private func judge(_ asked: Asked, at device: SimulationDevice, against view: PollView) {
        let place = asked.place
        let who = "\(device.user) \(device.device)"
        for event in device.sessions.lazy.flatMap(\.messages) where event.conversation == place.conversation {
            guard event.change?.target == place.seq, case .extended(let extended)? = event.change?.kind,
                let change = extended.poll
            else { continue }
            if !device.features.contains("polls") { return broke(place, "\(who) gets a frame that it did not ask for") }
            if change.isClosed { judge(result: change.counts, of: place) }
        }
        // Some devices cannot be compared: users who leave a group are not told of changes while they are out, and a
        // device that was away too long may have lost some to retention.
        guard var poll = view.poll, device.features.contains("polls"), workload.regulars.contains(device.user),
            device.skipped.isEmpty
        else { return }
        poll.ownVotes = view.options(of: device.user)
        let shown = device.shown(asked.poll, at: place)
        if shown != poll { broke(place, "\(who) shows \(shown as Any), not \(poll)") }
    }
}

extension Promise {
    /// Each user's last accepted vote counts, and no vote is accepted once the poll is closed. Only sessions that ask
    /// for the feature `polls` are told of votes.
    static let polls: Self = Self(rawValue: "polls")
}
