internal import NIOCore
public import RoostModel

/// What a deleted account has left in a partition, a small part at a time. The answer is nil at the end.
public struct LeftoversRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var user: UserID
    public var cleanup: AccountCleanup
    /// Conversations are visited in the order of their ids; everything up to this place is done.
    public var after: SyncRequest.Place?
    public init(of user: UserID, _ cleanup: AccountCleanup, after: SyncRequest.Place?) {
        self.user = user
        self.cleanup = cleanup
        self.after = after
    }

    public typealias Answer = Leftovers?
    static var tag: UInt8 { 80 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .leftovers(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.cleanup, $0.after) }, Self.init) }
}

public struct Leftovers: Sendable, Equatable, WireRecord {
    /// The conversation, and how far it was searched.
    public var place: SyncRequest.Place
    /// It is a group or channel that the user still belongs to, or a direct conversation that is still open.
    public var mustLeave: Bool
    /// Seqs of the user's messages.
    public var messages: [UInt64]
    public init(place: SyncRequest.Place, mustLeave: Bool, messages: [UInt64]) {
        self.place = place
        self.mustLeave = mustLeave
        self.messages = messages
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.place, $0.mustLeave, $0.messages) }, Self.init) }
}
