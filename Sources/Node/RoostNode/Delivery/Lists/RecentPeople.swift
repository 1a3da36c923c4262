internal import RoostChat
internal import RoostModel
internal import RoostProtocol

/// A cache of the profiles that this node has recently read from leaders. In a cluster with more nodes than replicas
/// per partition, it spares most lists of conversations a second round of reads. Times are nanoseconds on the node's
/// clock.
struct RecentPeople {
    /// The age up to which a cached profile is used. For `newNameMicroseconds` after a name has changed, leaders report
    /// it as new, and lists bypass the cache. So a copy that is younger than that period has all other changes. Half of
    /// the period is left as a margin for differences between the clocks.
    static let maxAge: UInt64 = UInt64(ListChanges.newNameMicroseconds) * 1_000 / 2
    /// The most profiles that are cached. Further people are read from their leaders each time.
    static let capacity: Int = 4_096

    private var people: [UserID: (person: Person, askedAt: UInt64)] = [:]

    func person(_ user: UserID, now: UInt64) -> Person? {
        people[user].flatMap { now < $0.askedAt + Self.maxAge ? $0.person : nil }
    }

    /// Caches the profiles, which were requested at `askedAt`. Adds none of them if there is no room for all.
    mutating func add(_ found: [UserID: Person], askedAt: UInt64) {
        guard people.count + found.count <= Self.capacity else { return }
        for (user, person) in found { people[user] = (person, askedAt) }
    }

    mutating func removeOld(now: UInt64) { people = people.filter { now < $0.value.askedAt + Self.maxAge } }
}
