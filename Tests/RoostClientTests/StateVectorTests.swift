import Foundation
import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// The cases in `Clients/vectors` for a client that keeps messages and conversations, and for streamed answers.
@Suite struct StateVectorTests {
    private let id = MachineHarness.conversation
    private let ann = UserID(MachineHarness.id(1).uuid)
    private let place = MessagePlace(MachineHarness.conversation, 1)

    private func merged(_ fields: [String: JSONValue], _ more: JSONValue?) throws -> ByteBuffer {
        guard case .object(let more)? = more else { return ByteBuffer(bytes: try APICoding.encode(fields)) }
        return ByteBuffer(bytes: try APICoding.encode(fields.merging(more) { $1 }))
    }

    private func group(_ more: JSONValue?) throws -> ConversationRecord {
        let members: [JSONValue] = [1, 2 as UInt64].map { .object(["user_id": .string("\(MachineHarness.id($0))")]) }
        let blank: [String: JSONValue] = [
            "id": .string("\(id)"), "type": .string("group"), "name": .string("Tea"), "unread": .integer(0),
            "member_count": .integer(2), "members": .array(members),
        ]
        return try APICoding.value(ConversationRecord.self, of: merged(blank, more))
    }

    private func openChat(_ conversation: JSONValue? = nil, line: MessageLine = .all) throws -> ChatState {
        var state = ChatState(me: ann, hasThreads: line == .main)
        state.now = 1_000
        state.receive(try group(conversation))
        state.timelines[id] = Timeline(line)
        return state
    }

