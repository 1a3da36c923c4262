internal import Crypto
internal import Foundation
internal import NIOCore
internal import RoostNode

/// What one backup adds to those before it. Objects are named by their SHA-256.
package struct BackupManifest: Codable, Sendable {
    struct Log: Codable {
        /// Objects with the next entries.
        var segments: [String] = []
        var lastIndex: UInt64 = 0
        /// The stamp of the last entry, or else its term. It tells whether a cluster still has the same log.
        var lastMark: Int64 = 0
        /// Objects with later entries that other partitions may depend on. They count only for this backup.
        var prerequisites: [String] = []
    }

    static let format = 1

    var format = Self.format
    package var number: Int
    /// The manifest of the backup before.
    var previous: String?
    /// It builds on no earlier backup.
    package var isFull: Bool
    var cluster: DataClient.Cluster
    /// Everything that was accepted before this time is in the backup. RFC 3339.
    package var moment = ""
    /// By partition.
    var logs: [Log] = []
    /// The objects of each new attachment, by its id.
    var blobs: [String: [String]] = [:]
    package var bytes = 0

    private enum CodingKeys: String, CodingKey {
        case format, number, previous, isFull, cluster, moment, logs, bytes
        case blobs = "files"
    }

    package var fileCount: Int { blobs.count }

    fileprivate func isValid(before next: BackupManifest?) -> Bool {
        guard logs.count == cluster.partitions, number > 0, previous != nil || isFull && number == 1 else {
            return false
        }
        return next.map { number == $0.number - 1 && ($0.isFull || $0.cluster == cluster) } ?? true
    }
}

