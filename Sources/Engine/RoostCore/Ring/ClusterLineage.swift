/// Orders clusters that have the same name. A restore or a recovery makes a new cluster that replaces another, and the
/// new cluster's id shows that: it is a UUID of version 7 or 8, whose time field is higher than that of the replaced
/// cluster. An id of any other version counts as having the time 0.
///
/// Version 8 marks a restored cluster, which begins as a *rehearsal*: it may be a trial beside the cluster that it was
/// copied from. Version 7 marks a recovered cluster, or one that was restored before Roost 2.0.
///
/// A successor keeps the last 32 bits of its predecessor's id, by which a backup's `--keep` tells the cluster's own
/// past from a stranger's backups.
package enum ClusterLineage {
    /// A successor keeps these bits of its predecessor's id, unless it was made before Roost 2.0.
    private static let inheritedBits: UInt64 = 0xffff_ffff

    /// Returns the id of the cluster that a recovery makes of `former`.
    /// - Parameter unique: a UUID that supplies the bits that are neither the time nor inherited.
    package static func recovering(_ former: UUID128, unique: UUID128) -> UUID128 {
        successor(of: former, version: 7, unique: unique, milliseconds: 0)
    }

    /// Returns the id of the cluster that is restored from a backup of `former`.
    /// - Parameter milliseconds: the current time since 1970, which orders two restores of the same backup.
    package static func restoring(_ former: UUID128, unique: UUID128, milliseconds: UInt64) -> UUID128 {
        successor(of: former, version: 8, unique: unique, milliseconds: milliseconds)
    }

    /// Whether the cluster `id` replaces the cluster `other`. This is false in both directions for two clusters that
    /// were founded separately.
    package static func replaces(_ id: UUID128, _ other: UUID128) -> Bool { rank(of: id) > rank(of: other) }

    /// Whether the cluster `id` replaces `other`, and is not known to stem from a different founding.
    package static func continues(_ id: UUID128, _ other: UUID128) -> Bool {
        replaces(id, other) && (version(of: id) != 8 || (id.low ^ other.low) & inheritedBits == 0)
    }

    /// Whether the cluster is a rehearsal until it takes over.
    package static func beginsAsRehearsal(_ id: UUID128) -> Bool { version(of: id) == 8 }

    /// Whether a restore made this cluster within a day of the given time, in milliseconds since 1970.
    package static func isNewlyRestored(_ id: UUID128, at milliseconds: Int64) -> Bool {
        rank(of: id) > 0 && abs(milliseconds - Int64(rank(of: id))) < 86_400_000
    }

    private static func successor(of former: UUID128, version: UInt64, unique: UUID128, milliseconds: UInt64) -> UUID128
    {
        let time: UInt64 = min(max(rank(of: former) + 1, milliseconds), 1 << 48 - 1)
        let high: UInt64 = time << 16 | version << 12 | unique.high & 0x0fff
        return UUID128(high: high, low: unique.low & ~inheritedBits | former.low & inheritedBits)
    }

    private static func version(of id: UUID128) -> UInt64 { id.high >> 12 & 0xf }

    private static func rank(of id: UUID128) -> UInt64 { (7...8).contains(version(of: id)) ? id.high >> 16 : 0 }
}
