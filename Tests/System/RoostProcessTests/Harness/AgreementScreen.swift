import Foundation
import RoostModel

@testable import RoostClient

/// The objects that an app keeps on its screen. Reading them asks no node, so it repairs nothing.
@MainActor struct AgreementScreen {
    private let messenger: Messenger
    private var chats: [String: LiveChat] = [:]
    private var threads: [String: LiveThread] = [:]

    /// Opens the chats with the threads of their `roots`. The last chat gets the focus.
    init(_ messenger: Messenger, chats ids: [ConversationID], roots: JSONValue?) async throws {
        self.messenger = messenger
        try await eventually("the whole list is loaded") {
            if messenger.hasMoreConversations { try await messenger.loadMoreConversations() }
            return !messenger.hasMoreConversations
        }
        for id in ids {
            // Only a chat that is not open yet takes the focus.
            if id == ids.last { try? await messenger.open(id).end() }
            guard let chat = try? await messenger.open(id) else { continue }
            if chat.hasOlder { try? await chat.loadOlder() }
            chats["\(id)"] = chat
            for root in roots?["\(id)"]?.arrayValue?.compactMap(\.intValue) ?? [] {
                threads["\(id) \(root)"] = try? await chat.thread(UInt64(root))
            }
        }
    }

    /// Returns JSON in the layout that `Tests/System/Agreement/properties.mjs` describes.
    func snapshot(followed: LiveThreadList?, using json: ReflectedJSON) throws -> String {
        /// `@Observable` stores each observed property under its name with an underscore before it.
        func observed(_ object: AnyObject, and others: [String: Any] = [:]) throws -> String {
            var properties: [String: Any] = others
            for case (let label?, let value) in Mirror(reflecting: object).children {
                if label.hasPrefix("_"), !label.hasPrefix("_$") { properties[String(label.dropFirst())] = value }
            }
            return try ReflectedJSON.object(properties.mapValues(json.text))
        }
        let computed: [String: Any] = [
            "unread": messenger.unread, "totalUnread": messenger.totalUnread, "threadUnread": messenger.threadUnread,
        ]
        return try ReflectedJSON.object([
            "client": observed(messenger, and: computed),
            "chats": ReflectedJSON.object(chats.mapValues { try observed($0, and: ["id": $0.id]) }),
            "threads": ReflectedJSON.object(threads.mapValues { try observed($0, and: ["id": $0.id]) }),
            "followed": followed.map { try observed($0) } ?? "null",
        ])
    }
}
