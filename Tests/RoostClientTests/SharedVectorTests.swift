import Foundation
import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// The cases in `Clients/vectors`, which the clients for JavaScript and Python pass too.
@Suite struct SharedVectorTests {
    @Test(arguments: ["connecting", "sending", "receiving", "leaving"])
    func theSessionFollows(file: String) throws {
        for vector in try Self.cases(file) {
            var player = VectorPlayer()
            if vector["online"] != nil { player.harness.open() }
            for (index, step) in try #require(vector["steps"]?.arrayValue).enumerated() {
                // This client hands out typed messages, each once: no repetitions, and no frames that it does not know.
                let expected = (step["then"]?.arrayValue ?? []).filter {
                    $0["update"] == nil && $0["deliver"]?["op"] != .string("something_new")
                }
                let done = try player.play(step)
                #expect(
                    done.elementsEqual(expected, by: Self.matches),
                    "\(vector["name"]?.stringValue ?? ""), step \(index + 1): \(done)")
            }
        }
    }

    @Test func framesAreRepairedOrRefused() throws {
        func json(_ parts: JSONValue?) throws -> ByteBuffer {
            let texts = try #require(parts?.arrayValue).map { part in
                part.stringValue
                    ?? String(
                        repeating: part.arrayValue?[0].stringValue ?? "", count: part.arrayValue?[1].intValue ?? 0)
            }
            return ByteBuffer(string: texts.joined())
        }
        for vector in try Self.cases("frames") {
            let name = Comment(rawValue: vector["name"]?.stringValue ?? "")
            var harness = MachineHarness()
            harness.open()
            let send = try ClientSend(
                id: nil, conversation: MachineHarness.conversation, content: json(vector["content"]))
            do {
                harness.feed(.send(try OutgoingSend(send, id: MachineHarness.id(1))))
            } catch {
                harness.actions = [.answer(MachineHarness.id(1), .failure(error))]
            }
            // This client refuses the content that others repair.
            let needsRepair = vector["written"] != nil && vector["written"] != vector["content"]
            let refusal = needsRepair ? "invalid_json" : vector["refused"]?.stringValue
            switch try #require(harness.decisions.first) {
            case .answer(_, .failure(let error)): #expect(error.code.rawValue == refusal, name)
            case .write(let frame):
                #expect(refusal == nil, name)
                _ = try ClientFrame(parsing: frame, contentLimit: .max)
                let written = try APICoding.value(JSONValue.self, of: frame)["content"]
                #expect(try written == APICoding.value(JSONValue.self, of: json(vector["written"])), name)
            default: Issue.record(name)
            }
        }
    }

    @Test func aForgottenDeviceStartsWhereItStopped() throws {
        // The cases with `known` are about a store, which a session does not have.
        for vector in try Self.cases("start") where vector["known"] == nil {
            var harness = MachineHarness(start: vector["start"] == .string("all") ? .all : .now)
            let frames = try #require(vector["frames"]?.arrayValue)
            for (index, frame) in frames.enumerated() {
                try harness.receive(frame, seq: index + 1)
                while harness.take() != nil {}
            }
            let expected = vector["expect"]?.stringValue ?? vector["expect"]?.doubleValue.map { "\($0)" }
            #expect(harness.machine.start.query == expected, "\(vector["name"]?.stringValue ?? "")")
        }
    }

    /// A session keeps no counts, no last message and no pages. What it shows is what it still hands to the consumer.
    /// It does not ask for `state`, so `GoneMessagesTests` has its cases with changes.
    @Test func whatIsGoneIsNotShown() throws {
        var checked = 0
        for vector in try Self.cases("conversations") {
            let needsState: Bool = try #require(vector["steps"]?.arrayValue).contains { step in
                ["page", "pending", "accepted"].contains { step[$0] != nil }
                    || ["updated", "changed"].contains(step["receive"]?["op"]?.stringValue)
            }
            if needsState { continue }
            var harness = MachineHarness()
            harness.now = 1_000_000
            harness.open()
            for step in try #require(vector["steps"]?.arrayValue) {
                if let seconds = step["clock"]?.intValue { harness.now = UInt64(seconds) * 1_000 }
                if let frame = step["receive"] { try harness.receive(frame) }
                if case .object(var told)? = step["told"] {
                    told["id"] = .string("\(MachineHarness.conversation)")
                    told["last_message"] = nil
                    try harness.receive(.object(["op": .string("conversation"), "conversation": .object(told)]))
                }
                if let texts = step["expect"]?["texts"]?.arrayValue?.map(\.stringValue) {
                    let waiting = harness.waiting
                    #expect(waiting.filter { $0.change == nil }.map(\.text) == texts, "\(step)")
                    #expect(waiting.allSatisfy { texts.contains($0.text) }, "\(step)")
                }
                guard let expected = step["expect"]?["shown"]?.arrayValue else { continue }
                let shown = harness.waiting.filter { $0.change == nil && $0.text != nil }.map { Int($0.seq) }
                #expect(shown == expected.map(\.intValue), "\(vector["name"]?.stringValue ?? ""): \(step)")
                checked += 1
            }
        }
        #expect(checked > 0)
    }

    static func cases(_ file: String) throws -> [JSONValue] {
        let url = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
            .appendingPathComponent("../../../Clients/vectors/\(file).json").standardized
        // This client checks that ids are UUIDs.
        var text = try String(contentsOf: url, encoding: .utf8)
            .replacing(/"(?:c|m|e)(\d)"/) { "\"00000000-0000-4000-8000-00000000000\($0.1)\"" }
            .replacing(/id": ?"c"/, with: "id\":\"\(MachineHarness.conversation)\"")
            .replacing(/id": ?"[md]"/, with: "id\":\"\(MachineHarness.id(3))\"")
            .replacing(#""cy""#, with: "\"\(MachineHarness.id(4))\"")
            .replacing(#""eve""#, with: "\"\(MachineHarness.id(3))\"")
            .replacing(#""ann""#, with: "\"\(MachineHarness.id(1))\"")
            .replacing(#""bob""#, with: "\"\(MachineHarness.id(2))\"")
        // In other files such letters are texts. As a sender, "d" has got the number 3 above.
        for (number, user) in zip(3..., ["d", "cy", "b", "c", "e", "f", "g"]) where file == "threads" {
            text.replace("\"\(user)\"", with: "\"\(MachineHarness.id(UInt64(number)))\"")
        }
        let cases = try JSONDecoder().decode([JSONValue].self, from: Data(text.utf8))
        #expect(!cases.isEmpty)
        return cases
    }

    /// Frames are given by some of their fields, and delays by their bounds.
    private static func matches(_ done: JSONValue, _ expected: JSONValue) -> Bool {
        switch (done, expected) {
        case (_, .object(let fields)): fields.allSatisfy { matches(done[$0.key] ?? .null, $0.value) }
        case (.integer(let delay), .array(let bounds)):
            ((bounds[0].intValue ?? 0)...(bounds[1].intValue ?? 0)).contains(Int(delay))
        default: done == expected
        }
    }
}

/// Stands in for the socket, the clock and the consumer of a machine, and speaks the words of the vectors.
private struct VectorPlayer {
    /// The shared rules know no time-out for a send, and neither does `Messenger`.
    var harness = MachineHarness(canLogIn: true) { $0.sendTimeout = 86_400_000 }
    private var done: [JSONValue] = []
    private var stored: [String: Int] = [:]
    private var dialledAt: UInt64 = 0
    private var handed: Message?
    private var refusal: ByteBuffer?

    /// What the vectors leave out of frames, because no rule depends on it.
    private static let filler: [String: [String: JSONValue]] = [
        "message": [
            "id": .string("\(MachineHarness.id(1))"), "sender_id": .string("\(MachineHarness.id(2))"),
            "origin_device_id": .string("phone"), "type": .string("text"), "content": .string("hi"),
            "sent_at": .integer(1), "number": .integer(1),
        ]
    ]

    mutating func play(_ step: JSONValue) throws -> [JSONValue] {
        done = []
        if step["start"] != nil { try feed(.start) }
        if let frame = step["receive"] { try receive(frame) }
        if let code = step["closed"] { try close(code.intValue.map { UInt16($0) }) }
        if let spare = step["spare"]?.stringValue {
            try feed(spare == "failed" ? .spareFailed : .spareConnected)
            if spare != "failed" { try receive(.object(["op": .string("welcome")])) }
        }
        if let token = step["token"] { try authorize(token.stringValue) }
        if let frame = step["perform"] { try perform(frame) }
        if let mark = step["stored"] { stored[mark["conversation_id"]?.stringValue ?? ""] = mark["seq"]?.intValue }
        if let milliseconds = step["wait"]?.intValue { try wait(until: harness.now + UInt64(milliseconds)) }
        consume()
        return done
    }

    private mutating func receive(_ frame: JSONValue) throws {
        guard case .object(let fields) = frame, let op = frame["op"]?.stringValue else { return }
        let bytes = try Self.bytes(.object(fields.merging(Self.filler[op] ?? [:]) { given, _ in given }))
        if op == "error", !harness.machine.isOpen { return refusal = bytes }
        try feed(.connected)
        let place = done.count
        try feed(.received(op == "welcome" ? MachineHarness.welcome(frame) : ServerFrame(parsing: bytes)))
        if harness.actions.contains(.wakeConsumer) { done.insert(.object(["deliver": frame]), at: place) }
    }

    private mutating func close(_ code: UInt16?) throws {
        let failure = DialError(refusal.take(), closeCode: code)
        try feed(harness.machine.phase == .dialing ? .dialFailed(failure) : .closed(code: code, reason: ""))
    }

    private mutating func authorize(_ token: String?) throws {
        // Each login gives a new token. Here the same one stands for a login that has failed for now.
        if harness.machine.isOpen, token == nil || token == "first" { return try feed(.renewalFailed) }
        guard let token else { return try feed(.loginFailed(RoostError(.unauthorized, "no token"))) }
        try feed(harness.machine.isOpen ? .renewed(token: token) : .loggedIn)
    }

    private mutating func perform(_ frame: JSONValue) throws {
        let id = try #require(UUID128(frame["id"]?.stringValue ?? ""))
        let target = try #require(frame["conversation_id"]?.stringValue)
        let isChange = frame["op"] != .string("send")
        try feed(.send(OutgoingSend(id: MessageID(id), target: target, frame: Self.bytes(frame), isChange: isChange)))
    }

    private mutating func wait(until end: UInt64) throws {
        while let deadline = harness.machine.deadline, deadline <= end {
            harness.now = max(harness.now, deadline)
            try feed(.wake)
        }
        harness.now = end
        // The dialler, and not the machine, gives up an attempt that takes too long.
        guard harness.machine.phase == .dialing, end >= dialledAt + 10_000 else { return }
        did("hangUp")
        try feed(.dialFailed(.unreachable("timed out")))
    }

    /// The consumer asks for the next message once it has stored the one before.
    private mutating func consume() {
        repeat {
            if let handed, handed.seq > stored["\(handed.conversation)"] ?? 0 { return }
            var actions: [ConnectionMachine.Action] = []
            handed = harness.machine.take(now: harness.now, into: &actions)
            #expect(actions.isEmpty)
        } while handed != nil
    }

    private mutating func feed(_ event: ConnectionMachine.Event) throws {
        harness.feed(event)
        for action in harness.actions {
            switch action {
            case .dial:
                dialledAt = harness.now
                did("dial")
            case .dialSpare: did("dialSpare")
            case .dropSpare: did("dropSpare")
            case .useSpare: did("useSpare")
            case .login, .renew: did("authorize")
            // When it stops for good, it also closes a socket that the node has closed already.
            case .hangUp: if !harness.machine.isStopped { did("hangUp") }
            case .write(let frame):
                did("write", try JSONDecoder().decode(JSONValue.self, from: Data(frame.readableBytesView)))
            case .answer(let id, .success):
                did("deliver", .object(["op": .string("accepted"), "id": .string("\(id)")]))
            case .answer(let id, .failure(let error)):
                let fields = ["op": "error", "id": "\(id)", "code": error.code.rawValue]
                did("deliver", .object(fields.mapValues(JSONValue.string)))
            case .notify(.serverError(let error)) where error.code == .rateLimited:
                did("deliver", .object(["op": .string("error"), "code": .string(error.code.rawValue)]))
            case .notify(.disconnected(_, let delay)): did("retry", .integer(Int64(delay)))
            case .finish(let error):
                did("end", .string(error?.code == .unauthorized ? "signedOut" : error?.code.rawValue ?? ""))
            default: break
            }
        }
    }

    private mutating func did(_ word: String, _ value: JSONValue = .bool(true)) { done.append(.object([word: value])) }

    private static func bytes(_ frame: JSONValue) throws -> ByteBuffer {
        ByteBuffer(bytes: try JSONEncoder().encode(frame))
    }
}
