/// Orders clusters that have the same name. A restore or a recovery makes a new cluster that replaces another, and the
/// new cluster's id shows that: it is a UUID of version 7, whose time field is higher than that of the replaced
/// cluster. An id of any other version counts as having the time 0.
package enum ClusterLineage {
    /// Returns the id of the cluster that replaces `former`.
    /// - Parameters:
    ///   - unique: a UUID that supplies the bits outside the time field.
    ///   - milliseconds: the current time since 1970, which orders two restores of the same backup.
    package static func successor(of former: UUID128, unique: UUID128, milliseconds: UInt64 = 0) -> UUID128 {
        let time: UInt64 = min(max(rank(of: former) + 1, milliseconds), 1 << 48 - 1)
        return UUID128(high: time << 16 | 0x7000 | unique.high & 0x0fff, low: unique.low)
    }

    /// Whether the cluster `id` replaces the cluster `other`. This is false in both directions for two clusters that
    /// were founded separately.
    package static func replaces(_ id: UUID128, _ other: UUID128) -> Bool { rank(of: id) > rank(of: other) }

    /// Whether a restore made this cluster within a day of the given time, in milliseconds since 1970.
    package static func isNewlyRestored(_ id: UUID128, at milliseconds: Int64) -> Bool {
        rank(of: id) > 0 && abs(milliseconds - Int64(rank(of: id))) < 86_400_000
    }

    private static func rank(of id: UUID128) -> UInt64 { id.high & 0xf000 == 0x7000 ? id.high >> 16 : 0 }
}
