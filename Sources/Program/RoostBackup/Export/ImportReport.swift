/// Collects notes on what an import changes, merges or leaves out. Each note names a line of the imported file.
package struct ImportReport: Sendable {
    /// The subject of a note. The number of notes is limited for each topic separately, so that a frequent topic cannot
    /// hide a rare one.
    enum Topic: String, CaseIterable {
        case fields = "fields that are left out"
        case usernames = "usernames that are normalised or belong to a provider"
        case merged = "users that are merged"
        case repeated = "repeated lines"
        case names = "names that are cleaned"
        case ids = "direct conversations with a new id"
        case roles = "changed roles"
        case marks = "members whose memberships or settings are changed"
        case deleted = "deleted or expiring messages"
        case unreadable = "messages that nobody can read"
        case unnumbered = "messages without a seq of their own"
        case renumbered = "conversations with new seqs"
        case replies = "replies that lose their original"
        case reactions = "messages with repeated reactions"
        case votes = "messages whose votes are counted again"
        case fallingTimes = "times that are moved because they fall"
        case equalTimes = "equal times that are moved apart"
        case attachments = "attachments that are left out"
        case limits = "conversations beyond the cluster's limits"
        case presentUsers = "users that the cluster has already"
        case present = "conversations, members and messages that the cluster has already"
        case tooOld = "messages and changes that are too old"
    }

    private typealias Note = (line: Int, text: String)

    /// How many notes of a topic are shown. Those with the lowest line numbers are chosen.
    private let limit: Int
    private var topics: [Topic: (notes: [Note], count: Int)] = [:]

    init(listsAll: Bool = false) { limit = listsAll ? .max : 20 }

    mutating func note(_ topic: Topic, line: Int, _ text: String) {
        topics[topic, default: ([], 0)].notes.append((line, text))
        topics[topic]?.count += 1
        guard (topics[topic]?.notes.count ?? 0) / 2 > limit else { return }
        let kept = shown(of: topic)
        topics[topic]?.notes = kept
    }

    package var lines: [String] {
        Topic.allCases.flatMap { topic in
            let notes = shown(of: topic).map { "line \($0.line): \($0.text)" }
            let more = (topics[topic]?.count ?? 0) - notes.count
            return notes + (more > 0 ? ["and \(more) more \(topic.rawValue)"] : [])
        }
    }

    /// The notes on what was left out or will be removed, without line numbers. They are for a file that was converted
    /// from another product's export, whose lines the user has never seen.
    package var losses: [String] { [.attachments, .limits, .tooOld].flatMap(shown).map(\.text) }

    private func shown(of topic: Topic) -> [Note] {
        Array((topics[topic]?.notes ?? []).sorted { ($0.line, $0.text) < ($1.line, $1.text) }.prefix(limit))
    }

    /// Quotes a text from the file for use in a note or an error. The quotation is on one line, and is cut after 100
    /// Unicode scalars.
    static func quoted(_ text: String) -> String {
        let scalars = text.unicodeScalars
        let start = scalars.prefix(100).map { $0 == "\n" ? #"\n"# : String($0) }.joined()
        return "\"\(start)\(scalars.count > 100 ? "…" : "")\""
    }

    static func seconds(_ microseconds: Int64) -> String {
        let fraction = microseconds % 1_000_000
        return "\(microseconds / 1_000_000)" + (fraction == 0 ? "" : "." + "\(1_000_000 + fraction)".dropFirst())
    }
}
