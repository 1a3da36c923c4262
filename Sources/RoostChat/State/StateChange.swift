package import RoostCore
package import RoostModel
package import RoostProtocol

/// A row of the state tables that applying an entry changed. Written by every replica in its next storage batch,
/// together with the index it is as of.
package enum StateChange: Sendable, Equatable {
    indirect case account(AccountRecord)
    indirect case device(DeviceRecord)
    case deviceForgotten(user: UserID, device: DeviceID)
    case conversation(ConversationRow)
    indirect case member(conversation: ConversationID, MemberRow)
    /// Points to the event, which is stored in the log at `index`.
    case message(MessageRow)
    /// A change to a message. Text that it replaces is stripped from the log.
    indirect case changed(ChangeRow)
    case cursor(CursorAdvance)
    /// Deletes these devices' cursors and push marks in all conversations.
    case cursorsDropped([UserID: [DeviceID]])
    case quota(UserID, Quota)
    case feed(FeedCursor)
    indirect case pushSetup(PushSetup)
    case pushMark(PushMark)
    /// Strips type and content of these messages from the log.
    case stripped(conversation: ConversationID, SeqRange)
    /// Replaces type and content of a send that never became a message with `hash`. Retention would never reach it.
    case sendStripped(index: UInt64, hash: UInt64)
    /// Deletes these messages' rows. Their log entries stay.
    case idsForgotten(conversation: ConversationID, SeqRange)
    case sendOrder(SendOrderRow)
    case sendOrderExpired(session: SessionID, conversation: ConversationID)
    indirect case signingKey(SigningKey)
    case signingKeyRemoved(id: String)
    /// All of them: they are few, and change rarely.
    case apiKeys([APIKey])
    indirect case call(CallRow)
    case callForgotten(RaftPeer, id: UInt64)
    indirect case ring(Ring)
    indirect case file(FileRecord)
    case fileForgotten(FileID)
    /// The name and preview of a file go from the log entry that announced it.
    case announcementStripped(index: UInt64)
    indirect case report(MessageReport)
    indirect case reportClosed(MessageReport)
    case receiptsHidden(UserID, Bool)
}

package struct ConversationRow: Sendable, Equatable {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    /// The default lifetime of messages, in seconds. 0 keeps them.
    package var ttl: UInt32
    /// Microseconds since 1970.
    package var createdAt: Int64
    /// The user whose quota it counts against, even after the owner changes.
    package var creator: UserID
    /// Stable hash of the parameters it was made with: a retry with others is a conflict.
    package var parametersHash: UInt64
    package var lastSeq: UInt64
    package var lastSentAt: Int64
    /// The number of the newest message. Changes do not count.
    package var lastNumber: UInt64
    package var lastMessageAt: Int64
    package var retention: ConversationRetention
    package init(
        id: ConversationID, type: ConversationType, name: String?, avatar: String? = nil, ttl: UInt32 = 0,
        createdAt: Int64, creator: UserID, parametersHash: UInt64, lastSeq: UInt64, lastSentAt: Int64,
        lastNumber: UInt64 = 0,
        lastMessageAt: Int64 = 0,
        retention: ConversationRetention = .init()
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.avatar = avatar
        self.ttl = ttl
        self.createdAt = createdAt
        self.creator = creator
        self.parametersHash = parametersHash
        self.lastSeq = lastSeq
        self.lastSentAt = lastSentAt
        self.lastNumber = lastNumber
        self.lastMessageAt = lastMessageAt
        self.retention = retention
    }
}

/// How much of a conversation retention has removed.
package struct ConversationRetention: Sendable, Equatable {
    /// The content of messages up to this seq is removed.
    package var floor: UInt64 = 0
    /// The ids of messages up to this seq are forgotten; at most `floor`.
    package var idFloor: UInt64 = 0
    /// An earlier floor and when it was reached. Its ids are the next to be forgotten. 0 if there is none.
    package var markSeq: UInt64 = 0
    package var markAt: Int64 = 0
    package init(floor: UInt64 = 0, idFloor: UInt64 = 0, markSeq: UInt64 = 0, markAt: Int64 = 0) {
        self.floor = floor
        self.idFloor = idFloor
        self.markSeq = markSeq
        self.markAt = markAt
    }
}

/// A current or former member, who may read what was sent during their memberships.
package struct MemberRow: Sendable, Equatable {
    package var user: UserID
    package var role: MemberRole
    /// The seq ranges of their memberships, in order. The last is open for a current member.
    package var ranges: [SeqRange]
    /// They have sent a message since they joined; false for a former member.
    package var hasWritten: Bool
    package var settings: MemberSettings
    package var isCurrent: Bool { ranges.last?.through == nil && !ranges.isEmpty }
    package init(
        user: UserID, role: MemberRole, ranges: [SeqRange], hasWritten: Bool = false, settings: MemberSettings = .init()
    ) {
        self.user = user
        self.role = role
        self.ranges = ranges
        self.hasWritten = hasWritten
        self.settings = settings
    }
}

