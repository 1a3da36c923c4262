package import RoostModel

/// A partition's state tables, as its state machine reads them when something is not in memory.
package protocol StateSource: AnyObject {
    /// Synchronous. Nil if the tables cannot be read; whatever the state says from then on is void.
    func rows(for request: StateRequest) -> StateRows?
    /// The sum of their `cost` so far.
    var rowsRead: Int { get }
    /// A request for all accounts and conversations. For tests and simulations.
    func everything() -> StateRequest
}

package struct StateRequest: Sendable {
    package var accounts: [UserID]
    package var conversations: [ConversationID]
    package var quotas: [UserID]
    package var memberships: [UserID]
    /// Users with more conversations than this are left out of the answer's `memberships`.
    package var membershipLimit: Int
    /// Conversations with more rows than this are left out of the answer's `conversations`.
    package var rowLimit: Int

    package init(
        accounts: [UserID] = [], conversations: [ConversationID] = [], quotas: [UserID] = [],
        memberships: [UserID] = [], membershipLimit: Int = .max, rowLimit: Int = .max
    ) {
        self.accounts = accounts
        self.conversations = conversations
        self.quotas = quotas
        self.memberships = memberships
        self.membershipLimit = membershipLimit
        self.rowLimit = rowLimit
    }

    package var count: Int { accounts.count + conversations.count + quotas.count + memberships.count }
}

/// The answer to a `StateRequest`.
package struct StateRows: Sendable {
    package var accounts: [(user: UserID, account: AccountState)] = []
    package var conversations: [(id: ConversationID, conversation: ConversationState?)] = []
    package var quotas: [(user: UserID, quota: Quota)] = []
    package var memberships: [(user: UserID, memberships: Memberships)] = []
    /// Rows read. Finding the first row of a key counts as several.
    package var cost = 0
    package init() {}
}

package struct AccountState: Sendable, Cacheable {
    /// Nil if there is no such account.
    var record: AccountRecord?
    /// Sorted by device.
    var devices: [DeviceRecord]
    /// As stored: ask `PartitionState.footprint(of:)`.
    var footprint: PartitionSet

    package init(_ record: AccountRecord? = nil, devices: [DeviceRecord] = [], footprint: PartitionSet = .init()) {
        (self.record, self.devices, self.footprint) = (record, devices, footprint)
    }

    var heapBytes: Int {
        guard let record else { return 0 }
        let texts = [
            record.username, record.passwordHash, record.profile.name, record.profile.avatar, record.profile.meta,
            record.profile.about,
        ]
        let revocations = record.revocations.tokens.count + record.revocations.devices.count
        let own = texts.reduce(0) { $0 + ($1?.heapBytes ?? 0) } + record.blocked.count * 16 + revocations * 96
        return devices.reduce(own) { $0 + $1.heapBytes }
    }
}

/// What a user has created in a partition: conversations, and their current and former members.
package struct Quota: Sendable, Equatable, Cacheable {
    package var conversations: Int
    package var members: Int

    package init(conversations: Int = 0, members: Int = 0) {
        (self.conversations, self.members) = (conversations, members)
    }

    var heapBytes: Int { 0 }
}

/// The conversations that a user is or was in, as *views*: each has no members or cursors but the user's. Listing a
/// user's conversations therefore costs the same however large they are.
package struct Memberships: Sendable, Cacheable {
    /// Sorted by id. A view may be out of date while its conversation is cached, and is renewed when that is evicted.
    var views: [ConversationState]

    package init(_ views: [ConversationState]) { self.views = views }

    func place(of id: ConversationID) -> Int? {
        let place = views.lowerBound { $0.id < id }
        return place < views.count && views[place].id == id ? place : nil
    }

    mutating func set(_ view: ConversationState) {
        if let place = place(of: view.id) {
            views[place] = view
        } else {
            views.insert(view, at: views.lowerBound { $0.id < view.id })
        }
    }

    var heapBytes: Int { views.reduce(views.capacity * MemoryLayout<ConversationState>.stride) { $0 + $1.heapBytes } }
}

/// What could otherwise be known only by reading all accounts and conversations.
package struct StateTotals: Sendable, Equatable {
    package var accounts: Int
    package var conversations: Int
    /// When the newest message was sent.
    package var lastSentAt: Int64

    package init(accounts: Int = 0, conversations: Int = 0, lastSentAt: Int64 = 0) {
        (self.accounts, self.conversations, self.lastSentAt) = (accounts, conversations, lastSentAt)
    }
}

extension String {
    /// Short strings are stored inline.
    var heapBytes: Int { utf8.count > 15 ? 48 + utf8.count : 0 }
}
