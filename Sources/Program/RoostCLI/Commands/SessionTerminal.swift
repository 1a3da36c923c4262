internal import Foundation
internal import NIOCore
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// Where lines go.
struct Chat {
    var target: SendTarget
    var id: ConversationID
    /// Their names, as far as they are known.
    var members: [UserID: String]
}

/// A session on a terminal or in a pipe: lines in, messages out.
struct SessionTerminal {
    /// Lines read and not yet answered; above it the input waits.
    private static let maxOpenLines = 128
    /// How long to wait for the first connection.
    private static let connectSeconds = 5.0

    let session: RoostSession
    let client: RoostClient
    let token: String
    let names: NameCache
    private var files: TerminalFiles { TerminalFiles(client: client, token: token) }
    let printer: MessagePrinter
    let showsMessages: Bool
    /// Whose coming and going is printed, with their names.
    let watched: [UserID: String]
    let chat: Chat?
    let stays: Bool
    /// From the end of the input to the end, at most.
    private let lastSeconds = 10.0
    /// Input comes from a person, who wants feedback.
    private let isTyped = isatty(STDIN_FILENO) == 1
    /// Output goes to a terminal.
    let isSeen = isatty(STDOUT_FILENO) == 1

    /// Runs until the input ends or the session fails. Returns true if a send failed.
    func run() async throws -> Bool {
        try await withThrowingTaskGroup(of: Bool?.self) { group in
            let state = TerminalState()
            group.addTask {
                try await printMessages(state)
                // The session was closed from here.
                return nil
            }
            group.addTask { try await watch(state) }
            if !watched.isEmpty {
                await session.watch(watched.keys.sorted())
                group.addTask {
                    await printPresence()
                    return nil
                }
            }
            group.addTask {
                let failed = await sendLines(state)
                if stays { return nil }
                await waitUntilDone(state)
                await session.close()
                return failed
            }
            var failed = false
            for try await result in group { failed = failed || result ?? false }
            return failed
        }
    }

    private func printMessages(_ state: TerminalState) async throws {
        for try await message in session.messages where showsMessages {
            await names.load(MessagePrinter.users(in: message))
            if message.conversation == chat?.id { await state.showed(message) }
            // Scripts rely on the form of a line, so only a terminal gets titles.
            let isTitled = isSeen && message.conversation != chat?.id
            let title = isTitled ? await names.title(of: message.conversation, for: printer.user) : nil
            Console.out(printer.line(message, title: title))
            guard isSeen else { continue }
            await session.markRead(message.conversation, upTo: message.seq)
            if let root = message.thread, message.change == nil {
                await session.markRead(message.conversation, upTo: message.seq, in: .thread(root))
            }
        }
    }

    private func printPresence() async {
        for await change in session.presence where showsMessages {
            let name = watched[change.user] ?? String(change.user.description.prefix(8))
            let now = Int64(Date().timeIntervalSince1970 * 1e6)
            switch change.status {
            case .online: Console.out("\(MessagePrinter.time(now)) \(name) is online")
            case .offline(nil): Console.out("\(MessagePrinter.time(now)) \(name) is offline")
            case .offline(let last?):
                Console.out(
                    "\(MessagePrinter.time(now)) \(name) is offline, last seen \(MessagePrinter.time(last, now: now))")
            }
        }
    }

