import Foundation
import RoostClient
import RoostModel

/// The objects that an app keeps on its screen. Reading them asks no node, so it repairs nothing.
@MainActor struct AgreementScreen {
    private let messenger: Messenger
    private var chats: [String: LiveChat] = [:]
    private var threads: [String: LiveThread] = [:]

    /// Opens the chats with the threads of their `roots`. The last chat gets the focus.
    init(_ messenger: Messenger, chats ids: [ConversationID], roots: JSONValue?) async throws {
        self.messenger = messenger
        if messenger.hasMoreConversations { try await messenger.loadMoreConversations() }
        for id in ids {
            // Only a chat that is not open yet takes the focus.
            if id == ids.last { try? await messenger.open(id).close() }
            guard let chat = try? await messenger.open(id) else { continue }
            if chat.hasOlder { try? await chat.loadOlder() }
            chats["\(id)"] = chat
            for root in roots?["\(id)"]?.arrayValue?.compactMap(\.intValue) ?? [] {
                threads["\(id) \(root)"] = try? await chat.thread(UInt64(root))
            }
        }
    }

    /// Has the layout that `Tests/Agreement/properties.mjs` describes.
    func snapshot(followed: LiveThreadList?) -> JSONValue {
        let computed: [String: Any] = [
            "unread": messenger.unread, "totalUnread": messenger.totalUnread, "threadUnread": messenger.threadUnread,
        ]
        return .object([
            "client": observed(messenger, and: computed),
            "chats": .object(chats.mapValues { observed($0, and: ["id": $0.id]) }),
            "threads": .object(threads.mapValues { observed($0, and: ["id": $0.id]) }),
            "followed": followed.map { observed($0) } ?? .null,
        ])
    }

    /// `@Observable` stores each observed property under its name with an underscore before it.
    private func observed(_ object: AnyObject, and others: [String: Any] = [:]) -> JSONValue {
        var properties: [String: Any] = others
        for case (let label?, let value) in Mirror(reflecting: object).children {
            if label.hasPrefix("_"), !label.hasPrefix("_$") { properties[String(label.dropFirst())] = value }
        }
        return .object(properties.mapValues(reflected))
    }

    /// Takes all stored properties, so a new one is compared without being named here.
    private func reflected(_ value: Any) -> JSONValue {
        let mirror = Mirror(reflecting: value)
        switch mirror.displayStyle {
        case .optional: return mirror.children.first.map { reflected($0.value) } ?? .null
        case .collection: return .array(mirror.children.map { reflected($0.value) })
        case .set: return .array(mirror.children.map { "\($0.value)" }.sorted().map(JSONValue.string))
        case .class: return .null
        default: break
        }
        switch value {
        case let json as JSONValue: return json
        case let flag as Bool: return .bool(flag)
        case let number as any BinaryInteger: return .integer(Int64(clamping: number))
        case let date as Date: return .string("\(date.timeIntervalSince1970)")
        case let map as [AnyHashable: Any]:
            return .object(Dictionary(uniqueKeysWithValues: map.map { ("\($0.key)", reflected($0.value)) }))
        case let text as any CustomStringConvertible: return .string(text.description)
        default:
            let fields = mirror.children.enumerated().map { ($1.label ?? "\($0)", reflected($1.value)) }
            return fields.isEmpty ? .string("\(value)") : .object(Dictionary(uniqueKeysWithValues: fields))
        }
    }
}
