import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol

/// Checks the revisions of messages and conversations. Half of the simulated devices ask for the feature `state`, with
/// which the server sends them updated copies, and they simply keep the copy with the higher revision (`HeldCopies`).
/// Whatever the faults were, these devices must finally show the same as a fresh read from a node.
///
/// The class is `@unchecked Sendable` because only the simulation's one thread touches it.
final class RevisionWatch: WorkloadWatch, @unchecked Sendable {
    /// What a user reads from a node about one conversation: the frame that describes it, and a page of its history.
    private struct Loaded: Sendable {
        var description: ByteBuffer
        var page: [Message]
    }

    static let rules: [PlantedRule] = []
    static func isPart(of seed: UInt64) -> Bool { seed > 8 && seed % 11 >= 6 }

    let cluster: SimulationCluster
    var generator: SeededGenerator
    private let workload: Workload
    private var clients: [(device: SimulationDevice, held: HeldCopies)] = []
    /// How often each client was told to reload each conversation. A page that was requested before a reload is
    /// dropped.
    private var reloads: [Int: [ConversationID: Int]] = [:]
    /// The conversations that each client has yet to load in its current session.
    private var unlisted: [Int: Set<ConversationID>] = [:]

    init(_ workload: Workload, seed: UInt64) {
        self.workload = workload
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(seed ^ 0x7276))
    }

    func begin() {
        for device in workload.devices where random(0...1) == 0 {
            let client = clients.count
            clients.append((device, HeldCopies(of: device.user)))
            device.features += client % 2 == 0 ? ["state"] : ["state", "lean"]
            device.onText = { [weak self] in self?.take($0, by: client) }
            device.onAnswered.append { [weak self] device, id, outcome in
                guard case .accepted(let result) = outcome, let sent = device.sent.last(where: { $0.id == id }) else {
                    return
                }
                self?.clients[client].held.add(result.seq, sent.send.details, by: device.user, to: result.conversation)
            }
            device.disconnect()
        }
    }

    /// Sometimes loads a page of history, as a user does who scrolls through a conversation.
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

    /// Loads a conversation from a random node. Without a page of history, it acts as a client that fills its list, and
    /// retries until it has a result or the session has ended.
    private func load(_ id: ConversationID, by client: Int, withPage: Bool) {
        let device = clients[client].device
        let user = device.user
        let sessions = device.sessions.count
        let reloaded = reloads[client]?[id]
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
            await Self.fetch(about: id, for: user, limit: withPage ? 30 : 0, at: $0)
        } then: { watch, loaded, _ in
            watch.clients[client].held.take(loaded.description)
            if watch.clients[client].device.sessions.count == sessions { watch.unlisted[client]?.remove(id) }
            guard watch.reloads[client]?[id] == reloaded else { return }
            for message in loaded.page { watch.clients[client].held.keep(loaded: message) }
        }
    }

    private static func fetch(about id: ConversationID, for user: UserID, limit: UInt32, at node: Node) async
        -> Loaded?
    {
        guard let description = await node.describe(id, for: user)?.text else { return nil }
        guard limit > 0 else { return Loaded(description: description, page: []) }
        let page = HistoryRead(of: id, for: user, before: .max, after: nil, limit: limit)
        return try? await Loaded(description: description, page: node.read(page).get())
    }

    /// Returns the groups, and the direct conversations in which the device has received something.
    private func conversations(of device: SimulationDevice) -> [ConversationID] {
        let direct: Set<ConversationID> = Set(workload.devices.map { ConversationID(direct: device.user, $0.user) })
        return workload.groups + device.received.keys.filter(direct.contains).sorted()
    }

    func missing(of devices: [SimulationDevice]) -> [Breach] {
        clients.indices.flatMap { client in
            let device = clients[client].device
            var fresh = HeldCopies(of: device.user)
            for id in conversations(of: device) {
                guard clients[client].held.row(of: id) != nil else {
                    load(id, by: client, withPage: false)
                    return [Breach(.available, "\(id) is not listed for \(device.summary)")]
                }
                guard
                    let loaded = self.await({ [user = device.user] in
                        await Self.fetch(about: id, for: user, limit: 100, at: $0)
                    })
                else { return [Breach(.available, "\(id) cannot be read by \(device.user)")] }
                fresh.take(loaded.description)
                for message in loaded.page { fresh.keep(loaded: message) }
            }
            return clients[client].held.differences(from: fresh).prefix(2).map {
                Breach(.revisions, "\(device.user) \(device.device), \($0)")
            }
        }
    }
}

extension Promise {
    /// A client that always keeps the copy with the higher revision finally shows the same as a fresh read from a node.
    static let revisions: Self = Self(rawValue: "revisions")
}
