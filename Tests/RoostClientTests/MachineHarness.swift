import NIOCore
import RoostModel
import RoostProtocol

@testable import RoostClient

/// A machine with its clock, and what it asked for.
struct MachineHarness {
    var machine: ConnectionMachine
    var now: UInt64 = 1_000
    var actions: [ConnectionMachine.Action] = []

    static let conversation = ConversationID(UUID128(high: 7, low: 7))

    init(
        servers: Int = 3, canLogIn: Bool = false, hasToken: Bool = true, start: SessionStart = .all,
        _ change: (inout SessionOptions) -> Void = { _ in }
    ) {
        var options = SessionOptions()
        options.beginsWithFirstServer = true
        options.serverCount = servers
        options.canLogIn = canLogIn
        change(&options)
        machine = ConnectionMachine(
            options: options, hasToken: hasToken, start: start, random: SeededGenerator(seed: 1))
    }

    /// Feeds one event; what it led to is in `actions`, without notices.
    @discardableResult
    mutating func feed(_ event: ConnectionMachine.Event) -> [ConnectionMachine.Action] {
        actions = []
        machine.receive(event, now: now, into: &actions)
        return decisions
    }

    var decisions: [ConnectionMachine.Action] {
        actions.filter { if case .notify = $0 { false } else { true } }
    }
    var notices: [SessionNotice] {
        actions.compactMap { if case .notify(let notice) = $0 { notice } else { nil } }
    }
    /// How long it waits before the next attempt.
    var retryIn: Int? {
        notices.compactMap { if case .disconnected(_, let delay) = $0 { delay } else { nil } }.first
    }
    /// Ids of the sends that were written.
    var written: [MessageID] { Self.sends(actions) }
    var acks: [UInt64] {
        actions.compactMap { action in
            guard case .write(let frame) = action,
                case .ack(let ack)? = try? ClientFrame(parsing: frame, contentLimit: 100_000)
            else { return nil }
            return ack.n
        }
    }

    static func sends(_ actions: [ConnectionMachine.Action]) -> [MessageID] {
        actions.compactMap { action in
            guard case .write(let frame) = action,
                case .send(let send)? = try? ClientFrame(parsing: frame, contentLimit: 100_000)
            else { return nil }
            return send.id
        }
    }

    /// The features that every node names in its `welcome`.
    static let features = ["buttons", "calls", "changes", "lean", "notices", "polls", "signals", "state", "streams"]

    static var welcome: ServerFrame {
        var frame = WelcomeFrame(
            session: SessionID(1), node: "node-1", user: UserID(.zero), device: DeviceID(validated: "d"), heartbeat: 30,
            maxFrame: 65_536, window: 4, nodes: [])
        frame.features = features
        return .welcome(frame)
    }

    /// Dialled, upgraded and welcomed.
    mutating func open(cluster: String? = nil) {
        if machine.phase == .idle { feed(.start) }
        if case .waiting(let until) = machine.phase {
            now = until
            feed(.wake)
        }
        feed(.connected)
        guard case .welcome(var welcome) = Self.welcome else { return }
        welcome.clusterID = cluster
        feed(.received(.welcome(welcome)))
    }

    mutating func message(_ n: UInt64, seq: UInt64, in conversation: ConversationID = conversation) {
        feed(.received(.message(n: n, Self.message(seq, conversation))))
    }

    static func message(_ seq: UInt64, _ conversation: ConversationID = conversation) -> Message {
        Message(
            id: id(seq), conversation: conversation, seq: seq, sender: UserID(.zero),
            originDevice: DeviceID(validated: "x"), type: "text", content: ByteBuffer(string: "\"m\(seq)\""), sentAt: 0)
    }

    mutating func take() -> UInt64? {
        actions = []
        return machine.take(now: now, into: &actions)?.seq
    }

    static func id(_ number: UInt64) -> MessageID { MessageID(UUID128(high: 0x7000, low: 1 << 63 | number)) }

    mutating func send(_ number: UInt64, to target: ConversationID = conversation) {
        feed(
            .send(
                OutgoingSend(
                    id: Self.id(number), target: target.description,
                    frame: ClientSend(id: Self.id(number), conversation: target, content: ByteBuffer(string: "1")).text)
            ))
    }

    mutating func accept(_ number: UInt64) {
        feed(.received(.accepted(Self.accepted(number))))
    }

    static func accepted(_ number: UInt64) -> AcceptedFrame {
        AcceptedFrame(id: id(number), conversation: conversation, seq: number, sentAt: 5)
    }

    mutating func refuse(
        _ number: UInt64?, _ code: String, retryable: Bool, after: UInt32? = nil, detail: String = "no"
    ) {
        feed(
            .received(
                .error(
                    ServerError(
                        codeText: code, detail: detail, retryable: retryable, retryAfterMilliseconds: after,
                        id: number.map(Self.id)))))
    }
}

/// Frames as the shared vectors write them, with only the fields that matter.
extension MachineHarness {
    static func welcome(_ fields: JSONValue) -> ServerFrame {
        guard case .welcome(var frame) = welcome else { return welcome }
        frame.maxFrame = fields["max_frame"]?.intValue ?? frame.maxFrame
        frame.time = fields["time"]?.doubleValue.map { Int64($0 * 1_000_000) }
        return .welcome(frame)
    }

    mutating func receive(_ frame: JSONValue, seq: Int = 1) throws {
        if frame["op"] == .string("welcome") {
            feed(.start)
            feed(.connected)
            feed(.received(Self.welcome(frame)))
            return
        }
        let number = frame["seq"] ?? .integer(Int64(seq))
        var fields: [String: JSONValue] = [
            "n": number, "seq": number, "id": .string("\(Self.id(1))"), "sender_id": .string("\(Self.id(2))"),
            "conversation_id": .string("\(Self.conversation)"), "origin_device_id": .string("phone"),
            "type": .string("text"), "content": .string("hi"), "sent_at": .integer(1_000),
        ]
        if frame["op"] == .string("error") { fields["id"] = nil }
        if frame["marks"] != nil { fields["seq"] = nil }
        // Nodes give this with every edit.
        if frame["done"] != nil { fields["mentions"] = .array([]) }
        if case .object(let given) = frame { fields.merge(given) { $1 } }
        // This client keeps a lifetime instead of an end, so a message cannot expire before it is sent.
        if let end = frame["expires_at"]?.intValue, let sent = fields["sent_at"]?.intValue, end < sent {
            fields["sent_at"] = .integer(Int64(end) - 5)
        }
        let text = ByteBuffer(bytes: try APICoding.encode(fields))
        _ = try ServerFrame(parsing: text)
        for event in ConnectionMachine.Event.all(in: text) { feed(event) }
    }

    /// What a consumer would get now.
    var waiting: [Message] {
        var copy = machine
        var actions: [ConnectionMachine.Action] = []
        return Array(AnyIterator { copy.take(now: now, into: &actions) })
    }
}
