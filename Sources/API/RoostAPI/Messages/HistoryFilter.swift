internal import RoostChat
internal import RoostHTTPServer

/// Selects what a page of a conversation's history contains, in place of the default of all messages. The raw value is
/// the name of the flag in the request's query.
enum HistoryFilter: String, CaseIterable, Sendable {
    case pinned
    case attachments = "files"
    case events
    case mentions
    case pinChanges = "pin_changes"

    /// Reads the filter from the request's query. Returns nil if the query has none of the flags.
    init?(_ request: Request) throws {
        let chosen = try Self.allCases.filter { try request.flag($0.rawValue) }
        guard let first = chosen.first else { return nil }
        guard chosen.count == 1, request.query("page") ?? "1" == "1", request.query("seqs") == nil else {
            throw Problem.invalid(
                "pinned, files, events, mentions and pin_changes cannot be combined with each other, page or seqs")
        }
        self = first
    }

    /// The selection for the ordinary read of history. It is nil for the filters that use a separate kind of read.
    var selection: MessageSelection? {
        switch self {
        case .pinned: .pinned
        case .attachments: .withAttachments
        case .events: .events
        case .mentions, .pinChanges: nil
        }
    }
}
