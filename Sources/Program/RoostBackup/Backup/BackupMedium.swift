internal import Foundation
internal import NIOCore
internal import RoostAPI
internal import RoostFiles
internal import RoostNode
internal import RoostSystem

/// The local directory or S3 bucket that holds backups. It stores values under keys that look like paths.
struct BackupMedium: Sendable {
    private static let maxValueBytes = 1 << 30

    let location: String
    private let bucket: S3Bucket?

    init(_ location: String, for option: String, bucketInHost: Bool, environment: [String: String])
        throws(NodeRunError)
    {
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

    func read(_ key: String) async throws -> Data? {
        try await access(key) { path in
            if let bucket {
                return try await bucket.get(key, maxBytes: Self.maxValueBytes).map { Data($0.readableBytesView) }
            }
            guard try Disk.exists(path) else { return nil }
            // Accept only regular files, because reading a pipe or a device might never end.
            let file = URL(fileURLWithPath: path).resolvingSymlinksInPath()
            let found = try file.resourceValues(forKeys: [.isRegularFileKey, .fileSizeKey])
            guard found.isRegularFile == true, found.fileSize ?? 0 <= Self.maxValueBytes
            else { throw damage(key, "is not a regular file, or is too large") }
            return try Data(contentsOf: file)
        }
    }

    func write(_ data: Data, to key: String) async throws {
        try await access(key) { path in
            if let bucket { return try await bucket.put(key, ByteBuffer(bytes: data)) }
            try Disk.replace(URL(fileURLWithPath: path), with: ByteBuffer(bytes: data))
        }
    }

    /// Passes the keys in `folder` and its subfolders to `body`, in batches. `body` may remove those keys.
    func list(_ folder: String, _ body: ([String]) async throws -> Void) async throws {
        try await access(folder) { path in
            if let bucket { return try await bucket.list(folder + "/", body) }
            guard try Disk.exists(path) else { return }
            var keys: [String] = []
            for name in try FileManager.default.contentsOfDirectory(atPath: path) {
                guard let found = try? FileManager.default.attributesOfItem(atPath: "\(path)/\(name)") else { continue }
                if found[.type] as? FileAttributeType == .typeDirectory {
                    try await list("\(folder)/\(name)", body)
                } else {
                    keys.append("\(folder)/\(name)")
                }
            }
            try await body(keys)
        }
    }

    /// Removes the values of these keys. Once it has returned, they stay removed even after a power cut.
    func remove(_ keys: [String]) async throws {
        _ = try await concurrently(keys) { key in
            try await access(key) { path in
                if let bucket { return try await bucket.delete(key: key) }
                let result = unlink(path)
                if errno != ENOENT { try Disk.check(result, path) }
            }
        }
        guard bucket == nil else { return }
        for folder in Set(keys.map { $0.split(separator: "/").dropLast().joined(separator: "/") }) {
            try await access(folder) { path in
                // Empty folders are removed too, except at the top level, where the next backup may be about to write.
                let isGone = folder.contains("/") && (rmdir(path) == 0 || errno == ENOENT)
                if !isGone { try Disk.sync(folder: path) }
            }
        }
    }

    /// Runs `body` while holding a lock on the directory. Returns false, without running `body`, if another process
    /// holds the lock. A bucket has no lock, so there `body` always runs.
    func exclusively(_ body: () async throws -> Bool) async throws -> Bool {
        let folder = bucket == nil ? open(location, O_RDONLY | O_CLOEXEC) : -1
        defer { if folder >= 0 { flock(folder, LOCK_UN); close(folder) } }
        if folder >= 0, flock(folder, LOCK_EX | LOCK_NB) != 0, errno == EWOULDBLOCK { return false }
        return try await body()
    }

    func damage(_ key: String, _ finding: String) -> NodeRunError {
        NodeRunError(.damaged, "the backup is damaged: \(location)/\(key) \(finding)")
    }

    private func access<Value>(_ key: String, _ body: (_ path: String) async throws -> Value) async throws -> Value {
        let path = "\(location)/\(key)"
        do { return try await body(path) } catch { throw NodeRunError(accessing: path, error) }
    }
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
