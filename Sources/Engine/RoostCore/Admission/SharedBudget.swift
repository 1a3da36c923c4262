/// An amount that many draw on at once. Nobody may hold more than is left for others: one who takes all they can get has half
/// of it, two of them a third each, and there is always something for who comes next. (Choudhury and Hahne, "Dynamic Queue
/// Length Thresholds for Shared-Memory Packet Switches", 1998.)
package struct SharedBudget<Holder: Hashable & Sendable>: Sendable {
    private let total: Int
    private let maxShare: Int
    private var held: [Holder: Int] = [:]
    package private(set) var used = 0

    package init(_ total: Int, maxShare: Int = .max) { (self.total, self.maxShare) = (total, maxShare) }

    /// False if it would be more than the holder's share; nothing is taken then.
    package mutating func take(_ amount: Int, for holder: Holder) -> Bool {
        let own = held[holder, default: 0] + amount
        guard own <= min(maxShare, total - used - amount) else { return false }
        held[holder] = own
        used += amount
        return true
    }

    package mutating func giveBack(_ amount: Int, of holder: Holder) {
        let rest = held[holder, default: 0] - amount
        held[holder] = rest > 0 ? rest : nil
        used -= amount
    }
}
