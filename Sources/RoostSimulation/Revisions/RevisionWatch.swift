import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Half of the workload's devices ask for `state`, and keep nothing but `HeldCopies`. Whatever the faults were, they must
/// show in the end what a node answers.
///
/// Unchecked: touched by the simulation's one thread only.
final class RevisionWatch: WorkloadWatch, @unchecked Sendable {
    /// What a node answers a user about one conversation.
    private struct Answers: Sendable {
        var description: ByteBuffer
        var page: [Message]
    }

    static let rules: [PlantedRule] = []
    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 11 >= 6 }

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var clients: [(device: SimulationDevice, held: HeldCopies)] = []
    /// How often each client was told to reload each conversation. A page from before that is dropped.
    private var reloads: [Int: [ConversationID: Int]] = [:]
    /// The conversations that each client has yet to load in its session.
    private var unlisted: [Int: Set<ConversationID>] = [:]

    init(_ workload: Workload, seed: UInt64) {
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x7276))
    }

    func begin() {
        for device in workload.devices where random(0...1) == 0 {
            let client: Int = clients.count
            clients.append((device, HeldCopies(of: device.user)))
            device.features += client % 2 == 0 ? ["state"] : ["state", "lean"]
            device.onText = { [weak self] in self?.take($0, by: client) }
            device.onAnswered.append { [weak self] device, id, outcome in
                guard case .accepted(let answer) = outcome, let sent = device.sent.last(where: { $0.id == id }) else {
                    return
                }
                self?.clients[client].held.add(answer.seq, sent.send.details, by: device.user, to: answer.conversation)
            }
            device.disconnect()
        }
    }

    /// A user scrolls through a chat.
    func act() {
        if random(0...3) == 0, let client = pick(clients.indices), let group = pick(workload.groups) {
            load(group, by: client, withPage: true)
        }
    }

    func heal() {}

    private func take(_ text: ByteBuffer, by client: Int) {
        clients[client].held.take(text)
        if case .reload(let id, _)? = try? StateFrame(parsing: text) {
            reloads[client, default: [:]][id, default: 0] += 1
        }
        guard case .welcome? = try? ServerFrame(parsing: text) else { return }
        for id in conversations(of: clients[client].device) { load(id, by: client, withPage: false) }
    }

    /// Asks for a conversation, as a client does for its list, until a node answers or the session has ended.
    private func load(_ id: ConversationID, by client: Int, withPage: Bool) {
        let device: SimulationDevice = clients[client].device
        let user: UserID = device.user
        let sessions: Int = device.sessions.count
        let reloaded: Int? = reloads[client]?[id]
        if !withPage {
            unlisted[client, default: []].insert(id)
            cluster.executor.schedule(after: 2_000_000_000) { [weak self] in
                guard let self, device.sessions.count == sessions, unlisted[client]?.contains(id) == true else {
                    return
                }
                load(id, by: client, withPage: false)
            }
        }
        ask {
            await Self.answers(about: id, for: user, limit: withPage ? 30 : 0, at: $0)
        } then: { watch, answers, _ in
            watch.clients[client].held.take(answers.description)
            if watch.clients[client].device.sessions.count == sessions { watch.unlisted[client]?.remove(id) }
            guard watch.reloads[client]?[id] == reloaded else { return }
            for message in answers.page { watch.clients[client].held.keep(loaded: message) }
        }
    }

    private static func answers(about id: ConversationID, for user: UserID, limit: UInt32, at node: Node) async
        -> Answers?
    {
        guard let description = await node.describe(id, for: user)?.text else { return nil }
        guard limit > 0 else { return Answers(description: description, page: []) }
        let page = HistoryRead(of: id, for: user, before: .max, after: nil, limit: limit)
        return try? await Answers(description: description, page: node.read(page).get())
    }

    /// The groups, and the direct conversations of which the device knows.
    private func conversations(of device: SimulationDevice) -> [ConversationID] {
        let direct: Set<ConversationID> = Set(workload.devices.map { ConversationID(direct: device.user, $0.user) })
        return workload.groups + device.received.keys.filter(direct.contains).sorted()
    }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        clients.indices.flatMap { client in
            let device: SimulationDevice = clients[client].device
            var fresh = HeldCopies(of: device.user)
            for id in conversations(of: device) {
                guard clients[client].held.row(of: id) != nil else {
                    load(id, by: client, withPage: false)
                    return [Breach(.available, "\(id) is not listed for \(device.summary)")]
                }
                guard
                    let answers = self.await({ [user = device.user] in
                        await Self.answers(about: id, for: user, limit: 100, at: $0)
                    })
                else { return [Breach(.available, "\(id) cannot be read by \(device.user)")] }
                fresh.take(answers.description)
                for message in answers.page { fresh.keep(loaded: message) }
            }
            return clients[client].held.differences(from: fresh).prefix(2).map {
                Breach(.revisions, "\(device.user) \(device.device), \($0)")
            }
        }
    }
}

extension Promise {
    /// A client that keeps the copy with the higher revision comes to show what nodes answer.
    static let revisions: Self = Self(rawValue: "revisions")
}
