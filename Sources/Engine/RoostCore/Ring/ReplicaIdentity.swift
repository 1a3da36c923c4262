/// A removed replica never returns as the same Raft peer, because its id is a tombstone. So that a node can get the
/// partition again, its replicas have numbered identities: 0 is the store id, and later ones are derived from it.
/// Anybody who knows the store id can recognise them.
extension StoreID {
    /// Odd, and so a permutation of all 64-bit numbers; with its inverse.
    private static let step: UInt64 = 0x9e37_79b9_7f4a_7c15
    private static let inverse: UInt64 = 0xf1de_83e1_9937_733d
    /// How many times a node can be given the same partition.
    package static let replicaNumbers: UInt64 = 256

    package func replica(_ number: UInt64) -> StoreID { StoreID(value &+ number &* Self.step) }

    /// The number of an identity of this store's; nil if it is another store's.
    package func replicaNumber(of identity: StoreID) -> UInt64? {
        let number = (identity.value &- value) &* Self.inverse
        return number < Self.replicaNumbers ? number : nil
    }
}
