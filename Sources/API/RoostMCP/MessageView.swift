internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostProtocol
internal import RoostSystem

/// A message in the form in which the MCP tools show it to an AI agent.
struct MessageView: Sendable {
    static let detailsNote: String = "For its poll, buttons, files and reactions, call read_message with details=true."
    private static let detailsBudget: Int = 3_000
    private static let quoteBudget: Int = 200
    private static let notesBudget: Int = 250

    var message: Message
    var viewer: UserID
    var conversationName: String?
    var quoted: Message?
    var people: [UserID: Person]

    /// Returns the message as a JSON object of at most `TokenBudget.message` tokens of a language model. If its text or
    /// details do not fit, a note tells the agent how to read the rest.
    func row(textBudget: Int = TokenBudget.message) -> JSONText {
        let detailsCost = TokenBudget.cost(of: .object(writeDetails))
        let hasDetails = detailsCost <= Self.detailsBudget
        let used = TokenBudget.cost(of: .object(writeHeader)) + (hasDetails ? detailsCost : 0) + Self.notesBudget
        let text = JSONBody.text(of: message.content).map { ArraySlice($0.utf8) }
        let kept = text.map { TokenBudget.prefix(of: $0, in: min(textBudget, TokenBudget.message - used)) }
        let offset = kept?.count == text?.count ? nil : kept?.count
        return .object { json in
            writeHeader(to: &json)
            json.field("text", kept.map { String(decoding: $0, as: UTF8.self) })
            if hasDetails { writeDetails(to: &json) }
            json.field("next_offset", ifPresent: offset)
            json.leftOut(
                hasDetails ? nil : Self.detailsNote,
                offset.map { "For the rest of the text, call read_message with offset=\($0)" })
        }
    }

    func writeHeader(to json: inout JSONText) {
        json.field("conversation", message.conversation)
        json.field("conversation_name", conversationName.map { TokenBudget.shortened($0, to: TokenBudget.name) })
        json.field("seq", message.seq)
        json.field("sender_id", message.sender)
        json.field("sender", people[message.sender]?.shownName)
        json.field("sent_at", Timestamps.rfc3339(message.sentAt))
        if message.state?.isDeleted == true { json.field("deleted", true) }
        if message.state?.editedAt != nil { json.field("edited", true) }
        if message.state?.isPinned == true { json.field("pinned", true) }
        if people[message.sender]?.isBot == true { json.field("bot", true) }
        json.markGuest(people[message.sender])
        guard let details = message.details else { return }
        json.field("thread", ifPresent: details.thread?.root)
        json.field("replies", ifPresent: details.replies?.count)
        json.field("agent", ifPresent: details.agent)
        if details.isForwarded { json.field("forwarded", true) }
        if message.sender != viewer, details.mentions.contains(where: { $0 == viewer || $0 == .everybody }) {
            json.field("mentions_me", true)
        }
    }

    /// Writes the parts of the message, other than its text, that can be large: files, reactions, a poll and so on.
    func writeDetails(to json: inout JSONText) {
        if message.content.readableBytesView.first != UInt8(ascii: "\""), message.content.readableBytes > 0,
            message.state?.isDeleted != true
        {
            json.field("type", message.type)
            json.field("content", message.content)
        }
        if let state = message.state, !state.reactions.isEmpty {
            json.object("reactions") { for each in state.reactions { $0.field(each.emoji, each.count) } }
            json.field("my_reactions", state.ownReactions)
        }
        guard let details = message.details else { return }
        if !details.attachments.isEmpty { json.field("files", details.attachments.map(\.name)) }
        json.field("poll_options", ifPresent: details.poll?.options)
        details.poll?.writeFields(in: .message, of: details, to: &json)
        details.buttons?.writeFields(in: .message, of: details, to: &json)
        json.field("pressed_by", ifPresent: details.buttons?.pressed.flatMap { people[$0.user]?.markedName })
        if details.buttons?.isOnce == false { json.field("presses", "unknown: the chat does not show them here") }
        details.call?.writeFields(in: .message, of: details, to: &json)
        details.preview?.writeFields(in: .message, of: details, to: &json)
        if let seq = details.replyTo { json.object("quote") { writeQuote(of: seq, to: &$0) } }
    }

    private func writeQuote(of seq: UInt64, to json: inout JSONText) {
        json.field("seq", seq)
        guard let quoted, quoted.state?.isDeleted != true else { return json.field("unavailable", true) }
        let text = JSONBody.text(of: quoted.content)
        let shown = text.map { TokenBudget.shortened($0, to: Self.quoteBudget) }
        json.field("sender", people[quoted.sender]?.shownName)
        json.markGuest(people[quoted.sender])
        json.field("text", shown)
        if quoted.details?.isForwarded == true { json.field("forwarded", true) }
        json.leftOut(shown == text ? nil : "For the whole text, call read_message with seq=\(seq)")
    }
}

extension Agent {
    /// Returns a view of each message, after looking up the names and the quoted messages that it shows.
    /// - Parameter known: the conversation that all the messages belong to, if the caller has it already.
    func views(of messages: [Message], in known: ConversationSnapshot? = nil) async throws -> [MessageView] {
        let conversations =
            if let known { [known] } else { try await describe(Set(messages.map(\.conversation)).sorted()) }
        var names = try await names(of: conversations)
        // The other messages are from open groups that the user has not joined.
        let others = Set(messages.map(\.conversation)).subtracting(conversations.map(\.id)).sorted()
        for case let group? in try await concurrently(others, { try await node.ask(ListingRead(of: $0, for: user)) }) {
            names[group.id] = group.name
        }
        let quotes = try await concurrently(messages) { each -> Message? in
            guard let seq = each.details?.replyTo else { return nil }
            return try await message(seq, in: each.conversation)
        }
        let pressers = messages.compactMap { $0.details?.buttons?.pressed?.user }
        let senders = (messages + quotes.compactMap { $0 }).map(\.sender)
        let people = try await node.people(senders + pressers)
        return zip(messages, quotes).map {
            MessageView(message: $0, viewer: user, conversationName: names[$0.conversation], quoted: $1, people: people)
        }
    }
}