    /// Returns true if the server rejected anything.
    private func watch(_ state: TerminalState) async throws -> Bool? {
        let deadline = Date().addingTimeInterval(Self.connectSeconds)
        var announced = Set<ConversationID>()
        var wasConnected = false
        var failed = false
        for await notice in session.notices {
            switch notice {
            case .connected(let node, _):
                wasConnected = true
                await state.connected()
                Console.note("connected to \(node)")
                if await session.isLimited {
                    Console.note("the service is limited: most nodes are out of reach, so messages may wait")
                }
            case .caughtUp(let incomplete):
                if !incomplete { await state.caughtUp() }
            case .disconnected(let reason, let delay):
                if !wasConnected, Date().addingTimeInterval(Double(delay) / 1_000) > deadline {
                    await session.close()
                    await state.connected()
                    throw Failure("no server was reached: \(reason)", .unavailable)
                }
                if wasConnected { Console.note("disconnected: \(reason); again in \(delay) ms") }
            case .skipped(let conversation, let from, let to):
                Console.note("messages \(from) to \(to) of \(conversation) were removed by retention")
            case .presenceRefused(let users):
                let names = users.map { watched[$0] ?? $0.description }.joined(separator: ", ")
                Console.note("not watched, because they have not written to you yet: \(names)")
            case .signal(.typing(let frame)):
                let users = frame.users
                guard showsMessages, !users.isEmpty else { continue }
                await self.names.load(users)
                let names = users.map { printer.name(of: $0) }.joined(separator: ", ")
                Console.note("\(names) \(users.count == 1 ? "is" : "are") typing")
            case .serverError(let error):
                failed = true
                Console.error("\(error)")
            case .signal(.receipts(let frame)):
                guard showsMessages, isTyped, frame.conversation == chat?.id, case .marks(let marks) = frame.receipts
                else { continue }
                for reader in await state.newReaders(marks) where reader != printer.user {
                    await names.load([reader])
                    Console.note("\(printer.name(of: reader)) has read your messages")
                }
            case .conversation(let news):
                // A new direct conversation is announced by its first message.
                guard showsMessages, news.type == "group" || news.type == "channel" else { continue }
                // Once is enough: later changes of its name and members are printed as they happen.
                if announced.count >= NameCache.capacity { announced.removeAll() }
                let isKnown = !announced.insert(news.id).inserted
                names.remember(news.name ?? news.id.description, for: news.id)
                if isKnown { continue }
                Console.note("\(news.type) \(news.name ?? "without a name"), \(news.memberCount) members: \(news.id)")
            case .left(let conversation):
                guard showsMessages else { continue }
                Console.note("you are no longer in \(names[conversation] ?? conversation.description)")
            case .connecting, .signal, .noticesDropped: break
            }
        }
        // The session has ended, so stop waiting for it to connect.
        await state.connected()
        return failed
    }

    private func sendLines(_ state: TerminalState) async -> Bool {
        await state.waitUntilConnected()
        // Start at 0: a semaphore traps if it is released below its initial value.
        let gate = DispatchSemaphore(value: 0)
        for _ in 0..<Self.maxOpenLines { gate.signal() }
        return await withTaskGroup(of: Bool.self) { group in
            for await text in LineReader.lines(gate: gate) {
                let line = TerminalLine(text)
                guard let ticket = await submit(line, state) else {
                    gate.signal()
                    continue
                }
                group.addTask {
                    defer { gate.signal() }
                    do throws(RoostError) {
                        let accepted = try await ticket.accepted()
                        if showsMessages, isTyped { await confirm(line, accepted, state) }
                        return false
                    } catch {
                        if error.code != .closed { Console.error(error.description) }
                        return true
                    }
                }
            }
            if !stays { group.addTask { await giveUp() } }
            var failed = false
            for await result in group { failed = failed || result }
            if await state.failed { return true }
            return failed
        }
    }

    /// Closes the session where the answers do not come in time.
    private func giveUp() async -> Bool {
        let deadline = Date().addingTimeInterval(lastSeconds)
        while Date() < deadline, !Task.isCancelled {
            if await session.pendingSends == 0 { return false }
            try? await Task.sleep(for: .milliseconds(20))
        }
        guard await session.pendingSends > 0 else { return false }
        Console.error("\(await session.pendingSends) sends were not answered")
        await session.close()
        return true
    }

    private func submit(_ line: TerminalLine, _ state: TerminalState) async -> SendTicket? {
        do { return try await perform(line, state) } catch { Console.error((error as? Failure)?.message ?? "\(error)") }
        await state.couldNotSend()
        return nil
    }

    private func perform(_ line: TerminalLine, _ state: TerminalState) async throws -> SendTicket? {
        switch (line, chat) {
        case (.empty, _): break
        case (.help, _): Console.note(TerminalLine.usage)
        case (.frame(let text), _):
            let ticket = await session.submitRaw(ByteBuffer(string: text))
            if ticket == nil { await state.sentRaw() }
            return ticket
        case (.text(let text, let replyTo), let chat?): return try await send(text, to: chat) { $0.replyTo = replyTo }
        case (.threadReply(let text, let root), let chat?):
            return try await send(text, to: chat) { $0.thread = ThreadReply(root: root) }
        case (.poll(let question, let poll), let chat?): return try await send(question, to: chat) { $0.poll = poll }
        case (.link(let text, let url), let chat?):
            let preview: LinkPreview? = await preview(of: url)
            return try await send(text, to: chat) { $0.preview = preview }
        case (.thread(let seq), let chat?): try await showThread(seq, in: chat.id)
        case (.threads, _): try await listThreads()
        case (.follow(let seq, let isOn), let chat?):
            try await client.follow(thread: seq, in: chat.id, isOn, token: token)
        case (.votes(let seq), let chat?): try await showVotes(seq, in: chat.id)
        case (.change(let seq, let change), let chat?):
            // A device is not told of its own edit.
            if case .edit = change { await state.edited(seq) }
            if case .extended(let asked) = change, let press = asked.value as? ButtonPress {
                return await session.submit(
                    .press(press.button, revision: state.questions.revision), of: seq, in: chat.id)
            }
            return await submit(change, of: seq, in: chat.id, question: state.questions[seq])
        case (.read(let seq), let chat?): await session.markRead(chat.id, upTo: seq)
        case (.hide(let seq), let chat?): try await client.deleteForMe(seq, in: chat.id, token: token)
        case (.search(let words), _): try await search(words)
        case (.file(let path), let chat?):
            do {
                let details = MessageDetails(attachments: [try await files.upload(path)])
                return await session.submit(content: ByteBuffer(string: "\"\""), to: chat.target, details: details)
            } catch { throw Failure(error.detail) }
        case (.save(let seq), let chat?): try await files.save(seq, of: chat.id)
        case (.mistake(let reason), _): throw Failure(reason)
        case (_, nil): throw Failure("no recipient: use --to or --conversation, or type a frame")
        }
        return nil
    }

