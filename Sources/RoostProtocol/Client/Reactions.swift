package import RoostModel

extension UserReactions: JSONRecord, NestedRecord {
    /// Reactions of one user to one message.
    static let limit = 8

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
            [String](json: $0).flatMap { allows($0) ? $0 : nil }
        }
    }

    package static func allows(_ emoji: [String]) -> Bool {
        emoji.count <= limit && Set(emoji).count == emoji.count && emoji.allSatisfy(isEmoji)
    }

    /// Exactly one emoji. Whole blocks of pictographs count, so that next year's emoji work with this year's server.
    private static func isEmoji(_ text: String) -> Bool {
        func isPictograph(_ scalar: Unicode.Scalar) -> Bool {
            !scalar.isASCII && scalar.properties.isEmoji || (0x1f300...0x1faff).contains(scalar.value)
        }
        let scalars = text.unicodeScalars
        guard text.utf8.count <= 64, text.count == 1, let first = scalars.first else { return false }
        let isKeycap = first.properties.isEmoji && scalars.last == "\u{20e3}"
        guard isPictograph(first) || isKeycap else { return false }
        return scalars.dropFirst().allSatisfy { scalar in
            switch scalar.value {
            // The joiner, the keycap, the emoji variation selector, and the tags of regional flags.
            case 0x200d, 0x20e3, 0xfe0f, 0xe0020...0xe007f: true
            default: isPictograph(scalar)
            }
        }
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
