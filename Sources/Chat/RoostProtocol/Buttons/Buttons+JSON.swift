package import RoostModel

/// The JSON form of the buttons on a message.
extension Buttons: EditableExtension {
    private static let maxID: Int = 64
    private static let maxLabel: Int = 200

    package static var field: StaticString { "buttons" }

    package static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        try read(sent: json, userID: { _ in nil }, into: &details)
    }

    package static func read(sent json: JSONObject, userID: (String) -> UserID?, into details: inout MessageDetails)
        throws(FrameError)
    {
        guard json["buttons"]?.span.kind != .null, let given: JSONBody = try json.optional("buttons") else { return }
        guard details.poll == nil else { throw .invalid("buttons", "left out of a poll") }
        guard let listed: [JSONBody] = given["items"], (1...maxItems).contains(listed.count) else {
            throw .invalid("buttons.items", "an array of 1 to \(maxItems) objects")
        }
        let items = try listed.map(item)
        guard Set(items.compactMap(\.id)).count == items.count(where: { $0.id != nil }) else {
            throw .invalid("buttons.items.id", "different for each button")
        }
        let names: [String] = try given.optional("for") ?? []
        let users: [UserID] = names.prefix(ClientSend.maxMentions).compactMap { UserID($0) ?? userID($0) }
        guard users.count == names.count else {
            throw .invalid("buttons.for", "an array of up to \(ClientSend.maxMentions) user ids or names")
        }
        details.buttons = Buttons(items, isOnce: try given.optional("once") ?? false, for: users)
    }

    private static func item(_ given: JSONBody) throws(FrameError) -> Item {
        let item = try Item(
            given["label"] ?? "", id: given.optional("id"), url: given.optional("url"), style: given.optional("style"))
        guard item.label.utf8.count <= maxLabel, !item.label.allSatisfy(\.isWhitespace) else {
            throw .invalid("buttons.items.label", "a text of 1 to \(maxLabel) bytes")
        }
        guard item.url == nil ? (1...maxID).contains(item.id?.utf8.count ?? 0) : item.id == nil else {
            throw .invalid("buttons.items.id", "a string of 1 to \(maxID) bytes, or left out of a button with a url")
        }
        guard item.url.map({ WebLink($0) != nil }) ?? true else { throw .invalid("buttons.items.url", WebLink.rule) }
        guard [nil, "primary", "danger"].contains(item.style) else {
            throw .invalid("buttons.items.style", "primary or danger")
        }
        return item
    }

    /// Reads the buttons of a message from the server. No limits are checked, because a newer server may have different
    /// ones.
    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        guard let given: JSONBody = try json.optional("buttons") else { return }
        let items: [Item] = try (given.required("items") as [JSONBody]).map {
            Item($0["label"] ?? "", id: $0["id"], url: $0["url"], style: $0["style"])
        }
        var buttons = try Buttons(items, isOnce: given.optional("once") ?? false, for: given.optional("for") ?? [])
        if let press: JSONBody = try given.optional("pressed") {
            buttons.pressed = try Pressed(press.required("button"), by: press.required("user_id"))
        }
        details.buttons = buttons
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        json.object("buttons") { json in
            json.objects("items", items) { json, item in
                json.field("id", ifPresent: item.id)
                json.field("label", item.label)
                json.field("url", ifPresent: item.url)
                json.field("style", ifPresent: item.style)
            }
            json.field("once", isOnce)
            json.field("for", users)
            guard let pressed, place != .send else { return }
            json.object("pressed") {
                $0.field("button", pressed.button)
                $0.field("user_id", pressed.user)
            }
        }
    }
}

extension ButtonPress: JSONChange {
    package static var ops: [String] { ["press"] }
    package static var kind: String { "pressed" }
    package static var feature: String { "buttons" }
    package var op: String { "press" }

    package init(asked json: JSONObject, op: String) throws(FrameError) { try self.init(received: json) }
    package func writeAskedFields(to json: inout JSONText) { writeFields(to: &json) }

    package init(received json: JSONObject) throws(FrameError) {
        try self.init(json.required("button"), revision: json.optional("revision"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("button", button)
        json.field("revision", ifPresent: revision)
    }
}
