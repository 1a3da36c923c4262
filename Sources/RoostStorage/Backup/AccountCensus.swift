package import RoostChat
internal import RoostCore
internal import RoostModel

/// Finds the accounts that a snapshot lacks, in the same memory however many it has. It keeps a sum of hashes for each
/// range of ids. Where a later list of all accounts gives another sum, it takes the whole range.
package struct AccountCensus: Sendable {
    private static let rangeBits = 10

    private var sums = [UInt64](repeating: 0, count: 1 << rangeBits)
    /// The listed accounts of one range.
    private var pending: [AccountRecord] = []
    /// No later piece of the snapshot has accounts.
    package private(set) var isComplete = false

    package init() {}

    /// Call it with the snapshot's pieces in order.
    package mutating func count(_ piece: SnapshotPiece) {
        for item in piece.items where !isComplete {
            guard case .row(let table, let cells) = item, table.number <= CheckedTable.accounts.number else {
                return isComplete = true
            }
            guard table == .accounts, let id = cells.first?.asUUID else { continue }
            sums[Self.range(of: id)] &+= StableHash.of(id)
        }
    }

    /// Returns all new accounts, and some others. A few may come with a later page.
    /// - Parameter page: the next accounts of the list, by id.
    package mutating func newcomers(in page: [AccountRecord], isLast: Bool) -> [AccountRecord] {
        var found: [AccountRecord] = []
        for account in page {
            if pending.first.map({ Self.range(of: $0.user.uuid) }) != Self.range(of: account.user.uuid) {
                found += endRange()
            }
            pending.append(account)
        }
        return isLast ? found + endRange() : found
    }

    private mutating func endRange() -> [AccountRecord] {
        defer { pending = [] }
        guard let first = pending.first else { return [] }
        let sum = pending.reduce(0) { $0 &+ StableHash.of($1.user.uuid) }
        return sum == sums[Self.range(of: first.user.uuid)] ? [] : pending
    }

    private static func range(of id: UUID128) -> Int { Int(id.high >> (64 - rangeBits)) }
}

extension Cell {
    fileprivate var asUUID: UUID128? {
        switch self {
        case .uuid(let id): id
        case .blob(var bytes?): try? bytes.readUUID()
        default: nil
        }
    }
}