/// A directory or a bucket with backups. Objects never change. A backup exists once `latest` names its manifest, which is
/// written after all objects, so an interrupted one harms nothing.
package struct BackupStore: Sendable {
    /// The size at which an object is ended.
    static let objectBytes = 1 << 20
    private static let maxObjectBytes = 1 << 30

    let location: String
    private let bucket: S3Bucket?

    /// - Parameters:
    ///   - location: a path, or `s3://bucket/prefix` with the usual variables of AWS in `environment`.
    ///   - option: that which gave the location, for messages.
    package init(
        _ location: String, for option: String = "--to", bucketInHost: Bool = false, environment: [String: String] = [:]
    ) throws(NodeRunError) {
        self.location = location
        guard var settings = try BackupPlace.bucket(at: location, for: option) else {
            if bucketInHost { throw NodeRunError(.usage, "--bucket-in-host needs \(option) s3://bucket/prefix") }
            bucket = nil
            return
        }
        try OutboundClient.checkEnvironment()
        settings.bucketInHost = bucketInHost
        do { bucket = try S3Bucket(settings, environment: environment) } catch {
            throw NodeRunError(accessing: location, error)
        }
    }

    // MARK: Manifests

    /// All backups, the oldest first, and the name of the newest one's manifest.
    /// - Parameter number: later backups may be left out, so that their damage does not matter.
    package func manifests(through number: Int? = nil) async throws -> (all: [BackupManifest], latest: String?) {
        struct Header: Decodable { var format: Int }
        var latest: String?
        if let number { latest = try await name(in: "backups/\(number)") }
        if latest == nil { latest = try await name(in: "latest") }
        if latest == nil, try await name(in: "backups/1") != nil { throw damage("latest", "is missing") }
        var (all, next) = ([BackupManifest](), latest)
        while let name = next {
            let data = try await object(name)
            if let format = try? JSONDecoder().decode(Header.self, from: data).format, format != BackupManifest.format {
                throw NodeRunError(.configuration, "\(location) has backups in format \(format): use a newer roost")
            }
            guard let manifest = try? JSONDecoder().decode(BackupManifest.self, from: data),
                manifest.isValid(before: all.last)
            else { throw damage(Self.key(of: name), "is not a valid manifest") }
            all.append(manifest)
            next = manifest.previous
        }
        return (all.reversed(), latest)
    }

    private func name(in key: String) async throws -> String? {
        guard let data = try await read(key) else { return nil }
        let name = String(decoding: data.prefix(64), as: UTF8.self)
        guard Self.isName(name) else { throw damage(key, "names no manifest") }
        return name
    }

    /// Of two backups at once, the first to finish counts. A bucket has no lock, so there a tie can go unnoticed.
    func commit(_ manifest: BackupManifest) async throws {
        let name = try await add(JSONEncoder().encode(manifest))
        let folder = bucket == nil ? open(location, O_RDONLY | O_CLOEXEC) : -1
        defer { if folder >= 0 { flock(folder, LOCK_UN); close(folder) } }
        let isLocked = folder >= 0 && flock(folder, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK
        guard !isLocked, try await self.name(in: "latest") == manifest.previous else {
            throw NodeRunError(
                .cannotCreate, "another backup to \(location) finished first, so this one does not count")
        }
        for key in ["latest", "backups/\(manifest.number)"] { try await write(Data("\(name)\n".utf8), to: key) }
    }

    // MARK: Objects

    /// Returns the object's name.
    func add(_ data: Data) async throws -> String {
        let name = hex(SHA256.hash(data: data))
        try await write(data, to: Self.key(of: name))
        return name
    }

    func object(_ name: String) async throws -> Data {
        guard Self.isName(name) else { throw damage("objects", "has a manifest with an invalid name in it") }
        let key = Self.key(of: name)
        guard let data = try await read(key) else { throw damage(key, "is missing") }
        guard hex(SHA256.hash(data: data)) == name else { throw damage(key, "does not match its checksum") }
        return data
    }

    private static func isName(_ text: String) -> Bool { text.count == 64 && text.allSatisfy(\.isHexDigit) }
    private static func key(of name: String) -> String { "objects/\(name.prefix(2))/\(name)" }

    private func damage(_ key: String, _ finding: String) -> NodeRunError {
        NodeRunError(.damaged, "the backup is damaged: \(location)/\(key) \(finding)")
    }

    private func read(_ key: String) async throws -> Data? {
        try await access(key) {
            if let bucket {
                return try await bucket.get(key, maxBytes: Self.maxObjectBytes).map { Data($0.readableBytesView) }
            }
            let path = "\(location)/\(key)"
            guard try Disk.exists(path) else { return nil }
            // A pipe or a device might never end.
            let file = URL(fileURLWithPath: path).resolvingSymlinksInPath()
            let found = try file.resourceValues(forKeys: [.isRegularFileKey, .fileSizeKey])
            guard found.isRegularFile == true, found.fileSize ?? 0 <= Self.maxObjectBytes
            else { throw damage(key, "is not a regular file, or is too large") }
            return try Data(contentsOf: file)
        }
    }

    private func write(_ data: Data, to key: String) async throws {
        try await access(key) {
            if let bucket { return try await bucket.put(key, ByteBuffer(bytes: data)) }
            try Disk.replace(URL(fileURLWithPath: "\(location)/\(key)"), with: ByteBuffer(bytes: data))
        }
    }

    private func access<Value>(_ key: String, _ body: () async throws -> Value) async throws -> Value {
        do { return try await body() } catch { throw NodeRunError(accessing: "\(location)/\(key)", error) }
    }
}

extension Array<BackupManifest> {
    /// The last backup, preceded by those that it builds on.
    var chain: ArraySlice<BackupManifest> { self[(lastIndex(where: \.isFull) ?? 0)...] }
}

extension ArraySlice<BackupManifest> {
    var blobs: [String: [String]] { Dictionary(flatMap { $0.blobs.map { ($0, $1) } }) { $1 } }
}

extension NodeRunError {
    init(accessing path: String, _ error: any Error) {
        switch error {
        case let error as NodeRunError: self = error
        case Disk.Failure.full: self.init(.cannotCreate, "\(path): the disk is full")
        case Disk.Failure.failed(let reason): self.init(.inputOutput, reason)
        case let error as S3Failure where error.kind == .setup: self.init(.configuration, error.description)
        case is CocoaError: self.init(.inputOutput, "\(path): \(error.localizedDescription)")
        default: self.init(.inputOutput, "\(path): \(error)")
        }
    }
}

extension Date {
    /// Since 1970.
    var microseconds: Int64 { Int64(timeIntervalSince1970 * 1e6) }
}
