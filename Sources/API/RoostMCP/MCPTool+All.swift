extension MCPTool {
    /// All tools that the MCP server offers. Agents read the summaries and the meanings of the parameters.
    static let all: [MCPTool] = reading + writing

    private static let conversation = Parameter(name: "conversation", meaning: "The id of a conversation.")
    private static let seq = Parameter(name: "seq", type: .integer, meaning: "The seq of the message.")
    private static let thread = Parameter(
        name: "thread", type: .integer, meaning: "The seq of a thread's first message, or of any reply in it.")
    private static let cursor = Parameter(name: "cursor", meaning: "The next_cursor of the page before.")
    private static let limit = Parameter(
        name: "limit", type: .integer, meaning: "The most items to return. A page may have fewer.")
    private static let offset = Parameter(
        name: "offset", type: .integer, meaning: "The byte to start at, such as an earlier next_offset.")

    private static let reading: [MCPTool] = [
        MCPTool(
            name: "list_conversations", summary: "Lists the user's chats and groups, most recently active first.",
            optional: [cursor, limit]
        ) { try await ListTools(agent: $0).conversations($1) },
        MCPTool(
            name: "read_messages",
            summary: """
                Reads up to 50 of the latest messages, oldest first, with their polls, reactions, buttons and quotes. \
                To read a message's replies, give its seq as thread. The sender of a forwarded message only passed \
                it on. It marks nothing as read.
                """,
            required: [conversation],
            optional: [
                thread, Parameter(name: "before", type: .integer, meaning: "Reads those before this seq."),
                Parameter(name: "after", type: .integer, meaning: "Reads those after this seq."), limit,
            ]
        ) { try await HistoryTool(agent: $0).run($1) },
        MCPTool(
            name: "search_messages", summary: "Finds messages, newest first. Give a query, filters, or both.",
            optional: [
                Parameter(
                    name: "query",
                    meaning: "Words or their beginnings, which must all occur. Quoted words match as written."),
                Parameter(
                    name: "open_groups", type: .boolean,
                    meaning: "Also searches the open groups that the user has not joined."),
                Parameter(name: "from", meaning: "The sender's id, username or name, or me."), conversation,
                Parameter(name: "has", meaning: "One of file, link and poll."),
                Parameter(name: "mentions", type: .boolean, meaning: "Finds only messages that mention the user."),
                Parameter(name: "after", meaning: "Sent at or after this RFC 3339 time. A date means 00:00 UTC."),
                Parameter(name: "before", meaning: "Sent before this RFC 3339 time. A date means 00:00 UTC."),
                cursor, limit,
            ]
        ) { try await SearchTool(agent: $0).run($1) },
        MCPTool(
            name: "find_people", summary: "Finds people by name.",
            required: [Parameter(name: "query", meaning: "The beginning of a name or a username.")], optional: [limit]
        ) { try await ListTools(agent: $0).people($1) },
        MCPTool(
            name: "catch_up",
            summary: """
                Shows what the user missed: chats and followed threads with their latest unread messages, mentions \
                first and then the newest. \
                It also says who the user is and what time it is. It marks nothing as read.
                """,
            optional: [cursor, limit]
        ) { try await CatchUpTool(agent: $0).run($1) },
        MCPTool(
            name: "read_message", summary: "Reads one message, such as the rest of a long one.",
            required: [conversation, seq],
            optional: [
                offset,
                Parameter(
                    name: "details", type: .boolean,
                    meaning: "Returns its poll, buttons and the like in place of its text."),
            ]
        ) { try await TextTools(agent: $0).message($1) },
        MCPTool(
            name: "read_file", summary: "Reads a UTF-8 text file that is attached to a message, up to 21 kB a call.",
            required: [conversation, seq],
            optional: [
                Parameter(name: "file", meaning: "Its name or its position from 1, if there are several."), offset,
            ]
        ) { try await TextTools(agent: $0).file($1) },
        MCPTool(
            name: "list_responses",
            summary: """
                Lists who reacted to a message, and who voted for what in its poll. A press of a button is in the \
                message's pressed_by.
                """,
            required: [conversation, seq], optional: [cursor, limit]
        ) { try await ListTools(agent: $0).responses($1) },
    ]

    private static let writing: [MCPTool] = [
        MCPTool(
            name: "send_message",
            summary: "Sends a message in the user's name, and says who was mentioned. Give conversation or to_user.",
            writes: true,
            required: [
                Parameter(name: "text", meaning: "The text, in Markdown. @username or @Full Name mentions a member.")
            ],
            optional: [
                conversation,
                Parameter(name: "to_user", meaning: "A user's id, username or full name."), thread,
                Parameter(name: "id", meaning: "Any unique text. A call that repeats it sends nothing twice."),
            ]
        ) { try await WriteTools(agent: $0).send($1) },
        MCPTool(
            name: "react", summary: "Adds the user's reaction to a message.", writes: true,
            required: [conversation, seq, Parameter(name: "emoji", meaning: "One Unicode emoji.")]
        ) { try await WriteTools(agent: $0).react($1) },
    ]
}
