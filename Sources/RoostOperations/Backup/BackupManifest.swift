internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostServer

/// Names everything that one backup consists of.
package struct BackupManifest: Codable, Sendable {
    /// One partition.
    struct Part: Codable {
        /// Of the last entry in the snapshot.
        var index: UInt64 = 0
        var term: UInt64 = 0
        var lastStamp: Int64 = 0
        /// A `SnapshotPiece` each.
        var snapshot: [ObjectName] = []
        /// Lists of `AccountRecord`, with all that were created or deleted after the snapshot.
        var accounts: [ObjectName] = []
        /// Lists of `SavedBlob`. One that has changed during the backup comes twice.
        var blobs: [ObjectName] = []
    }

    /// Formats 3 to 6 have the files of format 2, with rows and entries that earlier versions cannot read. A backup's
    /// format is the version of the peer protocol that its cluster speaks, so that a half upgraded one can go back.
    static let format = 6
    /// The first format that has snapshots.
    static let oldestFormat: Int = 2

    var format = Self.format
    package var number: Int
    /// It shares no objects with an earlier backup.
    package var isFull: Bool
    var cluster: DataClient.Cluster
    /// Everything that was accepted before this time is in the backup. RFC 3339.
    package var moment = ""
    /// What was written for it.
    package var bytes = 0
    package var newBlobs = 0
    /// By partition.
    var parts: [Part] = []
    /// In format 1, which has no `parts`.
    var increment: LogIncrement?

    private enum CodingKeys: String, CodingKey { case format, number, isFull, cluster, moment, bytes, newBlobs, parts }

    var json: Data {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            return try encoder.encode(self)
        }
    }

    var isValid: Bool {
        (1...ObjectName.maxNumber).contains(number) && (increment?.logs.count ?? parts.count) == cluster.partitions
    }
}

/// The name of an object, which never changes: `7/` and its SHA-256 if backup 7 wrote it. Format 1 has no numbers.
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

    /// That of a backup, as it is written in keys.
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
