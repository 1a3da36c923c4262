/// The loaded messages of an open chat, without gaps and oldest first. Each open thread has a timeline too, to which
/// the chat's timeline passes on every change.
struct Timeline: Sendable {
    private static let maxMessages = 10_000
    /// The most messages in `beyond`. This covers as many as can arrive while a page is being read.
    private static let maxBeyond = 100

    let line: MessageLine
    /// The timelines of the open threads, by the seq of their root.
    var threads: [UInt64: Timeline] = [:]
    /// In a thread's timeline, what a node has last said about the thread. The root itself is among the `quoted`
    /// messages.
    var status: ThreadRecord?
    private(set) var messages: [MessageRecord] = []
    private(set) var hasOlder = true
    private(set) var hasNewer = false
    /// The messages that loaded messages reply to, but that are not loaded themselves. A value of nil means that the
    /// user can read no message with that seq.
    var quoted: [UInt64: MessageRecord?] = [:]
    /// Messages that have arrived outside the loaded range. They are kept because a page that is on its way may be too
    /// old to include them.
    private var beyond: [MessageRecord] = []
    /// The number of loaded messages above which the oldest are dropped. It rises as the user scrolls back, because a
    /// new message must not take away what they are reading.
    private var limit = maxMessages

    init(_ line: MessageLine = .all) { self.line = line }

    /// The loaded messages, and those that have arrived outside the loaded range.
    var arrived: [MessageRecord] { messages + beyond }
    var all: [MessageRecord] { arrived + quoted.values.compactMap { $0 } + threads.values.flatMap(\.all) }

    /// The same open chat and threads, without any messages.
    var emptied: Timeline {
        var empty = Timeline(line)
        empty.threads = threads.mapValues(\.emptied)
        return empty
    }

    /// Returns the seqs that have to be fetched: messages that were erased before they had expired, messages that were
    /// stored without a revision, and the messages that loaded ones reply to.
    func missing(at now: Double) -> [UInt64] {
        let outdated = messages.filter {
            $0.erased == true && !$0.hasExpired(at: now)
                || $0.revision == nil && $0.event == nil && quoted[$0.seq] == nil
        }
        let repliedTo: Set<UInt64> = Set(messages.compactMap(\.replyTo) + [line.root].compactMap { $0 })
        return outdated.map(\.seq) + repliedTo.filter { quoted[$0] == nil && self[$0] == nil }.sorted()
    }

    /// Finds a message that is loaded or quoted, here or in an open thread.
    func lookUp(_ seq: UInt64) -> MessageRecord? {
        if let own = self[seq] ?? quoted[seq] ?? nil { return own }
        return threads.keys.sorted().lazy.compactMap { threads[$0]?.lookUp(seq) }.first
    }

    subscript(seq: UInt64) -> MessageRecord? { messages[place(seq)...].first.flatMap { $0.seq == seq ? $0 : nil } }

    /// Adds a message that has just been sent. A message outside the loaded range waits in `beyond` until loading
    /// reaches it.
    mutating func add(_ message: MessageRecord) {
        update(message.seq) { $0.newer(message) }
        if let root = message.thread { threads[root]?.add(message) }
        guard line.has(message), self[message.seq] == nil else { return }
        let place = place(message.seq)
        if place == messages.count && hasNewer || place == 0 && !messages.isEmpty && hasOlder {
            return beyond = (beyond.filter { $0.seq != message.seq } + [message]).suffix(Self.maxBeyond)
        }
        messages.insert(message, at: place)
        guard messages.count > limit else { return }
        messages.removeFirst(Self.maxMessages / 2)
        hasOlder = true
        quoted = [:]
    }

    mutating func update(_ seq: UInt64, _ change: (MessageRecord) -> MessageRecord) {
        for root in Array(threads.keys) { threads[root]?.update(seq, change) }
        if let message = quoted[seq] ?? nil { quoted[seq] = change(message) }
        beyond = beyond.map { $0.seq == seq ? change($0) : $0 }
        if let message = self[seq] { messages[place(seq)] = change(message) }
    }

    mutating func prepend(_ page: [MessageRecord], hasOlder: Bool) {
        let first = messages.first?.seq ?? .max
        messages.insert(contentsOf: page.filter { $0.seq < first && line.has($0) }, at: 0)
        self.hasOlder = hasOlder
        limit = max(Self.maxMessages, messages.count + Self.maxMessages / 2)
        addBeyond()
    }

    mutating func append(_ page: [MessageRecord], hasNewer: Bool) {
        let last = messages.last?.seq ?? 0
        messages += page.filter { $0.seq > last && line.has($0) }
        self.hasNewer = hasNewer
        addBeyond()
    }

    /// Adds the messages that were sent after a page was read, and that the loaded range now reaches.
    private mutating func addBeyond() {
        for message in exchange(&beyond, with: []) where self[message.seq] == nil { add(message) }
    }

    /// Replaces the loaded messages with a page from elsewhere in the conversation.
    mutating func jump(to page: [MessageRecord], hasOlder: Bool, hasNewer: Bool) {
        if !self.hasNewer { beyond = messages.suffix(Self.maxBeyond) }
        messages = []
        self.hasOlder = hasOlder
        append(page, hasNewer: hasNewer)
    }

    /// Replaces all held messages with the newest page. Open threads stay as they are.
    mutating func restart(with page: [MessageRecord], hasOlder: Bool) {
        messages = []
        beyond = []
        quoted = [:]
        hasNewer = false
        prepend(page, hasOlder: hasOlder)
    }

    mutating func remove(_ seqs: ClosedRange<UInt64>) {
        for root in Array(threads.keys) { threads[root]?.remove(seqs) }
        if seqs.lowerBound <= 1, let first = messages.first, seqs.contains(first.seq) { hasOlder = false }
        messages.removeAll { seqs.contains($0.seq) }
        beyond.removeAll { seqs.contains($0.seq) }
        for seq in quoted.keys where seqs.contains(seq) { quoted[seq] = .some(nil) }
    }

    /// Returns the index in `messages` at which a message with this seq is, or would be inserted.
    private func place(_ seq: UInt64) -> Int {
        var low = 0
        var high = messages.count
        while low < high {
            let middle = (low + high) / 2
            if messages[middle].seq < seq { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
