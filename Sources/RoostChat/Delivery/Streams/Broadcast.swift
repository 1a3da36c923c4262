import RoostModel
import RoostProtocol

/// A signal on its way through the members of a large conversation. The newest state wins, so a conversation has at
/// most one broadcast of each kind, however many members type or read.
struct Broadcast: Sendable {
    enum Kind: Hashable, Sendable {
        case typing, receipts
        /// The whole text so far.
        case answer(seq: UInt64)
    }

    struct Subject: Hashable, Sendable {
        var kind: Kind
        var conversation: ConversationID
    }

    private enum Stage: Sendable {
        case typing
        case answer(seq: UInt64)
        /// Receipts are counted only if somebody listens.
        case seekingListener
        case counting(ReceiptTally)
        case receipts(ReceiptCount)
    }

    private var stage: Stage
    /// The stage has covered the members up to this one.
    private var last: UserID?
    /// Something has changed since it began, so another one follows.
    var isStale = false

    init(_ kind: Kind) {
        switch kind {
        case .typing: stage = .typing
        case .receipts: stage = .seekingListener
        case .answer(let seq): stage = .answer(seq: seq)
        }
    }

    /// False once the broadcast is finished.
    mutating func step(
        in conversation: ConversationID, _ state: PartitionState, typists: @autoclosure () -> [UserID],
        answers: AnswerRelay, into output: inout StreamOutput
    ) -> Bool {
        var members: [UserID] = []
        var size = StepSize()
        last = state.visitMembers(of: conversation, after: last) { user in
            members.append(user)
            return size.add(sessions: output.subscriptions.subscribers(of: user).count(where: \.signals))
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
            (stage, last, isStale) = (.counting(ReceiptTally()), nil, false)
            return true
        case .counting(var tally):
            tally.add(state.marks(of: conversation, members))
            stage = last == nil ? .receipts(tally.count) : .counting(tally)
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

/// Makes a `ReceiptCount` from marks that come in parts.
private struct ReceiptTally: Sendable {
    private var newest: UInt64 = 0
    private var readers: UInt64 = 0
    /// How many members have received up to each seq.
    private var received: [UInt64: UInt64] = [:]

    mutating func add(_ marks: [MemberMark]) {
        for mark in marks {
            if mark.read > newest { (newest, readers) = (mark.read, 0) }
            if mark.read == newest { readers += 1 }
            received[max(mark.delivered, mark.read), default: 0] += 1
        }
    }

    var count: ReceiptCount {
        ReceiptCount(
            seq: newest, delivered: received.reduce(0) { $1.key >= newest ? $0 + $1.value : $0 }, read: readers)
    }
}
