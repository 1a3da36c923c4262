/// Works out when one person left a chat and came back, from their messages and the notices about them.
struct MemberTimeline {
    /// A notice about the person.
    struct Event {
        var meaning: Notice.Meaning
        var notice: Notice
        /// The number of the chat's messages before the notice.
        var position: Int
    }

    /// What the operator has said about the person, with `--still-in` or `--left`.
    enum Answer { case stillIn, left }

    /// The person's departures and returns, in their order.
    private(set) var moves: [Chat.Move] = []
    /// The first notice that needs an answer of the operator, and has none. It counts as a departure meanwhile.
    private(set) var doubt: Notice?
    private let person: History.Person
    private let answer: Answer?
    /// The notice with which the person's present absence began.
    private var departure: Event?
    /// The notices of uncertain meaning since the person's last message or certain notice.
    private var unclear: [Event] = []

    /// - Parameter messages: the indexes of the person's messages in `chat.entries`.
    init(of person: History.Person, in chat: Chat, events: [Event], messages: [Int], answer: Answer?) {
        self.person = person
        self.answer = answer
        var events = events[...]
        for index in messages {
            while let event = events.first, event.position <= index { take(events.removeFirst()) }
            settleIfReturned()
            // A message that stands above the notice in the file shows no return, whatever its time is.
            guard let departure, chat.entries[index].offset > departure.notice.offset else { continue }
            comeBack(at: index, time: chat.entries[index].time)
        }
        for event in events { take(event) }
        settle(matters: departure == nil || unclear.contains { $0.meaning == .unknown })
    }

    private mutating func take(_ event: Event) {
        switch event.meaning {
        case .mayHaveLeft, .unknown: unclear.append(event)
        case .left:
            settleIfReturned()
            leave(event)
        case .joined:
            settle(matters: departure == nil && unclear.first?.position != event.position)
            comeBack(at: event.position, time: event.notice.time)
        }
    }

    /// Settles the unclear notices before a sign that the person is in the chat. The person can have missed messages
    /// only if one of the notices was a departure, and a later one a return.
    private mutating func settleIfReturned() {
        let first = unclear.first?.position
        settle(matters: departure == nil && unclear.contains { $0.meaning == .unknown && $0.position != first })
    }

    /// - Parameter matters: whether the meaning of the unclear notices decides what the person may read.
    private mutating func settle(matters: Bool) {
        defer { unclear = [] }
        guard matters, let first = unclear.first else { return }
        if answer == nil { doubt = doubt ?? first.notice }
        if answer != .stillIn {
            leave(first)
        } else if departure != nil, let last = unclear.last(where: { $0.meaning == .unknown }) {
            comeBack(at: last.position, time: last.notice.time)
        }
    }

    private mutating func leave(_ event: Event) {
        guard departure == nil else { return }
        departure = event
        record(isReturn: false, at: event.position, time: event.notice.time)
    }

    /// Records a return even without a departure, which may be in an earlier export.
    private mutating func comeBack(at position: Int, time: Int64) {
        if departure?.position == position { moves.removeLast() }
        departure = nil
        record(isReturn: true, at: position, time: time)
    }

    /// Times never fall, so that sorting all people's moves keeps the order of each person's.
    private mutating func record(isReturn: Bool, at position: Int, time: Int64) {
        let time = max(time, moves.last?.time ?? .min)
        moves.append(Chat.Move(person: person, isReturn: isReturn, position: position, time: time))
    }
}
