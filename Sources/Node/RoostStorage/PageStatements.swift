internal import RoostChat

/// The SQL statements that read one kind of page of a conversation's history in one direction. They are built once,
/// because the statement cache is keyed by their text.
///
/// Their arguments are the `LogPosition` of the partition's index 0, the conversation's key, the lowest and the highest
/// seq, and the seq of a thread's root, which is 0 for other kinds of pages.
struct PageStatements {
    enum Kind: Int, CaseIterable {
        case messages
        /// All messages, and also the changes, such as edits and reactions.
        case events
        /// All messages except the replies that appear only in a thread.
        case mainLine
        /// The replies to one message.
        case thread
    }

    /// Selects rows of `messages`, each followed by its log row or NULLs.
    let events: String
    /// Selects what other tables hold about the first rows that `events` selects, such as their edits and reactions.
    /// `RelatedRows` reads the result.
    let related: String

    static func of(_ kind: Kind, descending: Bool) -> PageStatements { all[2 * kind.rawValue + (descending ? 1 : 0)] }

    private static let all: [PageStatements] = Kind.allCases.flatMap { kind in
        ["ASC", "DESC"].map { PageStatements(kind, direction: $0) }
    }

    private init(_ kind: Kind, direction: String) {
        let replies = """
            thread_replies r INDEXED BY thread_replies_by_root
            CROSS JOIN messages m ON m.conversation = ?2 AND m.seq = r.seq
            """
        let condition =
            switch kind {
            case .messages: "?5 = 0 AND m.target = 0"
            case .events: "?5 = 0"
            case .mainLine:
                """
                ?5 = 0 AND m.target = 0
                AND NOT EXISTS (SELECT 1 FROM thread_replies WHERE conversation = ?2 AND seq = m.seq AND is_aside)
                """
            case .thread: "r.root = ?5 AND m.target = 0"
            }
        let source = kind == .thread ? replies : "messages m"
        let first = kind == .thread ? "r" : "m"
        let selection = """
            WHERE \(first).conversation = ?2 AND \(first).seq BETWEEN ?3 AND ?4 AND \(condition)
            ORDER BY \(first).seq \(direction)
            """
        events = """
            SELECT \(CheckedTable.messages.selected(as: "m")), \(LogRow.columns) FROM \(source)
            LEFT JOIN log_index x ON x.position = ?1 + m.idx LEFT JOIN log l ON l.slot = x.slot \(selection)
            """
        related = RelatedRows.select(forSeqs: "SELECT m.seq FROM \(source) \(selection)")
    }
}