    private func expect(_ seen: [String: JSONValue], _ expected: JSONValue?, _ name: String) {
        guard case .object(let fields)? = expected else { return }
        for (key, value) in fields { #expect(seen[key] == value, "\(name): \(key)") }
    }

    private func numbers(_ all: [some BinaryInteger]) -> JSONValue { .array(all.map { .integer(Int64($0)) }) }

    /// Plays the steps in which the user opens a thread or has an operation waiting.
    private func playFurther(_ step: JSONValue, on state: inout ChatState) throws {
        if let root = step["open_thread"]?.intValue.map(UInt64.init) { state[id, root] = Timeline(.thread(root)) }
        guard let frame = step["pending"] ?? step["refused"] else { return }
        let operation: OperationRecord = try APICoding.value(OperationRecord.self, of: merged([:], frame))
        state.keep(PendingRecord(operation: operation, place: 1, madeAt: state.now))
        if step["refused"] != nil { state.refused(operation.id, RoostError(.notAllowed, "")) }
    }

    /// What only `threads.json` and `polls.json` expect.
    private func seenFurther(in state: ChatState) -> [String: JSONValue] {
        let messages: [ChatMessage] = state.messages(in: id)
        func bySeq(_ value: (ChatMessage) -> JSONValue?) -> JSONValue {
            .object(.init(messages.compactMap { each in value(each).map { ("\(each.seq ?? 0)", $0) } }) { $1 })
        }
        let replies: JSONValue = bySeq {
            guard let all = $0.replies else { return nil }
            let users: JSONValue = .array(all.users.map { .string("\($0.id)") })
            return .object([
                "count": .integer(Int64(all.count)), "last_seq": .integer(Int64(all.lastSeq)), "user_ids": users,
            ])
        }
        let polls: JSONValue = bySeq {
            guard let poll = $0.poll else { return nil }
            return .object([
                "counts": numbers(poll.counts), "mine": numbers(poll.ownVotes), "closed": .bool(poll.isClosed),
            ])
        }
        let thread: [ChatEntry] = state.entries(in: id, thread: state.timelines[id]?.threads.keys.first)
        return [
            "thread_unread": .integer(Int64(state.summary(of: id)?.threadUnread ?? -1)),
            "listed": numbers(messages.compactMap(\.seq)), "thread": numbers(thread.compactMap(\.message?.seq)),
            "quotes": bySeq { $0.replyTo.map { .integer(Int64($0.seq)) } }, "replies": replies, "polls": polls,
            "previews": numbers(messages.filter { $0.preview != nil }.compactMap(\.seq)),
        ]
    }

    @Test(arguments: ["conversations", "threads", "polls"]) func countsAndWhatIsGone(file: String) throws {
        for vector in try SharedVectorTests.cases(file) {
            var state = try openChat(vector["conversation"], line: vector["threads"] == nil ? .all : .main)
            var (clock, offset) = (1_000.0, 0.0)
            for (index, step) in try #require(vector["steps"]?.arrayValue).enumerated() {
                state.effects = .init()
                clock = step["clock"]?.doubleValue ?? clock
                if let time = step["receive"]?["time"]?.doubleValue { offset = time - clock }
                state.now = clock + offset
                if step["clock"] != nil { state.expire() }
                if let frame = step["receive"] { try state.receive(frame: merged([:], frame)) }
                if let page = step["page"]?.arrayValue {
                    let told: [MessageRecord] = try page.map {
                        try APICoding.value(MessageRecord.self, of: merged([:], $0))
                    }
                    let messages: [MessageRecord] = state.loaded(told, in: id)
                    state.timelines[id]?.prepend(messages, hasOlder: false)
                }
                try playFurther(step, on: &state)
                if let told = step["told"] { state.receive(try group(told)) }
                if let frame = step["accepted"], let seq = step["seq"]?.intValue {
                    let operation: OperationRecord = try APICoding.value(OperationRecord.self, of: merged([:], frame))
                    state.accepted(operation, seq: UInt64(seq), sentAt: clock)
                }
                if let users = step["blocked"]?.arrayValue {
                    state.receive(blocked: Set(users.compactMap { UserID($0.stringValue ?? "") }))
                }
                if let seq = step["read"]?.intValue { _ = state.see(id, upTo: UInt64(seq)) }
                let (summary, messages) = (try #require(state.summary(of: id)), state.messages(in: id))
                let last = summary.lastMessage.flatMap { $0.content == .null ? nil : $0.seq }
                let seen: [String: JSONValue] = [
                    "unread": .integer(Int64(summary.unread)), "mentions": .integer(Int64(summary.mentions)),
                    "read_seq": .integer(Int64(summary.readSeq)),
                    "cleared_to": .integer(Int64(summary.clearedTo)), "archived": .bool(summary.isArchived),
                    "shown": numbers(state.timelines[id]?.messages.filter { $0.content != nil }.map(\.seq) ?? []),
                    "texts": .array(messages.map(\.content)), "last": last.map { .integer(Int64($0)) } ?? .null,
                    "placeholders": numbers(messages.filter(\.isDeleted).compactMap(\.seq)),
                    "last_is_placeholder": .bool(summary.lastMessage?.isDeleted == true),
                    "thread_mentions": .integer(Int64(summary.threadMentions)),
                    "total_unread": .integer(Int64(summary.totalUnread)),
                    "pinned": .bool(summary.isPinned),
                    "name": .string(summary.title), "member_ids": .array(summary.members.map { .string("\($0.id)") }),
                    "active_at": .integer(Int64(summary.activeAt.timeIntervalSince1970)),
                    "states": .array(messages.map { .string("\($0.delivery)") }),
                    "streaming": numbers(messages.filter { $0.stream == .open }.compactMap(\.seq)),
                    "interrupted": numbers(messages.filter { $0.stream == .interrupted }.compactMap(\.seq)),
                    "reactions": .array(messages.map { .integer(Int64($0.reactions.first?.count ?? 0)) }),
                    "mentions_me": numbers(messages.filter(\.mentionsMe).compactMap(\.seq)),
                ]
                let name: String = "\(vector["name"]?.stringValue ?? ""), step \(index + 1)"
                expect(seen.merging(seenFurther(in: state)) { $1 }, step["expect"], name)
            }
        }
    }

    @Test func aReplyThatHasExpiredDoesNotCountAsReading() throws {
        var state = try openChat(line: .main)
        state[id, 1] = Timeline(.thread(1))
        let status = """
            {"conversation_id":"\(id)","following":true,"read_seq":1,"unread":1,"mentions":0,
             "root":{"seq":1,"unavailable":true,"replies":{"count":1,"last_seq":2,"last_at":999,"user_ids":[]}}}
            """
        state.receive(try APICoding.value(ThreadRecord.self, of: ByteBuffer(string: status)))
        state.accepted(OperationRecord(op: "send", conversation: id, ttl: 5, thread: 1), seq: 3, sentAt: 1_000)
        #expect(state.thread(1, in: id).unread == 0)
        state.now += 5
        state.expire()
        #expect(state.thread(1, in: id).unread == 1)
    }

    @Test func aRestoreForgetsSeqsButNotMessagesThatWait() throws {
        var state = try openChat()
        var send = OperationRecord(op: "send", conversation: id, content: .string("hi"), replyTo: 1, readSeq: 1)
        state.accepted(OperationRecord(op: "send", conversation: id), seq: 1, sentAt: 1_000)
        state.keep(
            PendingRecord(operation: OperationRecord(op: "delete", conversation: id, seq: 1), place: 1, madeAt: 0))
        state.keep(PendingRecord(operation: send, place: 2, madeAt: 0))
        #expect(state.messages(in: id).map(\.isDeleted) == [true, false])
        state.restored()
        (send.replyTo, send.readSeq) = (nil, 0)
        #expect(state.messages(in: id).map(\.seq) == [nil] && state.pending.map(\.operation) == [send])
    }

    @Test func aMessageBetweenALatePageAndTheUsersOwnIsKept() {
        func message(_ seq: UInt64) -> MessageRecord {
            OperationRecord(op: "send", conversation: id).message(of: ann, seq: seq, sentAt: 1_000, lifetime: nil)
        }
        var timeline = Timeline()
        timeline.add(message(8))
        timeline.add(message(7))
        timeline.prepend([message(6)], hasOlder: false)
        #expect(timeline.messages.map(\.seq) == [6, 7, 8])
    }

    @Test func aTimelineThatIsClearedFromTheBeginningHasNothingOlder() {
        let send = OperationRecord(op: "send", conversation: id)
        var timeline = Timeline()
        timeline.prepend([6, 7].map { send.message(of: ann, seq: $0, sentAt: 1_000, lifetime: nil) }, hasOlder: true)
        timeline.remove(1...4)
        #expect(timeline.hasOlder)
        timeline.remove(1...6)
        #expect(!timeline.hasOlder)
    }

    @Test func progressCountsAllFilesOfAMessage() throws {
        var state = try openChat()
        let done = Attachment(file: FileID(id.uuid), name: "a", type: "text/plain", size: 2)
        let send = OperationRecord(op: "send", conversation: id, attachments: [done])
        let files = [OutgoingFile([1, 2, 3, 4], name: "b"), OutgoingFile([5, 6], name: "c")]
        state.keep(PendingRecord(operation: send, place: 1, madeAt: 0, uploads: files))
        #expect(state.messages(in: id).map(\.progress) == [0.25])
        state.uploaded(2, of: send)
        #expect(state.messages(in: id).map(\.progress) == [0.5])
        state.refused(send.id, RoostError(.tooLarge, "no"))
        #expect(state.messages(in: id).map(\.progress) == [nil])
    }

    // MARK: Streamed answers

    @Test(arguments: [false, true]) func anAnswerHoldsTheReadMarkUnlessItsSender(isBlocked: Bool) throws {
        var state = try openChat(.object(["type": .string("direct")]))
        let bob = UserID(MachineHarness.id(2).uuid)
        let answer = OperationRecord(op: "send", conversation: id, streaming: true)
        state.receive(answer.message(of: bob, seq: 1, sentAt: 1_000, lifetime: nil))
        state.receive(blocked: isBlocked ? [bob] : [])
        #expect(state.see(id, upTo: 1) == (isBlocked ? 1 : nil))
    }

    @Test(arguments: ["ends", "is cleared", "never ends"])
    func aSessionsReadMarkWaitsBeforeAnAnswerThat(_ fate: String) {
        var harness = MachineHarness()
        harness.open()
        func mark(_ seq: UInt64) -> [ClientFrame] {
            while harness.take() != nil {}
            harness.feed(.read(id, seq))
            harness.now += 50
            return harness.feed(.wake).compactMap { action in
                guard case .write(let text) = action, let frame = try? ClientFrame(parsing: text, contentLimit: 0),
                    case .read = frame
                else { return nil }
                return frame
            }
        }
        var (answer, last) = (MachineHarness.message(2), MachineHarness.message(4))
        (answer.sender, answer.details) = (ann, .init(stream: .open))
        harness.feed(.received(.message(n: 1, answer)))
        harness.message(2, seq: 3)
        #expect(mark(3) == [.read(ClientRead(id, seq: 1))])
        switch fate {
        case "ends": (last.details, last.change) = (.init(stream: .done), .init(target: 2, author: ann, kind: .edit))
        case "is cleared": harness.feed(.cleared(id, 2))
        default:
            guard case .welcome(var welcome) = MachineHarness.welcome else { break }
            welcome.time = 601_000_000
            harness.feed(.received(.welcome(welcome)))
        }
        harness.feed(.received(.message(n: 3, last)))
        #expect(mark(2) == [.read(ClientRead(id, seq: 3))])
    }

    private func streams(_ role: String) throws -> [(name: String, steps: [JSONValue])] {
        let cases = try SharedVectorTests.cases("streams").filter { $0["role"]?.stringValue == role }
        #expect(!cases.isEmpty)
        return cases.map { ($0["name"]?.stringValue ?? "", $0["steps"]?.arrayValue ?? []) }
    }

    @Test func readersOfStreams() throws {
        for (name, steps) in try streams("reader") {
            var state = try openChat()
            for step in steps {
                try state.receive(frame: merged([:], step["receive"]))
                if let text = step["text"] {
                    #expect(state.messages(in: id).first?.text == text.stringValue, "\(name)")
                }
            }
        }
    }

    @Test func writersOfStreams() throws {
        for (name, steps) in try streams("writer") {
            var harness = MachineHarness()
            harness.open()
            harness.machine.answers.begin(place, mayBeStopped: true, now: harness.now)
            for step in steps {
                var actions: [ConnectionMachine.Action] = []
                if let piece = step["piece"]?.stringValue {
                    harness.machine.answers.add(piece, to: place, into: &actions)
                    harness.machine.answers.pump(now: harness.now, into: &actions)
                }
                if let frame = step["receive"] {
                    try harness.receive(frame)
                    actions += harness.actions
                }
                let end = harness.now + UInt64(step["wait"]?.intValue ?? 0)
                while let deadline = harness.machine.deadline, deadline <= end {
                    harness.now = max(harness.now, deadline)
                    actions += harness.feed(.heard) + harness.feed(.wake)
                }
                harness.now = end
                var done: [JSONValue] = []
                for case .write(let frame) in actions {
                    let piece = try APICoding.value(JSONValue.self, of: frame)
                    done.append(
                        .object([
                            "write": .object(["offset": piece["offset"] ?? .null, "text": piece["text"] ?? .null])
                        ]))
                }
                if step["finish"] != nil || step["fail"] != nil || actions.contains(.halt(id, seq: 1)) {
                    let (text, halt) = harness.machine.answers.end(place)
                    let isInterrupted = step["fail"] != nil || halt == .tooLarge
                    done.append(
                        .object(["end": .object(["content": .string(text), "interrupted": .bool(isInterrupted)])]))
                }
                #expect(done == step["then"]?.arrayValue ?? [], "\(name): \(step)")
            }
        }
    }

    /// A session has no store, so the cases with one do not apply. It does not ask for `state` either, so it hands over at
    /// the `changed` frame what others hand over at the `updated` that follows.
    @Test func listenersOfStreams() throws {
        for (name, steps) in try streams("listener") where !steps.contains(where: { $0["restart"] == .string("store") })
        {
            var harness = MachineHarness()
            harness.open()
            func isUpdate(_ step: JSONValue) -> Bool { step["receive"]?["op"] == .string("updated") }
            for (index, step) in steps.enumerated() where !isUpdate(step) {
                let covered: [JSONValue] = [step] + steps[(index + 1)...].prefix(while: isUpdate)
                if step["restart"] != nil {
                    harness = MachineHarness()
                    harness.open()
                }
                if let frame = step["receive"] { try harness.receive(frame) }
                var (done, actions) = ([JSONValue](), [ConnectionMachine.Action]())
                while let message = harness.machine.take(now: harness.now, into: &actions) {
                    guard message.change == nil else { continue }
                    let fields: [String: JSONValue] = [
                        "seq": .integer(Int64(message.seq)), "content": .string(message.text ?? ""),
                        "interrupted": .bool(message.details?.stream == .interrupted),
                    ]
                    done.append(.object(["hand": .object(fields)]))
                }
                #expect(done == covered.flatMap { $0["then"]?.arrayValue ?? [] }, "\(name): \(step)")
            }
        }
    }
}
