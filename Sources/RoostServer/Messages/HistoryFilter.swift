internal import RoostChat

/// What a page of history holds instead of all messages. The raw value is the flag in the query.
enum HistoryFilter: String, CaseIterable, Sendable {
    case pinned
    case attachments = "files"
    case events
    case mentions
    case pinChanges = "pin_changes"

    /// Nil if the request has none of the flags.
    init?(_ request: Request) throws {
        let chosen: [HistoryFilter] = try Self.allCases.filter { try request.flag($0.rawValue) }
        guard let first = chosen.first else { return nil }
        guard chosen.count == 1, request.query("page") ?? "1" == "1", request.query("seqs") == nil else {
            throw Problem.invalid(
                "pinned, files, events, mentions and pin_changes cannot be combined with each other, page or seqs")
        }
        self = first
    }

    /// Nil for those that have a read of their own.
    var selection: MessageSelection? {
        switch self {
        case .pinned: .pinned
        case .attachments: .withAttachments
        case .events: .events
        case .mentions, .pinChanges: nil
        }
    }
}
