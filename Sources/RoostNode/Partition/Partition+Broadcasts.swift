import OrderedCollections
internal import RoostChat
import RoostModel
import RoostProtocol

/// A signal on its way through the members of a large conversation.
struct Broadcast: Sendable {
    enum Kind: Sendable { case typing, receipts }

    struct Subject: Hashable, Sendable {
        var kind: Kind
        var conversation: ConversationID
    }

    enum Stage: Sendable {
        case typing
        /// Receipts are counted only if somebody listens.
        case seekingListener
        case counting(ReceiptTally)
        case receipts(ReceiptCount)
    }

    var stage: Stage
    /// The stage has covered the members up to this one.
    var last: UserID?
    /// Something has changed since it began, so another one follows.
    var isStale = false

    init(_ kind: Kind) { stage = kind == .typing ? .typing : .seekingListener }
}

/// Makes a `ReceiptCount` from marks that come in parts.
struct ReceiptTally: Sendable {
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

/// Signals of large conversations go out in steps, at a tenth of the pace of events. The newest state wins, so a
/// conversation has at most one broadcast of each kind, however many members type or read.
extension Partition {
    private static let broadcastPauseMilliseconds = 5

    func broadcast(_ signal: ClientSignal, from user: UserID) {
        let conversation = signal.conversation
        // A charge for every member would leave nothing for the message that is being typed.
        guard state.mayPost(user, in: conversation), mayDeliver(of: user, to: StateLimits.largeConversation)
        else { return }
        switch signal.kind {
        case .typing(let isTyping):
            guard typing.note(user, isTyping: isTyping, in: conversation, now: context.clock.now()) != nil
            else { return }
            broadcast(.typing, in: conversation)
        }
    }

    func broadcast(_ kind: Broadcast.Kind, in conversation: ConversationID) {
        let subject = Broadcast.Subject(kind: kind, conversation: conversation)
        if broadcasts[subject] == nil {
            broadcasts[subject] = Broadcast(kind)
        } else {
            broadcasts[subject]?.isStale = true
        }
        scheduleBroadcast()
    }

    private func scheduleBroadcast() {
        guard !broadcasts.isEmpty, !isBroadcastScheduled else { return }
        isBroadcastScheduled = true
        schedule(afterMilliseconds: Self.broadcastPauseMilliseconds) { partition in
            partition.isBroadcastScheduled = false
            partition.continueBroadcast()
            partition.scheduleBroadcast()
        }
    }

    /// Takes one step of the first broadcast, and puts it at the end of the line.
    private func continueBroadcast() {
        guard !broadcasts.isEmpty else { return }
        var (subject, broadcast) = broadcasts.removeFirst()
        // A signal is not worth loading a large conversation again.
        guard state.isCached(subject.conversation) else { return }
        if step(&broadcast, in: subject.conversation) {
            broadcasts[subject] = broadcast
        } else if broadcast.isStale {
            broadcasts[subject] = Broadcast(subject.kind)
        }
    }

    /// False once the broadcast is finished.
    private func step(_ broadcast: inout Broadcast, in conversation: ConversationID) -> Bool {
        let subscriptions = subscriptions
        var members: [UserID] = []
        var sessions = 0
        broadcast.last = state.visitMembers(of: conversation, after: broadcast.last) { user in
            members.append(user)
            sessions += subscriptions.subscribers(of: user).count(where: \.signals)
            return members.count < Self.membersAStep && sessions < Self.sessionsAStep
        }
        switch broadcast.stage {
        case .typing:
            let users = typing.users(in: conversation, now: context.clock.now())
            if sessions > 0 { tell(listeners(members), .typing(users), in: conversation) }
        case .seekingListener:
            guard sessions > 0 else { break }
            (broadcast.stage, broadcast.last, broadcast.isStale) = (.counting(ReceiptTally()), nil, false)
            return true
        case .counting(var tally):
            tally.add(state.marks(of: conversation, members))
            broadcast.stage = broadcast.last == nil ? .receipts(tally.count) : .counting(tally)
            return true
        case .receipts(let count):
            guard sessions > 0 else { break }
            let frame = ReceiptsFrame(conversation: conversation, .count(count))
            let viewers = inPlace(&state) { state in members.filter { !state.hidesReceipts($0) } }
            tell(listeners(viewers), .text(frame.text, needsFocus: true), in: conversation)
        }
        return broadcast.last != nil
    }
}
