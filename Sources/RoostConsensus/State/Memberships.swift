/// The conversations of one user, by their positions in the partition's state, ascending.
struct Memberships: Sendable {
    private(set) var current: [UInt32] = []
    /// Conversations that the user has left.
    private(set) var former: [UInt32] = []

    var count: Int { current.count + former.count }
    var all: [UInt32] { former.isEmpty ? current : (current + former).sorted() }

    mutating func join(_ position: Int) {
        Self.remove(position, from: &former)
        Self.insert(position, into: &current)
    }

    mutating func leave(_ position: Int) {
        Self.remove(position, from: &current)
        Self.insert(position, into: &former)
    }

    /// Whether both users are in a conversation that satisfies `isWanted`. Walks the shorter list, because other people
    /// can make a user's list long.
    func shares(with other: Memberships, where isWanted: (Int) -> Bool) -> Bool {
        let (few, many) = current.count < other.current.count ? (current, other.current) : (other.current, current)
        return few.contains { position in
            let place = many.lowerBound { $0 < position }
            return place < many.count && many[place] == position && isWanted(Int(position))
        }
    }

    private static func insert(_ position: Int, into list: inout [UInt32]) {
        let position = UInt32(position)
        let place = list.last.map { $0 < position } ?? true ? list.count : list.lowerBound { $0 < position }
        if place == list.count || list[place] != position { list.insert(position, at: place) }
    }

    private static func remove(_ position: Int, from list: inout [UInt32]) {
        let place = list.lowerBound { $0 < UInt32(position) }
        if place < list.count, list[place] == position { list.remove(at: place) }
    }
}
