package import RoostChat
internal import RoostCore
internal import RoostModel

/// Finds the accounts that a snapshot lacks, with a fixed amount of memory however many accounts the snapshot has.
///
/// The census divides the user ids into ranges, and keeps the sum of the hashes of the snapshot's ids in each range. It
/// is then given a later list of all accounts. If that list has a different sum in a range, all accounts of the range
/// are reported.
package struct AccountCensus: Sendable {
    private static let rangeBits = 10

    private var sums = [UInt64](repeating: 0, count: 1 << rangeBits)
    /// The accounts from the later list that lie in the range which is being summed.
    private var pending: [AccountRecord] = []
    /// Whether all the snapshot's accounts have been counted, so that its remaining pieces are not needed.
    package private(set) var isComplete = false

    package init() {}

    /// Adds the accounts in a piece of the snapshot to the sums. The pieces must be passed in order.
    package mutating func count(_ piece: SnapshotPiece) {
        for item in piece.items where !isComplete {
            guard case .row(let table, let cells) = item, table.number <= CheckedTable.accounts.number else {
                return isComplete = true
            }
            guard table == .accounts, let id = cells.first?.asUUID else { continue }
            sums[Self.range(of: id)] &+= StableHash.of(id)
        }
    }

    /// Returns the accounts of each range whose sum differs: all accounts that the snapshot lacks, and some that it
    /// has. The accounts of the page's last range are held back until a later page completes that range.
    /// - Parameter page: the next accounts of the later list, sorted by id.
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
