import NIOCore
internal import RoostChat
import RoostModel
import RoostNode
import RoostProtocol

/// A model of edits, reactions and read marks, built from what clients were told. The nodes' answers are compared with
/// it.
final class ChangeWatch: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.

    /// Hashes of contents that nobody may get any more, by seq.
    typealias Gone = [UInt64: Set<UInt64>]

    struct Place: Hashable {
        var conversation: ConversationID
        var seq: UInt64
    }

    private struct Text {
        /// Of the content that was accepted last.
        var hash: UInt64
        var isDeleted = false
        /// When the last change was answered, in virtual nanoseconds; nil while one is under way.
        var settledAt: UInt64?
        /// Nobody knows what became of a change.
        var isUnsure = false
    }

    private struct Reactions {
        var sets: [UserID: Set<String>] = [:]
        /// The place of each user's set among all that were made.
        var ranks: [UserID: Int] = [:]
        var isUnsure = false
    }

    private let history: HistoryWatch
    /// Only for messages that somebody tried to change.
    private var texts: [ConversationID: [UInt64: Text]] = [:]
    private var gone: [ConversationID: Gone] = [:]
    /// Messages that were edited or deleted, with their senders, the last at the end.
    private(set) var changed: [(place: Place, sender: UserID)] = []
    private var reactions: [Place: Reactions] = [:]
    /// The order in which users made their reactions. Their answers may come in another.
    private var ranks: [MessageID: Int] = [:]
    /// In the order in which they first got some.
    private var reacted: [ConversationID: [UInt64]] = [:]
    /// Read marks as reported by nodes.
    private var marks: [ConversationID: [UserID: UInt64]] = [:]
    /// Read marks as set by users.
    private var asked: [ConversationID: [UserID: UInt64]] = [:]

    init(history: HistoryWatch) { self.history = history }

    private static func hash(_ content: ByteBuffer) -> UInt64 { StableHash.of(content.readableBytesView) }

    // MARK: What clients are told

    /// Records the original content before an edit or deletion. A message has one change in progress at a time.
    func begins(at place: Place, first content: ByteBuffer) {
        var text = texts[place.conversation]?[place.seq] ?? Text(hash: Self.hash(content))
        text.settledAt = nil
        texts[place.conversation, default: [:]][place.seq] = text
    }

    func made(_ reaction: MessageID) { ranks[reaction] = ranks.count }

    func accepted(_ change: ClientChange, by user: UserID, at time: UInt64) {
        let place = Place(conversation: change.conversation, seq: change.target)
        switch change.kind {
        case .edit(_, let content): replace(place, content, by: user, at: time)
        case .delete: replace(place, nil, by: user, at: time)
        case .react(let emoji):
            if reactions[place] == nil { reacted[place.conversation, default: []].append(place.seq) }
            let rank: Int = change.id.flatMap { ranks[$0] } ?? ranks.count
            guard rank >= reactions[place]?.ranks[user] ?? 0 else { break }
            reactions[place, default: Reactions()].sets[user] = Set(emoji)
            reactions[place]?.ranks[user] = rank
        default: break
        }
    }

    private func replace(_ place: Place, _ content: ByteBuffer?, by user: UserID, at time: UInt64) {
        guard var text = texts[place.conversation]?[place.seq] else { return }
        gone[place.conversation, default: [:]][place.seq, default: []].insert(text.hash)
        if let content { text.hash = Self.hash(content) } else { text.isDeleted = true }
        text.settledAt = time
        texts[place.conversation]?[place.seq] = text
        changed.append((place, user))
    }

    /// - Parameter isKnown: the change certainly failed. Otherwise an earlier attempt may have succeeded.
    func refused(_ change: ClientChange, isKnown: Bool, at time: UInt64) {
        let place = Place(conversation: change.conversation, seq: change.target)
        switch change.kind {
        case .edit, .delete:
            texts[place.conversation]?[place.seq]?.settledAt = time
            if !isKnown { texts[place.conversation]?[place.seq]?.isUnsure = true }
        case .react: if !isKnown { reactions[place, default: Reactions()].isUnsure = true }
        default: break
        }
    }

    func asks(_ user: UserID, toHaveRead seq: UInt64, in conversation: ConversationID) {
        asked[conversation, default: [:]][user] = max(seq, askedMark(of: user, in: conversation))
    }

    func askedMark(of user: UserID, in conversation: ConversationID) -> UInt64 { asked[conversation]?[user] ?? 0 }

    /// They may come late, and in any order: clients keep the highest.
    func told(_ receipts: ReceiptsFrame) {
        guard case .marks(let news) = receipts.receipts else { return }
        for mark in news { note(mark.read, of: mark.user, in: receipts.conversation) }
    }

    private func note(_ mark: UInt64, of user: UserID, in conversation: ConversationID) {
        marks[conversation, default: [:]][user] = max(mark, marks[conversation]?[user] ?? 0)
    }

    // MARK: What nodes say

    /// Contents that must never be served again.
    func gone(from conversation: ConversationID) -> Gone { gone[conversation] ?? [:] }
    func marks(in conversation: ConversationID) -> [UserID: UInt64] { marks[conversation] ?? [:] }
    func lastReacted(in conversation: ConversationID) -> [UInt64] { Array((reacted[conversation] ?? []).suffix(3)) }

    /// - Parameter gone: what was gone when the read was called.
    func judge(_ messages: [Message], of conversation: ConversationID, without gone: Gone) {
        for message in messages {
            let seq = message.change?.target ?? message.seq
            guard gone[seq]?.contains(Self.hash(message.content)) == true else { continue }
            history.broke(.erased, "\(conversation): \(seq) is read as it was before it was changed")
        }
    }

    /// `marks` and `gone` are the model's values from when the read began.
    func judge(_ found: ConversationSnapshot, after marks: [UserID: UInt64], without gone: Gone) {
        if let last = found.reading?.lastMessage { judge([last], of: found.id, without: gone) }
        for member in found.members {
            let before = marks[member.user] ?? 0
            if member.read < before {
                let text = "\(member.user) has read to \(member.read), and had to \(before)"
                history.broke(.readMarks, "\(found.id): \(text)")
            }
            note(member.read, of: member.user, in: found.id)
        }
    }

    /// Checks that the device has everything from before it connected, including changes.
    func caughtUp(_ device: SimulationDevice, isRemoved: (Place) -> Bool) {
        guard let askedAt = device.session?.askedAt else { return }
        for (conversation, gone) in gone.sorted(by: { $0.key < $1.key }) {
            let old = gone.keys.filter { seq in
                // What is changed at the same time comes when that is done.
                guard let text = texts[conversation]?[seq], !text.isUnsure, let settledAt = text.settledAt,
                    settledAt < askedAt, let shown = device.message(seq, in: conversation)
                else { return false }
                return gone[seq]?.contains(Self.hash(shown.content)) == true
                    && !isRemoved(Place(conversation: conversation, seq: seq))
            }
            guard let first = old.min() else { continue }
            let who = "\(device.user) \(device.device)"
            history.broke(
                .erased, "\(who) has caught up, and shows \(conversation) \(first) as it was before it was changed")
        }
    }

    // MARK: The end

    /// Texts of the log that are not those accepted last.
    func breachesOfTexts(_ log: [Node.LedMessage], of conversation: ConversationID) -> [Breach] {
        (texts[conversation] ?? [:]).sorted { $0.key < $1.key }.compactMap { seq, text in
            guard !text.isUnsure, seq <= log.count, let message = log[Int(seq) - 1].message else { return nil }
            let isRight = text.isDeleted || Self.hash(message.content) == text.hash
            if message.isDeleted == text.isDeleted, isRight { return nil }
            return Breach(.erased, "\(conversation): \(seq) is not what was accepted last")
        }
    }

    func hasReactions(_ message: Message) -> Bool {
        reactions[Place(conversation: message.conversation, seq: message.seq)] != nil
    }

    /// Compares a node's list of reactions, and the log's counts, with the model.
    func breach(of answer: [UserReactions], to message: Message) -> Breach? {
        let place = Place(conversation: message.conversation, seq: message.seq)
        guard let known = reactions[place], !known.isUnsure, !message.isDeleted else { return nil }
        let wanted = known.sets.filter { !$0.value.isEmpty }
        let sets = Dictionary(answer.map { ($0.user, Set($0.emoji)) }) { $1 }
        var counts: [String: UInt32] = [:]
        for emoji in wanted.values.joined() { counts[emoji, default: 0] += 1 }
        let told = Dictionary((message.state?.reactions ?? []).map { ($0.emoji, $0.count) }) { $1 }
        if sets == wanted, told == counts { return nil }
        return Breach(.reactions, "\(place.conversation): those to \(place.seq) are not what was accepted last")
    }
}
