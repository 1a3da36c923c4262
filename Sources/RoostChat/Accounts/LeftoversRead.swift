internal import NIOCore
package import RoostCore
internal import RoostModel

/// What a deleted account has left in a partition, a small part at a time. The answer is nil at the end.
package struct LeftoversRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var cleanup: AccountCleanup
    /// Conversations are visited in the order of their ids; everything up to this place is done.
    package var after: SyncRequest.Place?
    package init(of user: UserID, _ cleanup: AccountCleanup, after: SyncRequest.Place?) {
        self.user = user
        self.cleanup = cleanup
        self.after = after
    }

    package typealias Answer = Leftovers?
    static var tag: UInt8 { 80 }
    var home: HomePartition { .given }
    package var request: ReadRequest { .leftovers(self) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.cleanup, $0.after) }, Self.init) }
}

package struct Leftovers: Sendable, Equatable, WireRecord {
    /// The conversation, and how far it was searched.
    package var place: SyncRequest.Place
    /// It is a group or channel that the user still belongs to, or a direct conversation that is still open.
    package var mustLeave: Bool
    /// Seqs of the user's messages.
    package var messages: [UInt64]
    package init(place: SyncRequest.Place, mustLeave: Bool, messages: [UInt64]) {
        self.place = place
        self.mustLeave = mustLeave
        self.messages = messages
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.place, $0.mustLeave, $0.messages) }, Self.init) }
}
