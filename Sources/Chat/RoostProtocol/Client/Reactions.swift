package import RoostModel

extension UserReactions: JSONRecord, NestedRecord {
    /// Reactions of one user to one message.
    package static let limit = 8

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(user: json.required("user_id"), emoji: json.required("emoji"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user)
        json.field("emoji", emoji)
    }

    /// The reactions that a client asks for.
    static func emoji(in json: JSONObject) throws(FrameError) -> [String] {
        try json.required("emoji", "an array of up to \(limit) different emoji") {
            [String](json: $0).flatMap { allows($0) ? Emoji.distinct($0) : nil }
        }
    }

    package static func allows(_ emoji: [String]) -> Bool {
        emoji.count <= limit && Set(emoji).count == emoji.count && emoji.allSatisfy(Emoji.isOne)
    }
}

extension JSONText {
    mutating func field(_ name: String, _ counts: [ReactionCount]) {
        object(name) { for item in counts { $0.field(item.emoji, item.count) } }
    }
}

extension JSONNode {
    var counts: [ReactionCount]? {
        entries { emoji, count in UInt32(json: count).map { ReactionCount(emoji: emoji, count: $0) } }
    }
}
