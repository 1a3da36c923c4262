/// Orders clusters of one name. A restore and a recovery make a cluster that replaces another, and its id says so: it is
/// a UUID of version 7, whose time field is higher than that of the cluster it replaces. Any other id counts as 0.
package enum ClusterLineage {
    /// The id of the cluster that replaces `former`.
    /// - Parameters:
    ///   - unique: a UUID that supplies the other bits.
    ///   - milliseconds: since 1970. It orders two restores of one backup.
    package static func successor(of former: UUID128, unique: UUID128, milliseconds: UInt64 = 0) -> UUID128 {
        let time: UInt64 = min(max(rank(of: former) + 1, milliseconds), 1 << 48 - 1)
        return UUID128(high: time << 16 | 0x7000 | unique.high & 0x0fff, low: unique.low)
    }

    /// False in both directions for two clusters that were founded separately.
    package static func replaces(_ id: UUID128, _ other: UUID128) -> Bool { rank(of: id) > rank(of: other) }

    /// Whether a restore made this cluster within a day of the given time, in milliseconds since 1970.
    package static func isNewlyRestored(_ id: UUID128, at milliseconds: Int64) -> Bool {
        rank(of: id) > 0 && abs(milliseconds - Int64(rank(of: id))) < 86_400_000
    }

    private static func rank(of id: UUID128) -> UInt64 { id.high & 0xf000 == 0x7000 ? id.high >> 16 : 0 }
}
