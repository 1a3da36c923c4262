public import NIOCore
public import RoostModel

/// The users whose presence a client wants. A new list replaces the old one.
public struct ClientSubscription: Sendable, Equatable {
    /// Comes back in an error about it.
    public var id: MessageID?
    public var users: [UserID]
    public init(id: MessageID? = nil, users: [UserID]) {
        self.id = id
        self.users = users
    }

    /// All but the closing brace.
    func write(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"subscribe\"")
        if let id {
            buffer.writeStaticString(",\"id\":")
            buffer.writeJSON(id: id)
        }
        buffer.writeStaticString(",\"presence\":")
        buffer.writeJSON(ids: users)
    }
}

/// Confirms a subscription. Users who were already on the list are not reported again.
public struct SubscribedFrame: TextFrame, Sendable, Equatable {
    /// That of the subscription.
    public var id: MessageID?
    /// Users who share no conversation with the subscriber, or do not exist.
    public var refused: [UserID]
    public init(id: MessageID? = nil, refused: [UserID] = []) {
        self.id = id
        self.refused = refused
    }

    public func write(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"subscribed\"")
        if let id {
            buffer.writeStaticString(",\"id\":")
            buffer.writeJSON(id: id)
        }
        if !refused.isEmpty {
            buffer.writeStaticString(",\"refused\":")
            buffer.writeJSON(ids: refused)
        }
        buffer.writeInteger(UInt8(ascii: "}"))
    }
}

extension ByteBuffer {
    mutating func writeJSON(ids: [UserID]) {
        writeInteger(UInt8(ascii: "["))
        for (index, id) in ids.enumerated() {
            if index > 0 { writeInteger(UInt8(ascii: ",")) }
            writeJSON(id: id)
        }
        writeInteger(UInt8(ascii: "]"))
    }
}

/// Sent to a session that has subscribed to the user: at once, and when it changes.
public struct PresenceFrame: TextFrame, Sendable, Equatable {
    public var user: UserID
    public var status: PresenceStatus
    public init(user: UserID, status: PresenceStatus) {
        self.user = user
        self.status = status
    }

    public func write(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"presence\",\"user_id\":")
        buffer.writeJSON(id: user)
        switch status {
        case .online: buffer.writeStaticString(",\"status\":\"online\"")
        case .offline(let lastSeen):
            buffer.writeStaticString(",\"status\":\"offline\"")
            if let lastSeen {
                buffer.writeStaticString(",\"last_seen\":")
                buffer.writeJSON(secondsOf: lastSeen)
            }
        }
        buffer.writeInteger(UInt8(ascii: "}"))
    }
}
