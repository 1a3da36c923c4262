import Foundation
import RoostModel

@testable import RoostClient

/// Does what `Tests/System/Agreement/compare.mjs` asks for on devices that run the Swift SDK.
@MainActor final class AgreementDriver {
    private let directory: String
    private let json = ReflectedJSON()
    private var devices: [String: (messenger: Messenger, start: Step)] = [:]
    private var lists: [String: LiveThreadList] = [:]
    private var screens: [String: AgreementScreen] = [:]

    init(directory: String) { self.directory = directory }

    /// Returns a line of JSON.
    func reply(to request: JSONValue) async throws -> Data {
        var reply: [String: JSONValue] = ["id": request["id"] ?? .null]
        do {
            reply["result"] = try await perform(Step(fields: request))
        } catch {
            reply["code"] = .string((error as? RoostError)?.code.rawValue ?? "exception")
            reply["detail"] = .string("\(error)")
        }
        return try JSONEncoder().encode(reply) + Data("\n".utf8)
    }

    private func perform(_ step: Step) async throws -> JSONValue {
        let name: String = step["device"]
        if step["op"] == "start" {
            try await launch(step).logIn(username: step["username"], password: step["password"])
        }
        let (messenger, start): (Messenger, Step) = try devices[name].orThrow("there is no device \(name)")
        switch step["op"] {
        case "start", "online":
            await messenger.resume()
            try await eventually("\(name) is online") { messenger.status == .online }
            if lists[name] == nil { lists[name] = try await messenger.threads() }
        case "offline", "stop":
            await messenger.suspend()
            if step.flag("restarts") { try await launch(start) }
            if step["op"] == "stop" { forget(name) }
        case "signInAgain":
            await messenger.resume()
            try await eventually("\(name) is signed out") { messenger.status == .signedOut }
            try await messenger.logIn(username: start["username"], password: start["password"])
            try await eventually("\(name) is online") { messenger.status == .online }
        case "watch":
            screens[name] = try await AgreementScreen(messenger, chats: step.ids("chats"), roots: step.fields["roots"])
        case "snapshot":
            let screen: AgreementScreen = try screens[name].orThrow("\(name) watches nothing")
            return .object(["json": .string(try screen.snapshot(followed: lists[name], using: json))])
        case "pending": return .integer(Int64(messenger.pending))
        case "show": return await show(step, on: messenger, isMainLine: start.flag("threads"))
        case "block": try await messenger.block(UserID(step["other"]).orThrow("no user"), step.flag("on"))
        case "catchUp":
            guard let chat = try? await messenger.open(step.chat), let first = chat.messages.first else { break }
            await chat.markRead(upTo: first)
        default:
            try await act(step, in: messenger.open(step.chat))
            if step.flag("hurries") { break }
            try await eventually("\(name) is answered") { messenger.pending == 0 || messenger.status != .online }
        }
        return .null
    }

    @discardableResult
    private func launch(_ start: Step) async throws -> Messenger {
        let name: String = start["device"]
        let messenger: Messenger = try await Messenger(
            servers: [start["url"]], store: "\(directory)/devices/\(name).db", events: start.flag("events"),
            threads: start.flag("threads"))
        messenger.isLean = start.flag("lean")
        forget(name)
        devices[name] = (messenger, start)
        return messenger
    }

    private func forget(_ name: String) {
        devices[name] = nil
        lists[name] = nil
        screens[name] = nil
    }

    /// A suspended messenger still makes HTTP calls, so its settings change without any frame telling it.
    private func act(_ step: Step, in chat: LiveChat) async throws {
        let (seq, root): (UInt64?, UInt64?) = (step.seq("seq"), step.seq("thread"))
        let needsThread: Bool =
            ["readThread", "follow"].contains(step["op"])
            || root != seq && step["op"] != "read" && !chat.messages.contains { $0.seq == seq }
        let thread: LiveThread? = needsThread ? try await chat.thread(root ?? 0) : nil
        func target() throws -> ChatMessage {
            guard let message = (thread?.messages ?? chat.messages).first(where: { $0.seq == seq }) else {
                throw RoostError(.unknownMessage, "it is not loaded")
            }
            return message
        }
        let mentions: [UserID] =
            step.fields["mentions"]?.arrayValue?.map { UserID($0.stringValue ?? "") ?? .everybody } ?? []
        let isOn: Bool = step.flag("on")
        switch (step["op"], step["setting"]) {
        // Each step opens its chat again, so one `close` would leave it open.
        case ("close", _): chat.end()
        case ("send", _), ("reply", _), ("poll", _):
            let ttl: UInt32? = step.fields["ttl"]?.intValue.map(UInt32.init)
            let poll: Poll? = step.fields["poll"].map {
                Poll(
                    options: $0["options"]?.arrayValue?.compactMap(\.stringValue) ?? [],
                    isMultiple: $0["multiple"] == .bool(true))
            }
            try chat.send(
                content: .string(step["text"]), type: "text", mentions: mentions, ttl: ttl, thread: root,
                alsoInMain: step.flag("alsoInMain"), poll: poll)
        case ("vote", _):
            // A poll that was deleted a moment ago has no options any more.
            guard try target().poll != nil else { break }
            try chat.vote(in: target(), for: step.fields["options"]?.arrayValue?.compactMap(\.intValue) ?? [])
        case ("closePoll", _): if try target().poll != nil { try chat.closePoll(target()) }
        case ("readThread", _): await thread?.markRead(upTo: step.flag("isAll") ? nil : try target())
        case ("readAll", _): await chat.markRead(includingThreads: true)
        case ("follow", _): try await thread?.follow(isOn)
        case ("edit", _): try chat.edit(target(), to: step["text"], mentions: mentions)
        case ("delete", _): try chat.delete(target())
        case ("hide", _): try await chat.deleteForMe(target())
        case ("react", _): try chat.react(to: target(), with: "👍")
        case ("read", _): await chat.markRead(upTo: step.flag("isAll") ? nil : try target())
        case ("clear", _): try await chat.clear()
        case (_, "muted"): try await chat.changeSettings(mutedUntil: isOn ? .distantFuture : .distantPast)
        case (_, "archived"): try await chat.changeSettings(isArchived: isOn)
        case (_, "pinned"): try await chat.changeSettings(isPinned: isOn)
        default: break
        }
    }

