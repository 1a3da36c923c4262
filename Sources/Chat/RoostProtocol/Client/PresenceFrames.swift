package import RoostModel

/// The users whose presence a client wants. A new list replaces the old one.
package struct ClientSubscription: ClientOperation, Sendable, Equatable {
    /// Comes back in an error about it.
    package var id: MessageID?
    package var users: [UserID]
    package init(id: MessageID? = nil, users: [UserID]) {
        self.id = id
        self.users = users
    }

    static var ops: [String] { ["subscribe"] }
    var frame: ClientFrame { .subscribe(self) }

    init(_ json: JSONObject, _ input: ClientInput) throws(FrameError) {
        id = json.readableID
        // Each name has to be normalised and hashed, so there may be only a few.
        var names = 0
        users = try json.required("presence", "an array of user ids and up to \(ClientSend.maxMentions) names") {
            $0.elements { element -> UserID? in
                if let user = UserID(json: element) { return user }
                names += 1
                return names <= ClientSend.maxMentions ? element.string.flatMap(input.userID) : nil
            }
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        json.field("presence", users)
    }

}

/// Confirms a subscription. Users who were already on the list are not reported again.
package struct SubscribedFrame: TextFrame, Sendable, Equatable {
    /// That of the subscription.
    package var id: MessageID?
    /// Users who share no conversation with the subscriber, or do not exist.
    package var refused: [UserID]
    package init(id: MessageID? = nil, refused: [UserID] = []) {
        self.id = id
        self.refused = refused
    }

    package var op: String { "subscribed" }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(id: json.optional("id"), refused: json.optional("refused") ?? [])
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", ifPresent: id)
        if !refused.isEmpty { json.field("refused", refused) }
    }
}

/// Sent to a session that has subscribed to the user: at once, and when it changes.
package struct PresenceFrame: TextFrame, Sendable, Equatable {
    package var user: UserID
    package var status: PresenceStatus
    /// Whether the user has paused notifications, or has quiet hours now.
    package var isQuiet: Bool = false
    package init(user: UserID, status: PresenceStatus) {
        self.user = user
        self.status = status
    }

    package var op: String { "presence" }

    init(_ json: JSONObject) throws(FrameError) {
        user = try json.required("user_id")
        isQuiet = try json.optional("quiet") ?? false
        switch try json.required("status") as String {
        case "online": status = .online
        case "offline": status = .offline(lastSeen: try json.optional("last_seen", "a time", \.microseconds))
        default: throw .invalid("status", "online or offline")
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user)
        json.field("status", status == .online ? "online" : "offline")
        if case .offline(let lastSeen?) = status { json.field("last_seen", microseconds: lastSeen) }
        if isQuiet { json.field("quiet", true) }
    }
}
