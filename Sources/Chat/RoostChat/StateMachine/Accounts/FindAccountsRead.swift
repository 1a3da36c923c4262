package import RoostCore
internal import RoostModel

/// Finds the partition's accounts by the beginning of a name, for an operator. Unlike a user's search, it also finds
/// accounts that are disabled or hidden from searches.
package struct FindAccountsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most accounts that one search returns.
    package static let maxFound: UInt32 = 100

    package var beginning: String
    package var limit: UInt32
    package init(named beginning: String, limit: UInt32) {
        self.beginning = beginning
        self.limit = limit
    }

    static var tag: UInt8 { 150 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.beginning, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[AccountRecord]> {
        let partition = replica.partition
        let limit = Int(min(limit, Self.maxFound))
        return .lookUp(for: nil, .messages(in: [])) { store in
            let enabled = try store.users(partition: partition, named: beginning, disabled: false, limit: limit)
            return try enabled
                + store.users(partition: partition, named: beginning, disabled: true, limit: limit - enabled.count)
        } then: { users, _ in
            .load(.accounts(users)) { replica in
                var accounts = users.compactMap(replica.state.account)
                // The revocations are left out, to keep the result small.
                for place in accounts.indices { accounts[place].revocations = TokenRevocations() }
                return .answer(accounts)
            }
        }
    }
}