    private func send(_ text: String, to chat: Chat, adding add: (inout MessageDetails) -> Void) async throws
        -> SendTicket
    {
        var content: ByteBuffer = ByteBuffer()
        content.writeJSON(string: text)
        var details: MessageDetails = MessageDetails(mentions: TerminalLine.mentions(in: text, of: chat.members))
        add(&details)
        return await session.submit(content: content, to: chat.target, details: details)
    }

    private func search(_ words: String) async throws {
        let found = try await client.search(words, in: chat?.id, token: token).messages
        await names.load(found.map(\.sender))
        if found.isEmpty { Console.note("nothing found") }
        for message in found.reversed() {
            let written: String = (message.content["text"] ?? message.content).stringValue ?? ""
            let text: String = MessagePrinter.readable(written, type: message.type)
            Console.out(
                Console.harmless("found #\(message.seq) \(printer.name(of: message.sender)) → \(text)", inOneLine: true)
            )
        }
    }

    private func confirm(_ line: TerminalLine, _ accepted: Accepted, _ state: TerminalState) async {
        switch line {
        case .text, .file, .threadReply, .poll, .link:
            await state.sent(accepted.seq)
            Console.note("sent as #\(accepted.seq)")
        case .change: Console.note("done")
        default: break
        }
    }

    /// Waits until the backlog is printed and a raw frame has had time to be answered.
    private func waitUntilDone(_ state: TerminalState) async {
        let deadline = Date().addingTimeInterval(lastSeconds)
        while Date() < deadline {
            if await session.isOver { return }
            if await session.isIdle, await state.isDone { return }
            try? await Task.sleep(for: .milliseconds(20))
        }
    }
}

/// What several tasks of a terminal know of the session.
private actor TerminalState {
    private static let rawAnswerSeconds = 0.5

    private var isConnected = false
    private var isCaughtUp = false
    private(set) var failed = false
    private var lastRaw: Date?
    private var readers = Readers()
    private(set) var questions = ShownQuestions()
    private var waiting: CheckedContinuation<Void, Never>?

    func connected() {
        isConnected = true
        waiting?.resume()
        waiting = nil
    }
    func caughtUp() { isCaughtUp = true }
    func sentRaw() { lastRaw = Date() }
    func couldNotSend() { failed = true }
    func sent(_ seq: UInt64) { readers.sent(seq) }
    func showed(_ message: Message) { questions.note(message) }
    func edited(_ seq: UInt64) { questions.forget(seq) }
    func newReaders(_ marks: [MemberMark]) -> [UserID] { readers.received(marks) }

    var isDone: Bool {
        isCaughtUp && (lastRaw.map { Date().timeIntervalSince($0) > Self.rawAnswerSeconds } ?? true)
    }

    func waitUntilConnected() async {
        if isConnected { return }
        await withCheckedContinuation { waiting = $0 }
    }
}

/// Who has read the last message that was sent from here.
struct Readers {
    private var last: UInt64?
    private var known: Set<UserID> = []

    mutating func sent(_ seq: UInt64) {
        guard seq > last ?? 0 else { return }
        last = seq
        known = []
    }

    /// Those who had not read it before.
    mutating func received(_ marks: [MemberMark]) -> [UserID] {
        guard let last else { return [] }
        return marks.filter { $0.read >= last && known.insert($0.user).inserted }.map(\.user)
    }
}

/// Standard input, a line at a time, from a thread of its own: reading blocks.
enum LineReader {
    /// - Parameter gate: waited for before each line: it bounds what is read ahead.
    static func lines(gate: DispatchSemaphore) -> AsyncStream<String> {
        AsyncStream(bufferingPolicy: .bufferingOldest(1_024)) { continuation in
            Thread.detachNewThread {
                while let line = readLine() {
                    gate.wait()
                    continuation.yield(line)
                }
                continuation.finish()
            }
        }
    }
}
