import DequeModule
import NIOCore
import RoostChat
import RoostModel

/// A device's sends and edits that wait for their `Screening`, or for those before them. Several are screened at once,
/// and the verdicts may come in any order. They go on in the order they came in.
struct ScreeningQueue: Sendable {
    struct Item: Sendable {
        let ticket: UInt64
        let command: SendCommand
        /// The id that the client gave it, if any.
        let given: MessageID?
        fileprivate var isAsked: Bool
        fileprivate var verdict: Screening.Verdict?
    }

    /// Of the sends to one conversation.
    private static let screenedAtOnce = 16

    private var waiting: [ConversationID: Deque<Item>] = [:]
    private var tickets: UInt64 = 0

    func hasWaiting(in conversation: ConversationID) -> Bool { waiting[conversation] != nil }

    /// - Parameter isScreened: false if it only keeps its place behind others.
    mutating func add(_ command: SendCommand, given: MessageID?, isScreened: Bool) {
        var command = command
        // A copy, so that the socket's whole buffer does not wait with it.
        command.content = ByteBuffer(buffer: command.content)
        tickets += 1
        waiting[command.conversation, default: []].append(
            Item(
                ticket: tickets, command: command, given: given, isAsked: !isScreened,
                verdict: isScreened ? nil : .accept(command)))
    }

    /// The next one to screen, if there is room. Those that only wait for their turn take none.
    mutating func takeUnasked(in conversation: ConversationID) -> Item? {
        guard let place = waiting[conversation]?.firstIndex(where: { !$0.isAsked }),
            let underWay = waiting[conversation]?.prefix(place).count(where: { $0.verdict == nil }),
            underWay < Self.screenedAtOnce
        else { return nil }
        waiting[conversation]?[place].isAsked = true
        return waiting[conversation]?[place]
    }

    mutating func note(_ verdict: Screening.Verdict, for ticket: UInt64, in conversation: ConversationID) {
        guard let place = waiting[conversation]?.firstIndex(where: { $0.ticket == ticket }) else { return }
        waiting[conversation]?[place].verdict = verdict
    }

    /// The first in line, if it has its verdict.
    mutating func takeDecided(in conversation: ConversationID) -> (item: Item, verdict: Screening.Verdict)? {
        guard let verdict = waiting[conversation]?.first?.verdict, let item = waiting[conversation]?.popFirst()
        else { return nil }
        if waiting[conversation]?.isEmpty == true { waiting[conversation] = nil }
        return (item, verdict)
    }

    mutating func takeAll(in conversation: ConversationID) -> [Item] {
        Array(waiting.removeValue(forKey: conversation) ?? [])
    }

    mutating func removeAll() { waiting.removeAll() }
}
