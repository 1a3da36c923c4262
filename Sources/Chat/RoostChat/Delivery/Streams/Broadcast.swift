import RoostModel
import RoostProtocol

/// Sends a signal, such as who is typing, to the members of a large conversation in several steps. Only the newest
/// state matters, so a conversation has at most one broadcast of each kind, however many members type or read.
struct Broadcast: Sendable {
    enum Kind: Hashable, Sendable {
        case typing, receipts
        /// The whole text so far of a streamed answer, which is a bot's message that arrives in pieces.
        case answer(seq: UInt64)
    }

    struct Subject: Hashable, Sendable {
        var kind: Kind
        var conversation: ConversationID
    }

    private enum Stage: Sendable {
        case typing
        case answer(seq: UInt64)
        /// The broadcast looks for a connected member first, because receipts are counted only if somebody would get
        /// them.
        case seekingListener
        case counting(ReceiptTally)
        case receipts(ReceiptCount)
    }

    private var stage: Stage
    /// The last member whom the current stage has covered.
    private var last: UserID?
    /// Whether the state has changed since this broadcast began, so that another broadcast must follow.
    var isStale = false

    init(_ kind: Kind) {
        switch kind {
        case .typing: stage = .typing
        case .receipts: stage = .seekingListener
        case .answer(let seq): stage = .answer(seq: seq)
        }
    }

    private var isCounting: Bool { if case .counting = stage { true } else { false } }

    /// Takes the next step. Returns false once the broadcast is finished.
    mutating func step(
        in conversation: ConversationID, _ state: PartitionState, typists: @autoclosure () -> [UserID],
        answers: AnswerRelay, into output: inout StreamOutput
    ) -> Bool {
        guard let position = state.position(of: conversation) else { return false }
        var members: [UserID] = []
        var size = StepSize()
        if !isCounting {
            last = output.subscriptions.visit(state.conversations[position].members, after: last) { user, sessions in
                if !sessions.isEmpty { members.append(user) }
                return size.add(sessions: sessions.count(where: \.signals))
            }
        }
        switch stage {
        case .typing:
            if size.sessions > 0 { output.tell(members, .typing(typists()), in: conversation) }
        case .answer(let seq):
            let id = AnswerID(conversation, seq)
            guard state.openAnswer(id) != nil, let piece = answers.text(of: id, from: 0) else { return false }
            if size.sessions > 0 {
                output.tell(members.filter { id.isFollowed(by: $0, in: state) }, .piece(piece), in: conversation)
            }
        case .seekingListener:
            guard size.sessions > 0 else { break }
            stage = .counting(ReceiptTally())
            last = nil
            isStale = false
            return true
        case .counting(var tally):
            let count = tally.step(in: conversation, state)
            stage = count.map(Stage.receipts) ?? .counting(tally)
            return true
        case .receipts(let count):
            guard size.sessions > 0 else { break }
            let frame = ReceiptsFrame(conversation: conversation, .count(count))
            let viewers = members.filter { !state.hidesReceipts($0) }
            output.tell(viewers, .text(frame.text, needsFocus: true), in: conversation)
        }
        return last != nil
    }
}
