internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostSystem

/// Describes one backup, and lists the *objects* (immutable files, named by their hash) that it consists of.
package struct BackupManifest: Codable, Sendable {
    /// The objects of one partition.
    struct Part: Codable {
        /// The log index of the last entry in the snapshot. `term` and `lastStamp` describe the same point of the log.
        var index: UInt64 = 0
        var term: UInt64 = 0
        var lastStamp: Int64 = 0
        /// The objects of the partition's snapshot. Each holds one `SnapshotPiece`.
        var snapshot: [ObjectName] = []
        /// Objects that each hold a list of `AccountRecord`s. They include all accounts that were created or deleted
        /// after the snapshot.
        var accounts: [ObjectName] = []
        /// Objects that each hold a list of `SavedBlob`s, which describe uploaded files. A blob that has changed during
        /// the backup is listed twice.
        var blobs: [ObjectName] = []
    }

    /// The newest format. Formats 3 to 7 have the same files as format 2, but with rows and log entries that readers of
    /// earlier formats do not understand. A backup's format is the version of the peer protocol that its cluster
    /// speaks, so that a partly upgraded cluster can still be downgraded.
    static let format = 7
    /// The first format that has snapshots.
    static let oldestFormat: Int = 2

    var format = Self.format
    package var number: Int
    /// Whether the backup shares no objects with an earlier one.
    package var isFull: Bool
    var cluster: DataClient.Cluster
    /// The time of the backup, in RFC 3339 format. Everything that was accepted before this time is in the backup.
    package var moment = ""
    /// How many bytes were written for this backup, not counting shared objects.
    package var bytes = 0
    package var newBlobs = 0
    /// One part for each partition, in the order of their numbers.
    var parts: [Part] = []
    /// The contents of a backup of format 1, which has no `parts`. It is nil in later formats.
    var increment: LogIncrement?

    private enum CodingKeys: String, CodingKey { case format, number, isFull, cluster, moment, bytes, newBlobs, parts }

    var json: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            return try encoder.encode(self)
        }
    }

    /// Whether this is a backup of the same cluster as `later`, or of one that has become that cluster.
    package func isOfSameHistory(as later: BackupManifest) -> Bool {
        cluster == later.cluster || ClusterLineage.continues(later.cluster.uuid, cluster.uuid)
    }

    var isValid: Bool {
        (1...ObjectName.maxNumber).contains(number) && (increment?.logs.count ?? parts.count) == cluster.partitions
    }
}

/// The name of an object in a backup. An object that backup 7 wrote is named `7/` followed by the SHA-256 of its
/// contents, which never change. In format 1, the name is only the hash.
struct ObjectName: Hashable, Sendable, LosslessStringConvertible {
    static let maxNumber = 999_999_999

    var backup: Int?
    let digest: String

    init(of data: Data, in backup: Int?) {
        self.backup = backup
        digest = hex(SHA256.hash(data: data))
    }

    init?(_ text: String) {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        backup = parts.count == 2 ? Self.number(parts[0]) : nil
        digest = String(parts.last ?? "")
        guard description == text, digest.utf8.count == 64, digest.allSatisfy(\.isHexDigit) else { return nil }
    }

    var description: String { backup.map { "\($0)/\(digest)" } ?? digest }
    var key: String { backup == nil ? "objects/\(digest.prefix(2))/\(digest)" : "snapshots/\(self)" }

    /// Parses the number of a backup, as it is written in the keys of stored files. Returns nil for any other spelling.
    static func number(_ text: Substring) -> Int? {
        Int(text).flatMap { (1...maxNumber).contains($0) && "\($0)" == text ? $0 : nil }
    }
}

extension ObjectName: WireValue {
    func encode(into buffer: inout ByteBuffer) { description.encode(into: &buffer) }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        guard let name = Self(try String(reading: &buffer)) else { throw .invalid("name of an object") }
        self = name
    }
}

extension ObjectName: Codable {
    init(from decoder: any Decoder) throws {
        let text = try decoder.singleValueContainer()
        guard let name = Self(try text.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(in: text, debugDescription: "not the name of an object")
        }
        self = name
    }

    func encode(to encoder: any Encoder) throws { try description.encode(to: encoder) }
}