    private func show(_ step: Step, on messenger: Messenger, isMainLine: Bool) async -> JSONValue {
        // The list is taken before opening a chat can load what it lacks.
        let list: [JSONValue] = messenger.conversations.filter { $0.role != nil }.map { .string("\($0.id)") }
        var chats: [String: JSONValue] = [:]
        for id in step.ids("chats") {
            guard let chat = try? await messenger.open(id) else { continue }
            for message in chat.messages where message.seq == nil && message.delivery != .sending {
                await chat.discard(message)
            }
            var threads: [String: JSONValue] = [:]
            for root in step.fields["roots"]?["\(id)"]?.arrayValue?.compactMap(\.intValue) ?? [] {
                threads["\(root)"] = try? await chat.thread(UInt64(root)).shown
            }
            chats["\(id)"] = .object([
                "summary": chat.conversation.shown, "messages": .array(chat.messages.map(\.shown)),
                "isMainLine": .bool(isMainLine), "threads": .object(threads),
            ])
        }
        let followed: [JSONValue] = lists[step["device"]]?.threads.map(\.shown) ?? []
        return .object([
            "pending": .integer(Int64(messenger.pending)), "list": .array(list), "chats": .object(chats),
            "followed": .array(followed),
        ])
    }
}

private struct Step {
    let fields: JSONValue

    subscript(name: String) -> String { fields[name]?.stringValue ?? "" }
    var chat: ConversationID { get throws { try ConversationID(self["chat"]).orThrow("the step names no chat") } }
    func seq(_ name: String) -> UInt64? { fields[name]?.intValue.map(UInt64.init) }
    func flag(_ name: String) -> Bool { fields[name] == .bool(true) }

    func ids(_ name: String) -> [ConversationID] {
        fields[name]?.arrayValue?.compactMap { ConversationID($0.stringValue ?? "") } ?? []
    }
}

private func number(_ value: (some BinaryInteger)?) -> JSONValue { value.map { .integer(Int64($0)) } ?? .null }

extension ChatSummary {
    fileprivate var shown: JSONValue {
        let roles: [(String, JSONValue)] = members.map { ("\($0.id)", .string($0.role.name)) }
        return .object([
            "name": type == .direct ? .null : .string(title), "ttl": number(ttl),
            "history": .string(rules.history.name), "membersAdd": .bool(rules.membersAdd),
            "visibility": .string(rules.visibility.name), "closed": .bool(rules.isClosed),
            "unread": number(unread), "mentions": number(mentions), "clearedTo": number(clearedTo),
            "threadUnread": number(threadUnread), "threadMentions": number(threadMentions),
            "totalUnread": number(totalUnread),
            "last": number(lastMessage?.seq), "lastText": lastMessage.map { .string($0.text) } ?? .null,
            "muted": .bool(isMuted), "archived": .bool(isArchived), "pinned": .bool(isPinned),
            "members": .object(Dictionary(uniqueKeysWithValues: roles)),
        ])
    }
}

extension ChatMessage {
    fileprivate var shown: JSONValue {
        let counts: [(String, JSONValue)] = reactions.map { ($0.emoji, number($0.count)) }
        return .object([
            "seq": number(seq), "sender": .string("\(sender.id)"), "text": .string(text), "deleted": .bool(isDeleted),
            "streaming": .bool(stream == .open), "interrupted": .bool(stream == .interrupted),
            "mentionsMe": .bool(mentionsMe), "state": .string("\(delivery)"),
            "reactions": .object(Dictionary(uniqueKeysWithValues: counts)),
            "thread": number(thread), "alsoInMain": .bool(isAlsoInMain), "replies": replies?.shown ?? .null,
            "poll": poll?.shown ?? .null, "pinned": .bool(isPinned),
            "myReactions": .array(reactions.filter(\.isMine).map { .string($0.emoji) }),
        ])
    }
}

extension LiveThread {
    fileprivate var shown: JSONValue {
        .object([
            "following": .bool(summary.isFollowing), "unread": number(summary.unread),
            "rootText": summary.root.map { .string($0.text) } ?? .null, "replies": summary.replies?.shown ?? .null,
            "messages": .array(messages.map(\.shown)),
        ])
    }
}

extension ChatThread {
    fileprivate var shown: JSONValue {
        .object([
            "chat": .string("\(id.conversation)"), "seq": number(id.seq), "unread": number(unread),
            "mentions": number(mentions),
        ])
    }
}

extension ChatReplies {
    fileprivate var shown: JSONValue {
        .object([
            "count": number(count), "lastSeq": number(lastSeq), "userIds": .array(users.map { .string("\($0.id)") }),
        ])
    }
}

extension Poll {
    fileprivate var shown: JSONValue {
        .object([
            "counts": .array(counts.map { number($0) }), "closed": .bool(isClosed),
            "myVotes": .array(ownVotes.map { number($0) }),
        ])
    }
}
