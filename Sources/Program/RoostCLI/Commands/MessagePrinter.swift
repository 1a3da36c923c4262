internal import Foundation
internal import NIOCore
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// Messages and their changes as lines for people.
struct MessagePrinter {
    var user: UserID?
    /// The conversation that typed lines go to. Only its messages show the numbers that commands refer to.
    var chat: ConversationID?
    let names: @Sendable (UserID) -> String?
    /// The most users whose reactions are listed individually.
    private static let maxReacting = 5

    func line(_ message: Message, title: String? = nil) -> String {
        let text = message.change.map { describe($0, in: message, isTitled: title != nil) } ?? describe(message)
        let place = title.map { "[\($0)] " } ?? ""
        return Console.harmless("\(Self.time(message.sentAt)) \(place)\(text)", inOneLine: true)
    }

    private func describe(_ message: Message) -> String {
        var notes = message.type == "text" || message.details?.call != nil ? [] : [message.type]
        notes += message.details.map(Self.place) ?? []
        if message.details?.mentions.contains(where: { $0 == user || $0 == .everybody }) == true {
            notes.append("mentions you")
        }
        if message.details?.stream == .interrupted { notes.append("interrupted") }
        if let agent = message.details?.agent { notes.append("via \(agent)") }
        if let state = message.state {
            if state.editedAt != nil, message.details?.stream == nil { notes.append("edited") }
            if state.isPinned { notes.append("pinned") }
            notes += state.reactions.map { "\($0.emoji) \($0.count)" }
        }
        let number = isNumbered(message) ? "#\(message.seq) " : ""
        let head = number + name(of: message.sender) + (notes.isEmpty ? "" : " [\(notes.joined(separator: ", "))]")
        return message.state?.isDeleted == true ? head : "\(head) → \(content(message))"
    }

    private func describe(_ change: MessageChange, in message: Message, isTitled: Bool) -> String {
        let isChatKnown = isTitled || isNumbered(message)
        let target = isNumbered(message) ? "#\(change.target)" : isTitled ? "a message" : "a message elsewhere"
        if let button = change.pressedButton { return "\(name(of: message.sender)) pressed \(button) in \(target)" }
        switch change.kind {
        case .edit: return "\(name(of: message.sender)) edited \(target) → \(content(message))"
        case .delete: return "\(name(of: message.sender)) deleted \(target)"
        case .hide: return "you deleted \(target) for yourself"
        case .members(let members):
            return describe(members, by: message.sender) + (isChatKnown ? "" : " (in another group)")
        case .conversation where change.update?.changed.contains(.name) == false:
            let fields = change.update?.changed.map(\.rawValue).joined(separator: ", ") ?? ""
            return "\(name(of: message.sender)) changed \(fields)" + (isChatKnown ? "" : " (elsewhere)")
        case .conversation(let title, _):
            let group = isChatKnown ? "the group" : "another group"
            return
                "\(name(of: message.sender)) changed \(group): \(title.map { "it is called \($0)" } ?? "it has no name")"
        case .pin(let isPinned): return "\(name(of: message.sender)) \(isPinned ? "pinned" : "unpinned") \(target)"
        case .extended(let change): return change.poll.map { Self.describe($0, of: target) } ?? "\(target) has changed"
        case .reactions(let reactions):
            var parts: [String] = []
            if reactions.users.count > Self.maxReacting {
                parts = reactions.counts.map { "\($0.emoji) \($0.count)" }
            } else {
                for set in reactions.users {
                    parts.append(
                        "\(name(of: set.user)) \(set.emoji.isEmpty ? "none" : set.emoji.joined(separator: " "))")
                }
            }
            return "reactions to \(target): \(parts.joined(separator: ", "))"
        }
    }

    private func describe(_ change: MembersChange, by actor: UserID) -> String {
        func list(_ users: [UserID]) -> String {
            users.count > 20 ? "\(users.count) members" : users.map(name).joined(separator: ", ")
        }
        var parts: [String] = []
        if !change.added.isEmpty { parts.append("\(name(of: actor)) added \(list(change.added))") }
        if !change.removed.isEmpty {
            parts.append(name(of: actor) + (change.removed == [actor] ? " left" : " removed \(list(change.removed))"))
        }
        return (parts + change.roles.map { "\(name(of: $0.user)) is now \($0.role.name)" }).joined(separator: "; ")
    }

    /// Whose names the line for this message needs.
    static func users(in message: Message) -> [UserID] {
        switch message.change?.kind {
        case .members(let change): [message.sender] + change.users
        case .reactions(let change): change.users.prefix(maxReacting).map(\.user)
        default: [message.sender] + [message.details?.buttons?.pressed?.user].compactMap(\.self)
        }
    }

    private func isNumbered(_ message: Message) -> Bool { chat == nil || chat == message.conversation }

    private func content(_ message: Message) -> String {
        if let call = message.details?.call { return "[\(call.text)]" }
        let text = message.text.map { Self.readable($0, type: message.type) } ?? String(buffer: message.content)
        let files = message.attachments.map { "[file: \($0.name), \($0.size) bytes]" }
        let cards: [String?] = [
            message.details?.poll.map(Self.describe), message.details?.preview.map(Self.describe),
            message.details?.buttons.map(describe),
        ]
        return ((text.isEmpty ? [] : [text]) + files + cards.compactMap { $0 }).joined(separator: " ")
    }

    /// Markdown loses its signs, but a link keeps its address, because there is nothing to click.
    static func readable(_ text: String, type: String) -> String {
        type == MarkdownWords.type ? MarkdownWords.of(text, keepingAddresses: true) : text
    }

    func name(of user: UserID) -> String { names(user) ?? String(user.description.prefix(8)) }

    /// Local time of the day; with the date where `now` is another day.
    static func time(_ microseconds: Int64, now: Int64? = nil) -> String {
        func formatted(_ microseconds: Int64, _ format: String) -> String {
            var seconds = time_t(microseconds / 1_000_000)
            var parts = tm()
            localtime_r(&seconds, &parts)
            var text = [UInt8](repeating: 0, count: 40)
            let count = strftime(&text, text.count, format, &parts)
            return String(decoding: text.prefix(count), as: UTF8.self)
        }
        let isToday = formatted(microseconds, "%F") == formatted(now ?? microseconds, "%F")
        return formatted(microseconds, isToday ? "%T" : "%F %T")
    }
}
