import RoostChat
import RoostCore
import RoostModel
import RoostProtocol

/// How far a leader has got in announcing the changes of profiles and accounts, which its `NewsJournal` lists in
/// memory.
struct NewsProgress {
    var accountsIndex: UInt64
    var members: MemberAnnouncer
    /// A counter that rises with each `restartNews`. A delayed step compares it, and does nothing if the news was
    /// restarted meanwhile.
    var round: UInt64 = 0

    init(after index: UInt64) {
        accountsIndex = index
        members = MemberAnnouncer(after: index)
    }
}

/// Sends a leader's *news*, which tells sessions that something other than a message has changed, such as a profile.
///
/// A leader has a numbered *stream* to each node with subscribers. A node that sees a gap opens the stream again, and
/// the leader then repeats the news that it has missed. The *told index* is the log index up to which all news has been
/// sent.
extension Partition {
    /// Begins the news anew at the applied index. The news of earlier entries is sent only to nodes that open their
    /// streams.
    func restartNews() {
        let round = news.round + 1
        news = NewsProgress(after: state.appliedIndex)
        news.round = round
    }

    // MARK: Sending

    func send(_ all: [(node: NodeID, news: SessionNews)]) {
        for (target, news) in all where news.isDroppable {
            node.onCore { $0.links.send(signal: .news([news]), to: target) }
        }
        let lasting = Dictionary(grouping: all.filter { !$0.news.isDroppable }, by: \.node)
        for (target, news) in lasting.sorted(by: { $0.key < $1.key }) { send(news.map(\.news), to: target) }
    }

    private func send(_ sessions: [SessionNews], accounts: [AccountNews] = [], to target: NodeID) {
        let partition = id
        let term = inPlace(&raft) { $0.term }
        let told = toldIndex
        node.onCore {
            let position = $0.subscriptions.advance(partition, to: target, toldIndex: told)
            let batch = NewsBatch(
                partition: partition, term: term, position: position, toldIndex: told, sessions: sessions,
                accounts: accounts)
            $0.links.send(stream: .newsBatches([batch]), to: target)
        }
    }

    /// Sends news without giving it a position in the stream. The news that accompanies the result of opening a stream
    /// needs this, because that result already names the stream's last position.
    func send(unnumbered sessions: [SessionNews], to target: NodeID) {
        node.onCore { $0.links.send(stream: .news(sessions), to: target) }
    }

    private var toldIndex: UInt64 {
        min(inPlace(&streams) { $0.toldIndex }, inPlace(&state) { news.members.toldIndex($0) })
    }

    /// Sends the current told index to a node, even if there is no news, so that little has to be repeated after a
    /// fault. Call this method before sending the stream's periodic status.
    func sendToldIndex(to target: NodeID) {
        guard let stream = stream(to: target), stream.toldIndex != toldIndex else { return }
        send([], to: target)
    }

    // MARK: Accounts

    /// Announces the changes that the newly applied log entries have made to accounts.
    func announceAccounts() {
        let accounts = inPlace(&state) { $0.accountNews(after: news.accountsIndex) }
        news.accountsIndex = inPlace(&state) { $0.appliedIndex }
        guard !accounts.isEmpty || toldIndex < news.accountsIndex else { return }
        for target in node.onCore({ $0.links.nodes }) where !accounts.isEmpty && stream(to: target) != nil {
            send([], accounts: accounts, to: target)
        }
        announceMembers()
    }

    private func announceMembers() {
        guard isLeader else { return }
        guard !inPlace(&state, { news.members.hasFallenBehind($0) }) else { return endStreams() }
        guard let step = inPlace(&state, { news.members.nextStep($0) }) else { return }
        let round = news.round
        let rest: @Sendable (isolated Partition, UInt64) -> Void = { partition, nanoseconds in
            partition.schedule(after: nanoseconds) {
                guard $0.news.round == round else { return }
                $0.news.members.resume()
                $0.announceMembers()
            }
        }
        withCached(StateRequest(conversations: step.conversations), for: nil, failed: { rest($0, 100_000_000) }) {
            if $0.news.round == round { rest($0, $0.take(step)) }
        }
    }

    private func take(_ step: MemberAnnouncer.Step) -> UInt64 {
        var rest: UInt64 = 0
        stream { state, _, sent in rest = news.members.take(step, state, into: &sent) }
        return rest
    }

    // MARK: Opening

    func toldIndexes(of request: OpenRequest) -> OpeningQueue.ToldIndexes {
        var told = OpeningQueue.ToldIndexes()
        told.resumed = resumedIndex(of: request)
        if let untold = request.sessions.lazy.filter({ !$0.isResumed }).compactMap(\.untoldMilliseconds).max() {
            told.new = appliedTimes.index(milliseconds: untold, before: context.clock.now())
        }
        return told
    }

    /// Repeats the news about accounts that a node may have missed before it opened its stream again. The batch is sent
    /// even if it is empty, because its position lets the node notice if the leader later forgets the stream.
    func repeatAccountNews(for request: OpenRequest, to origin: NodeID) {
        guard let resumption = request.resumption, stream(to: origin) != nil else { return }
        let needed = appliedTimes.index(milliseconds: resumption.neededMilliseconds, before: context.clock.now())
        let index = max(needed, resumedIndex(of: request))
        send([], accounts: inPlace(&state) { $0.accountNews(after: index) }, to: origin)
    }

    private func resumedIndex(of request: OpenRequest) -> UInt64 {
        zip(request.partitions, request.resumption?.toldIndexes ?? []).first { $0.0 == id }?.1 ?? 0
    }
}
