package import NIOCore
package import RoostCore
import RoostModel

/// A change in a partition's accounts or team. Every node hears of it, and finds the sessions that it concerns.
package enum AccountNews: Sendable, Hashable {
    /// The account looks different to its own user.
    case account(UserID)
    /// The user's quiet hours or the visibility of their last-seen time have changed, which those who watch their
    /// presence see.
    case presence(UserID)
    /// One user has blocked or unblocked another.
    case block(by: UserID, of: UserID)
    case team
    /// The leader no longer knows which of the above has happened.
    case unknown
}

/// A change of one member that the other members of their conversations see.
struct MemberChange: Sendable, Hashable {
    enum Part: Sendable {
        case profile
        /// The member has stopped hiding their receipts, or was disabled or enabled.
        case receipts
    }

    var user: UserID
    var part: Part
}

/// Remembers which log entries have recently changed accounts and members' profiles. Every replica keeps such a journal
/// in memory, so that a new leader can send sessions the news that the former leader may not have sent. Applying an
/// entry never depends on the journal.
struct NewsJournal: Sendable {
    /// The journal holds at least this many changes, however little memory the caches get.
    private static let minCapacity: Int = 256

    private(set) var accounts: RecentChanges<AccountNews, Void>
    /// The changes of members, each with the sorted ids of this partition's conversations in which it shows.
    private(set) var members: RecentChanges<MemberChange, [ConversationID]>

    init(after index: UInt64, capacity: Int) {
        accounts = RecentChanges(after: index, capacity: max(Self.minCapacity, capacity / 8))
        members = RecentChanges(after: index, capacity: max(Self.minCapacity, capacity))
    }

    mutating func note(_ news: AccountNews, at index: UInt64) { accounts.note(news, (), at: index) }

    mutating func note(_ change: MemberChange, in conversations: [ConversationID], at index: UInt64) {
        guard !conversations.isEmpty else { return }
        let all = Set(conversations).union(members[change] ?? []).sorted()
        // A change takes as much memory as eight ids of conversations.
        members.note(change, all, weight: 8 + all.count, at: index)
    }
}

extension PartitionState {
    /// Returns what the entries above the index have changed in accounts and in the team.
    package func accountNews(after index: UInt64) -> [AccountNews] {
        guard news.accounts.latest > index else { return [] }
        return index < news.accounts.floor ? [.unknown] : news.accounts.after(index).map(\.key)
    }

    /// Stores an account, and records the news of its change. Every change of an account goes through this method, so
    /// that no session misses it.
    mutating func write(_ account: AccountRecord, into output: inout ApplyOutput) {
        for change in self[user: account.user].record?.news(becoming: account) ?? [] {
            news.note(change, at: appliedIndex)
        }
        self[user: account.user].record = account
        output.changes.append(.account(account))
    }
}

extension AccountRecord {
    /// The account without the fields that its user's devices do not show. A field that is added to `AccountRecord`
    /// counts as shown unless it is cleared here.
    private var shownToOwner: AccountRecord {
        var shown = self
        shown.passwordHash = passwordHash.isEmpty ? "" : "set"
        shown.revocations = TokenRevocations()
        shown.cleanup = nil
        shown.signOn = SignOn()
        shown.agentTokens = []
        shown.security.pendingSecret = nil
        shown.security.triesWithoutPassword = WrongTries()
        shown.security.factor = security.factor.map {
            SecondFactor(secret: $0.secret, recoveryCodes: $0.recoveryCodes, lastStep: 0)
        }
        return shown
    }

    fileprivate func news(becoming next: AccountRecord) -> [AccountNews] {
        guard shownToOwner != next.shownToOwner else { return [] }
        var news: [AccountNews] = [.account(user)]
        if quiet != next.quiet || hidesLastSeen != next.hidesLastSeen { news.append(.presence(user)) }
        guard blocked != next.blocked else { return news }
        return news + Set(blocked).symmetricDifference(next.blocked).sorted().map { .block(by: user, of: $0) }
    }
}

extension AccountNews: WireValue {
    private enum Tag: UInt8, WireTag {
        case account = 1
        case presence = 2
        case block = 3
        case team = 4
        case unknown = 5
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .account(let user): buffer.write(Tag.account, user)
        case .presence(let user): buffer.write(Tag.presence, user)
        case .block(let user, let other): buffer.write(Tag.block, user, other)
        case .team: buffer.write(Tag.team)
        case .unknown: buffer.write(Tag.unknown)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("account news", as: Tag.self) {
        case .account: self = .account(try buffer.read())
        case .presence: self = .presence(try buffer.read())
        case .block: self = try .block(by: buffer.read(), of: buffer.read())
        case .team: self = .team
        case .unknown: self = .unknown
        }
    }
}
