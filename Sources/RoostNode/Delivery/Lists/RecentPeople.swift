internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// The people whom leaders have just described to this node. In a cluster with more nodes than copies, they spare most
/// lists a second round. Times are nanoseconds of the node's clock.
struct RecentPeople {
    /// A copy of this age has every name that leaders no longer call new. Half of that time is left as a margin for
    /// their clocks.
    static let maxAge: UInt64 = UInt64(ListChanges.newNameMicroseconds) * 1_000 / 2
    static let capacity: Int = 4_096

    private var people: [UserID: (person: Person, askedAt: UInt64)] = [:]

    func person(_ user: UserID, now: UInt64) -> Person? {
        people[user].flatMap { now < $0.askedAt + Self.maxAge ? $0.person : nil }
    }

    /// Adds nothing if there is no room for all of them.
    mutating func add(_ found: [UserID: Person], askedAt: UInt64) {
        guard people.count + found.count <= Self.capacity else { return }
        for (user, person) in found { people[user] = (person, askedAt) }
    }

    mutating func removeOld(now: UInt64) { people = people.filter { now < $0.value.askedAt + Self.maxAge } }
}
