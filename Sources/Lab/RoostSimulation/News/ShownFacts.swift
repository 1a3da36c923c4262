package import NIOCore
import RoostModel
import RoostProtocol

/// What a simulated client shows apart from messages and unread counts: conversations with their members, profiles,
/// read and delivery marks, its account and the team. Of two copies of a fact, the one with the higher revision is
/// kept.
package struct ShownFacts: Sendable {
    private struct Fact: Sendable {
        var revision: UInt64
        /// The fact as text. It is nil for a read or delivery mark, whose seq is stored as the revision.
        var value: String?
    }

    private var facts: [String: Fact] = [:]
    private(set) var conversations: Set<ConversationID> = []

    package init() {}

    mutating func keep(_ value: String?, as key: String, revision: UInt64) {
        if revision >= facts[key]?.revision ?? 0 { facts[key] = Fact(revision: revision, value: value) }
    }

    /// Records the facts in a frame that the session has received. Frames without such facts are ignored.
    package mutating func take(_ text: ByteBuffer) {
        guard let frame = try? JSONBody(text) else { return }
        switch frame["op"] as String? {
        case "user": if let user: JSONBody = frame["user"] { keep(profile: user) }
        case "conversation":
            if let body: JSONBody = frame["conversation"] { keep(body, hasLeft: frame["left"] == true) }
        case "receipts":
            guard let id: ConversationID = frame["conversation_id"] else { return }
            for mark: JSONBody in frame["marks"] ?? [] { keep(mark, named: ["delivered", "read"], in: id) }
        default: break
        }
    }

    private mutating func keep(_ conversation: JSONBody, hasLeft: Bool) {
        guard let id: ConversationID = conversation["id"] else { return }
        let revision: UInt64 = conversation["revision"] ?? 0
        conversations.insert(id)
        keep(hasLeft ? "left" : Self.texts(["name", "description"], of: conversation), as: "\(id)", revision: revision)
        let members: [JSONBody] = conversation["members"] ?? []
        guard members.count == conversation["member_count"] else { return }
        keep(
            "\(members.map { Self.texts(["user_id", "role"], of: $0) }.sorted())", as: "\(id) members",
            revision: revision)
        for member in members {
            keep(profile: member)
            keep(member, named: ["delivered_seq", "read_seq"], in: id)
        }
    }

    private mutating func keep(profile: JSONBody) {
        guard let user: UserID = profile["user_id"], profile.has("username") else { return }
        let value = Self.texts(["name", "about", "status", "guest", "disabled"], of: profile)
        keep(value, as: "profile of \(user)", revision: profile["revision"] ?? 0)
    }

    private mutating func keep(_ marks: JSONBody, named names: [String], in id: ConversationID) {
        guard let user: UserID = marks["user_id"] else { return }
        for (kind, name) in zip(["delivered", "read"], names) {
            keep(nil, as: "\(id) \(kind) by \(user)", revision: marks[name] ?? 0)
        }
    }

    private static func texts(_ names: [String], of body: JSONBody) -> String {
        names.map { (body[$0] as ByteBuffer?).map { String(buffer: $0) } ?? "-" }.joined(separator: " ")
    }

    /// Describes where these facts differ from those of a client that has just loaded everything. A mark may be higher
    /// here, because this client may have seen it before its user hid their receipts.
    package func differences(from fresh: ShownFacts) -> [String] {
        fresh.facts.sorted { $0.key < $1.key }.compactMap { key, right in
            let held = facts[key] ?? Fact(revision: 0)
            if let value = right.value {
                return held.value == value ? nil : "\(key) is \(held.value ?? "unknown"), not \(value)"
            }
            return held.revision >= right.revision ? nil : "\(key) is \(held.revision), not \(right.revision)"
        }
    }
}
