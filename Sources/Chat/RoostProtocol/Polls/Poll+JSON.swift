package import RoostModel

/// The JSON form of a poll. The poll's question is the content of its message.
extension Poll: JSONExtension {
    package static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        guard let given = try json.optional("poll", "an object with options", \.object) else { return }
        let options: [String] = (try? given.optional("options")) ?? []
        if let rule = brokenRule(of: options) { throw .invalid("poll.options", rule) }
        guard isQuestion(json["content"]), details.stream == nil else { throw .invalid("content", questionRule) }
        guard given["multiple"] == nil || given["multiple"]?.bool != nil else {
            throw .invalid("poll.multiple", "true or false")
        }
        details.poll = Poll(options: options, isMultiple: given["multiple"]?.bool ?? false)
    }

    package static var questionRule: String { "the poll's question: a text that is neither blank nor streamed" }

    package static func isQuestion(_ content: JSONNode?) -> Bool {
        content?.string?.allSatisfy(\.isWhitespace) == false
    }

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        guard let given = try json.optional("poll", "an object", \.object) else { return }
        var poll = try Poll(options: given.required("options"), isMultiple: given.optional("multiple") ?? false)
        poll.isClosed = try given.optional("closed") ?? false
        poll.counts = try given.optional("counts") ?? []
        poll.ownVotes = try json.optional("my_votes") ?? []
        details.poll = poll
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        guard place != .change else { return }
        json.object("poll") {
            $0.field("options", options)
            $0.field("multiple", isMultiple)
            guard place == .message else { return }
            $0.field("closed", isClosed)
            $0.field("counts", counts)
        }
        if place == .message { json.field("my_votes", ownVotes) }
    }
}

extension PollChange: JSONChange {
    package static var ops: [String] { ["vote", "close_poll"] }
    package static var kind: String { "poll" }
    package static var feature: String { "polls" }
    package var op: String { isClosed ? "close_poll" : "vote" }

    package init(asked json: JSONObject, op: String) throws(FrameError) {
        guard op == "vote" else {
            self = .close
            return
        }
        let limit = Poll.optionCounts.upperBound
        let options: [Int] = try json.required("options", "an array of different indexes from 0 to \(limit - 1)") {
            [Int](json: $0).flatMap { all in Set(all).count == all.count && all.allSatisfy { $0 < limit } ? all : nil }
        }
        self = .vote(for: options.sorted())
    }

    package func writeAskedFields(to json: inout JSONText) { json.field("options", ifPresent: users.first?.options) }

    package init(received json: JSONObject) throws(FrameError) {
        try self.init(users: json.required("users"), counts: json.required("counts"), isClosed: json.required("closed"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("closed", isClosed)
        json.field("counts", counts)
        json.field("users", users)
    }
}

extension UserVotes: JSONRecord, NestedRecord {
    init(_ json: JSONObject) throws(FrameError) {
        try self.init(user: json.required("user_id"), options: json.required("options"))
    }

    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user)
        json.field("options", options)
    }
}
