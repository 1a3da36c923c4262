/// The optional parts of the client protocol that a session has asked for with the query parameter `features`.
package struct SessionFeatures: OptionSet, Sendable {
    /// The features' names in the client protocol. A name's index is the number of its bit.
    static let names: [String] = [
        "buttons", "calls", "changes", "lean", "notices", "overview", "polls", "signals", "state", "streams",
    ]

    package static let calls: Self = Self(names: ["calls"])
    /// Edits, deletions and other changes of messages.
    package static let changes: Self = Self(names: ["changes"])
    package static let lean: Self = Self(names: ["lean"])
    package static let notices: Self = Self(names: ["notices"])
    /// The client sends `overview` at once, so the session waits for that before it asks the leaders for anything.
    package static let overview: Self = Self(names: ["overview"])
    package static let polls: Self = Self(names: ["polls"])
    /// What others are doing, such as typing.
    package static let signals: Self = Self(names: ["signals"])
    package static let state: Self = Self(names: ["state"])
    /// The pieces of streamed messages.
    package static let streams: Self = Self(names: ["streams"])

    package let rawValue: UInt16

    package init(rawValue: UInt16) { self.rawValue = rawValue }

    /// Unknown names are ignored, so that newer clients work with older nodes.
    package init(names: [String]) {
        rawValue = names.lazy.compactMap(Self.names.firstIndex).reduce(0) { $0 | 1 << $1 }
    }

    /// Whether the session gets lean responses, which work only together with `state`.
    package var isLean: Bool { isSuperset(of: [.lean, .state]) }
}
