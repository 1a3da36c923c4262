/// The buttons below a message.
public struct Buttons: Sendable, Equatable {
    /// One button. It has either an `id`, which identifies it when it is pressed, or a `url`, which it opens.
    public struct Item: Sendable, Equatable, Codable {
        public var label: String
        public var id: String?
        public var url: String?
        /// The button's appearance: `primary`, `danger`, or nil for an ordinary button.
        public var style: String?

        public init(_ label: String, id: String? = nil, url: String? = nil, style: String? = nil) {
            self.label = label
            self.id = id
            self.url = url
            self.style = style
        }
    }

    public struct Pressed: Sendable, Equatable, Decodable {
        public var button: String
        public var user: UserID

        package init(_ button: String, by user: UserID) {
            self.button = button
            self.user = user
        }

        private enum CodingKeys: String, CodingKey { case button, user = "user_id" }
    }

    public static let maxItems: Int = 10

    public var items: [Item]
    /// Whether only the first press counts.
    public var isOnce: Bool
    /// The users who may press the buttons. If the list is empty, every member may.
    public var users: [UserID]
    /// The first press, if `isOnce` is set and somebody has pressed a button.
    public package(set) var pressed: Pressed?
    /// Presses with a seq up to this value no longer count, because an edit has since replaced the buttons.
    package var replacedAfter: UInt64 = 0
    /// The seq of the last edit that changed the text or the buttons. A node fills it in when it reads the message, and
    /// neither stores it nor sends it on.
    package var lastEdit: UInt64 = 0

    public init(_ items: [Item], isOnce: Bool = false, for users: [UserID] = []) {
        self.items = items
        self.isOnce = isOnce
        self.users = users
    }
}

extension Buttons: Decodable {
    private enum CodingKeys: String, CodingKey { case items, isOnce = "once", users = "for", pressed }
}

extension Buttons: ExtensionValue {
    package static var tag: UInt8 { 25 }
    package var payloadBytes: Int {
        items.reduce(16 * users.count) { $0 + $1.label.utf8.count + ($1.id ?? $1.url ?? "").utf8.count }
    }

    package var asSent: Self? {
        var sent = self
        sent.lastEdit = 0
        return sent
    }
}

/// A change to a message, which says that the change's sender has pressed one of the message's buttons.
package struct ButtonPress: ExtensionValue {
    package var button: String
    /// The revision of the message that the user saw when they pressed the button.
    package var revision: UInt64?

    package init(_ button: String, revision: UInt64?) {
        self.button = button
        self.revision = revision
    }

    package static var tag: UInt8 { 26 }
}

extension MessageDetails {
    public var buttons: Buttons? {
        get { extensions[Buttons.self] }
        set { extensions[Buttons.self] = newValue }
    }
}

extension MessageChange {
    /// The id of the button, if the change is a press.
    public var pressedButton: String? { press?.button }

    package var press: ButtonPress? {
        if case .extended(let change) = kind { change.value as? ButtonPress } else { nil }
    }
}
