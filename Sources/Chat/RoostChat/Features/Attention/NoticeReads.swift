package import RoostCore
package import RoostModel
internal import RoostProtocol

/// What an account says about notifications right now.
package struct NotifyPreferences: Sendable, Equatable, WireRecord {
    package static let standard: Self = Self(level: .all, blocked: [])

    var level: NotifyLevel
    /// The people whom the user has blocked. `NotifyPreferencesRead` lists only those who are among its `senders`.
    var blocked: [UserID]
    var isQuiet: Bool

    package init(level: NotifyLevel, blocked: [UserID], isQuiet: Bool = false) {
        self.level = level
        self.blocked = blocked
        self.isQuiet = isQuiet
    }

    /// Returns the preferences with only those blocked people who are among `senders`.
    package func about(_ senders: [UserID]) -> Self {
        Self(level: level, blocked: blocked.filter(senders.contains), isQuiet: isQuiet)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.level, $0.blocked, $0.isQuiet) }, Self.init) }
}

/// Reads the notification preferences of some users of one partition. The results are in the order of `users`.
package struct NotifyPreferencesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var users: [UserID]
    var senders: [UserID]

    package init(of users: [UserID], about senders: [UserID]) {
        self.users = users
        self.senders = senders
    }

    static var tag: UInt8 { 63 }
    var needs: StateNeeds { .accounts(users) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.senders) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[NotifyPreferences]> {
        .answer(
            users.map { user in
                guard let account = replica.state.account(user) else { return .standard }
                let isQuiet = replica.isQuiet(account)
                return NotifyPreferences(level: account.quiet.level, blocked: account.blocked, isQuiet: isQuiet)
                    .about(senders)
            })
    }
}

/// The messages that one open session has received, and that may notify its user.
package struct NoticeRequest: Sendable, Equatable, WireRecord {
    /// The most messages of one conversation that wait for their notices in one session. Beyond that, the oldest gets
    /// no notice. Mentions and replies are dropped last.
    private static let maxCandidates: Int = 32

    package let user: UserID
    package var preferences: NotifyPreferences
    package private(set) var candidates: [NotificationCandidate]

    package init(of user: UserID, preferences: NotifyPreferences = .standard, candidates: [NotificationCandidate] = [])
    {
        self.user = user
        self.preferences = preferences
        self.candidates = candidates
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.preferences, $0.candidates) }, Self.init)
    }

    /// Adds a message. If the list is full, the oldest ordinary message is dropped, or else the oldest reply, or else
    /// the oldest mention.
    package mutating func add(_ candidate: NotificationCandidate) {
        if candidates.count >= Self.maxCandidates {
            let others = candidates.indices.filter { !candidates[$0].subject.mentionsMember }
            candidates.remove(at: others.first { candidates[$0].root == nil } ?? others.first ?? 0)
        }
        candidates.append(candidate)
    }
}

/// Decides which messages notify the users of open sessions. The result has the seqs of those messages for each
/// request. Only replies in threads need a lookup in the tables.
package struct NoticesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    private typealias Threads = [UInt64: [UserID: Attention.ThreadPart]]

    package static let maxRequests: Int = 256

    var conversation: ConversationID
    var requests: [NoticeRequest]

    package init(of conversation: ConversationID, _ requests: [NoticeRequest]) {
        self.conversation = conversation
        self.requests = requests
    }

    static var tag: UInt8 { 64 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.requests) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[[UInt64]]> {
        let rules = requests.map { rule(for: $0, in: replica) }
        let roots = Set(requests.lazy.flatMap(\.candidates).compactMap(\.root))
        guard !roots.isEmpty else { return .answer(decide(by: rules, [:])) }
        return .lookUp(for: nil, .messages(in: [conversation])) { [partition = replica.partition] store in
            var threads = Threads()
            for root in roots {
                threads[root] = try store.participants(in: root, of: conversation, partition: partition)
            }
            return decide(by: rules, threads)
        }
    }

    /// Returns the rule for the request's user, or nil if nothing in this conversation notifies them now.
    private func rule(for request: NoticeRequest, in replica: ReplicaView) -> NotificationRule? {
        let user = request.user
        let preferences = request.preferences
        return replica.state.viewing(conversation, as: nil) { state in
            guard state.members.isCurrent(user), !preferences.isQuiet else { return nil }
            return NotificationRule(
                member: .init(ConversationReader(of: state, for: user, in: replica), blocked: preferences.blocked),
                mutedUntil: state.members.settings(of: user).mutedUntil,
                level: state.notifyLevel(of: user, inAccount: preferences.level), now: replica.time)
        }
    }

    private func decide(by rules: [NotificationRule?], _ threads: Threads) -> [[UInt64]] {
        zip(requests, rules).map { request, rule in
            guard var rule else { return [] }
            return request.candidates.compactMap { candidate in
                rule.member.thread = candidate.root.flatMap { threads[$0]?[request.user] } ?? Attention.ThreadPart()
                return rule.notifies(of: candidate) ? candidate.subject.seq : nil
            }
        }
    }
}
