package import RoostCore
package import RoostModel

/// The place of a group or channel in the operator's list, which is sorted by name.
package struct GroupPlace: Sendable, Equatable, Comparable, WireRecord, BinaryCodable {
    /// The beginning of the group's name, without case and accents.
    package var sortKey: String
    package var id: ConversationID

    package init(sortKey: String, id: ConversationID) {
        self.sortKey = sortKey
        self.id = id
    }

    package static func < (a: Self, b: Self) -> Bool { (a.sortKey, a.id) < (b.sortKey, b.id) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.sortKey, $0.id) }, Self.init) }
}

package protocol GroupStore {
    /// Returns the positions of matching groups and channels, in ascending order. Every word of `text` must begin a
    /// word of the name.
    func groups(partition: PartitionID, named text: String, after: GroupPlace?, limit: Int) throws(StoreError)
        -> [GroupPlace]
}

/// Returns to an operator a page of the partition's groups and channels, private ones included.
package struct GroupsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most places on a page. Each page reads the names of all groups, so a whole list is read in large pages. A
    /// node before version 7 of the protocol returns at most `ReadLimits.conversations`.
    package static let maxPage: UInt32 = 10_000

    package var text: String
    package var after: GroupPlace?
    package var limit: UInt32

    package init(named text: String, after: GroupPlace?, limit: UInt32) {
        self.text = text
        self.after = after
        self.limit = limit
    }

    static var tag: UInt8 { 216 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.text, $0.after, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[GroupPlace]> {
        let partition = replica.partition
        let limit = Int(min(limit, Self.maxPage))
        return .lookUp(for: nil, .everything) {
            try $0.groups(partition: partition, named: text, after: after, limit: limit)
        }
    }
}
