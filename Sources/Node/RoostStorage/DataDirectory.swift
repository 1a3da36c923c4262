import Foundation
package import RoostChat

/// A database that cannot be trusted is set aside: renamed, never deleted. A marker file records the decision, so the
/// next start carries it out if the process dies first.
package enum DataDirectory {
    static let database = "roost.db"
    /// The name of the file with the node's own token for its admin port.
    package static let adminToken: String = "admin-token"
    private static let mark = "set-aside"
    private static let prefix = "damaged-"
    /// The reason with which `roost restore` condemns a database until it is complete.
    package static let unfinishedRestore: String = "roost restore did not finish"

    /// The next start sets the database aside.
    package static func condemn(_ directory: String, reason: String) {
        let line = reason.split(separator: "\n").joined(separator: " ")
        _ = FileManager.default.createFile(atPath: "\(directory)/\(mark)", contents: Data("\(line)\n".utf8))
        try? DirectoryLock.syncNames(directory)
    }

    /// Why the database is to be set aside, if it is.
    package static func condemned(_ directory: String) -> String? {
        guard let data = FileManager.default.contents(atPath: "\(directory)/\(mark)") else { return nil }
        let text = String(decoding: data, as: UTF8.self)
        return text.split(separator: "\n").first.map(String.init) ?? "no reason was written"
    }

    /// Whether `roost restore` began to fill the directory and has not finished.
    package static func hasUnfinishedRestore(in directory: String) -> Bool { condemned(directory) == unfinishedRestore }

    /// Removes the marker, because an operator has chosen to keep the database.
    package static func pardon(_ directory: String) throws(StoreError) {
        guard unlink("\(directory)/\(mark)") == 0 else {
            if errno == ENOENT { return }
            throw .failed("\(directory)/\(mark) can't be removed: \(String(cString: strerror(errno)))")
        }
        try DirectoryLock.syncNames(directory)
    }

    /// Whether a database was ever set aside here.
    package static func hasSetAside(_ directory: String) -> Bool {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
        return names.contains { $0.hasPrefix(prefix) }
    }

    /// Whether a database is or was there.
    package static func isUsed(_ directory: String) -> Bool {
        FileManager.default.fileExists(atPath: "\(directory)/\(database)") || hasSetAside(directory)
    }

    /// Whether a process holds the directory's lock. If none does, asking holds it for a moment.
    package static func isLocked(_ directory: String) -> Bool {
        let descriptor = open("\(directory)/\(DirectoryLock.name)", O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return false }
        defer { close(descriptor) }
        return flock(descriptor, LOCK_SH | LOCK_NB) != 0
    }

    /// Returns a file of the database that this user may not write. SQLite would take that for a read-only disk.
    package static func forbiddenFile(in directory: String) -> String? {
        ["", "-wal", "-shm"].map { "\(directory)/\(database)\($0)" }.first { path in
            access(path, F_OK) == 0 && access(path, W_OK) != 0 && errno == EACCES
        }
    }

    /// Tries to allocate 1 MiB in the directory. Returns the errno, or nil on success.
    static func refusal(_ directory: String) -> CInt? {
        let path = "\(directory)/roost.probe"
        let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
        let reason = descriptor < 0 ? errno : posix_fallocate(descriptor, 0, 1 << 20)
        if descriptor >= 0 {
            close(descriptor)
            unlink(path)
        }
        return reason == 0 ? nil : reason
    }

    /// Whether the file system has turned read-only or fails with I/O errors. If it still works after a sync, that sync
    /// can be trusted, even for a file that grew.
    package static func hasGivenUp(_ directory: String) -> Bool {
        refusal(directory).map { $0 == EROFS || $0 == EIO } ?? false
    }

    /// Moves the files of the closed database to a new directory `damaged-<UTC>`; returns its path. The caller holds the
    /// directory's lock.
    static func setAside(_ directory: String, reason: String, now: Date = Date()) throws(StoreError) -> String {
        condemn(directory, reason: reason)
        let time = now.formatted(.iso8601.dateTimeSeparator(.standard).timeSeparator(.omitted).dateSeparator(.omitted))
        let files = FileManager.default
        var target = "\(directory)/\(prefix)\(time)"
        var count = 1
        while files.fileExists(atPath: target) {
            count += 1
            target = "\(directory)/\(prefix)\(time)-\(count)"
        }
        do {
            try files.createDirectory(
                atPath: target, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
            // Move the main file last, so that its side files are never left without it.
            var names = try files.contentsOfDirectory(atPath: directory).filter { $0.hasPrefix(Distrusted.prefix) }
            names += ["-wal", "-shm", "-journal", ""].map { database + $0 } + [CommitMark.name]
            for name in names.sorted(by: >) where files.fileExists(atPath: "\(directory)/\(name)") {
                try files.moveItem(atPath: "\(directory)/\(name)", toPath: "\(target)/\(name)")
            }
            // Moving the marker completes the job.
            try files.moveItem(atPath: "\(directory)/\(mark)", toPath: "\(target)/reason")
        } catch {
            throw StoreError(error, of: "\(directory): the damaged database can't be set aside")
        }
        try DirectoryLock.syncNames(directory)
        return target
    }
}