/// `after` < seq <= `through`; open-ended where `through` is nil.
package struct SeqRange: Sendable, Equatable {
    package var after: UInt64
    package var through: UInt64?
    package init(after: UInt64, through: UInt64?) {
        self.after = after
        self.through = through
    }
    package func contains(_ seq: UInt64) -> Bool { seq > after && seq <= (through ?? .max) }
}

package struct MessageRow: Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64
    package var index: UInt64
    package var sentAt: Int64
    package var id: MessageID
    package var sender: UserID
    /// Stable hash of what the sender wrote.
    package var contentHash: UInt64
    /// The message's number. A change has the number of the last message before it.
    package var number: UInt64
    /// Of a change: the seq of its message, and when the last message before it was sent. 0 for a message.
    package var target: UInt64
    package var lastMessageAt: Int64
    /// Who is mentioned. Not a column: each is a row of its own.
    package var mentions: [UserID]
    /// In microseconds since 1970, or 0 for never. Stored in a separate table.
    package var expiresAt: Int64
    package init(
        conversation: ConversationID, seq: UInt64, index: UInt64, sentAt: Int64, id: MessageID, sender: UserID,
        contentHash: UInt64, number: UInt64 = 0, target: UInt64 = 0, lastMessageAt: Int64 = 0, mentions: [UserID] = [],
        expiresAt: Int64 = 0
    ) {
        self.conversation = conversation
        self.seq = seq
        self.index = index
        self.sentAt = sentAt
        self.id = id
        self.sender = sender
        self.contentHash = contentHash
        self.number = number
        self.target = target
        self.lastMessageAt = lastMessageAt
        self.mentions = mentions
        self.expiresAt = expiresAt
    }
}

/// A message's latest change of one kind.
package struct ChangeRow: Sendable, Equatable {
    package var conversation: ConversationID
    /// The change's own seq.
    package var seq: UInt64
    package var change: MessageChange
    /// Of an edit: whom the message mentions from now on.
    package var mentions: [UserID] = []
}

/// The last send of a session to a conversation; expires by index, never by clock.
package struct SendOrderRow: Sendable, Equatable {
    package var session: SessionID
    package var conversation: ConversationID
    package var run: UInt32
    package var counter: UInt64
    package var index: UInt64
    package init(session: SessionID, conversation: ConversationID, run: UInt32, counter: UInt64, index: UInt64) {
        self.session = session
        self.conversation = conversation
        self.run = run
        self.counter = counter
        self.index = index
    }
}

/// Everything a partition's state machine needs to continue from `appliedIndex`.
package struct StateSnapshot: Sendable {
    package var appliedIndex: UInt64
    package var accounts: [AccountRecord]
    package var devices: [DeviceRecord]
    package var files: [FileRecord]
    package var conversations: [ConversationRow]
    package var members: [(conversation: ConversationID, member: MemberRow)]
    package var cursors: [CursorAdvance]
    package var feeds: [FeedCursor]
    package var pushSetup: PushSetup?
    package var pushMarks: [PushMark]
    package var sendOrders: [SendOrderRow]
    package var calls: [CallRow]
    package var signingKeys: [SigningKey]
    package var apiKeys: [APIKey]
    package var ring: Ring?
    package var reports: [MessageReport]
    package var hidingReceipts: [UserID]
    /// The newest HLC stamp in the log up to `appliedIndex`.
    package var lastStamp: Int64
    /// These two stand in for accounts and conversations that are left in the tables.
    package var totals = StateTotals()
    package var cleanups: [UserID: AccountCleanup] = [:]
    package init(
        appliedIndex: UInt64 = 0, accounts: [AccountRecord] = [], devices: [DeviceRecord] = [],
        files: [FileRecord] = [],
        pushSetup: PushSetup? = nil, pushMarks: [PushMark] = [],
        conversations: [ConversationRow] = [], members: [(conversation: ConversationID, member: MemberRow)] = [],
        cursors: [CursorAdvance] = [], feeds: [FeedCursor] = [], sendOrders: [SendOrderRow] = [], calls: [CallRow] = [],
        apiKeys: [APIKey] = [],
        signingKeys: [SigningKey] = [], ring: Ring? = nil, reports: [MessageReport] = [],
        hidingReceipts: [UserID] = [], lastStamp: Int64 = 0
    ) {
        self.appliedIndex = appliedIndex
        self.accounts = accounts
        self.devices = devices
        self.files = files
        self.conversations = conversations
        self.members = members
        self.cursors = cursors
        self.feeds = feeds
        self.pushSetup = pushSetup
        self.pushMarks = pushMarks
        self.sendOrders = sendOrders
        self.calls = calls
        self.signingKeys = signingKeys
        self.apiKeys = apiKeys
        self.ring = ring
        self.reports = reports
        self.hidingReceipts = hidingReceipts
        self.lastStamp = lastStamp
    }
}

/// Answers whether a message id is known, from the state tables. Synchronous: a lookup by key.
package protocol KnownMessages {
    /// The message of this identity whose rows are in the state tables, whatever its index.
    func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow?
}
