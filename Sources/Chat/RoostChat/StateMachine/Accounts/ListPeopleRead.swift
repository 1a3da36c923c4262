package import RoostCore
internal import RoostModel
package import RoostProtocol

/// A person's position in the list of people, which is sorted by name.
package struct PeoplePlace: Sendable, Equatable, Comparable, WireRecord, BinaryCodable {
    /// The beginning of the person's display name, without case and accents.
    package var key: String
    package var user: UserID

    package init(key: String, user: UserID) {
        self.key = key
        self.user = user
    }

    /// Keys are compared by their bytes, as the database does. `String` would normalise them first.
    package static func < (a: Self, b: Self) -> Bool {
        a.key.utf8.elementsEqual(b.key.utf8) ? a.user < b.user : a.key.utf8.lexicographicallyPrecedes(b.key.utf8)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.user) }, Self.init) }
}

package struct ListedPerson: Sendable, Equatable, WireRecord {
    /// The text by which the person is sorted into the list.
    package var key: String
    package var person: Person

    package init(key: String, person: Person) {
        self.key = key
        self.person = person
    }

    package var place: PeoplePlace { PeoplePlace(key: key, user: person.user) }

    package static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.person) }, Self.init) }
}

package protocol PeopleStore {
    /// Returns the people whom `viewer` can find, sorted by key and then by id.
    func people(partition: PartitionID, for viewer: UserID, after: PeoplePlace?, limit: Int) throws(StoreError)
        -> [ListedPerson]
}

/// Returns one partition's share of a page of the list of people.
///
/// A central list would have to agree with every account's partition, also after a restore. Instead, each replica's
/// index of names has a key for every account that strangers can find: the shown name without case and accents. A node
/// asks all partitions for each page, and merges the results. The order suits no language in particular, and somebody
/// who changes their name while a reader pages can appear twice or not at all.
package struct ListPeopleRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var viewer: UserID
    package var after: PeoplePlace?
    package var limit: UInt32

    package init(for viewer: UserID, after: PeoplePlace?, limit: UInt32) {
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    static var tag: UInt8 { 212 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.viewer, $0.after, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ListedPerson]> {
        let partition = replica.partition
        let limit = min(Int(limit), ReadLimits.accounts)
        return .lookUp(for: viewer, .messages(in: [])) {
            try $0.people(partition: partition, for: viewer, after: after, limit: limit)
        }
    }
}
