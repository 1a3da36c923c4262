internal import ArgumentParser
internal import Foundation

/// A change that `roost setup` makes to a file. Writing the new text keeps a copy of the old file.
struct FileChange: Equatable {
    /// Says who can read the file if it is new. A file that exists keeps its owner and mode, except with `group`.
    enum Access: Equatable {
        case everybody
        case owner
        /// Only the user that the node runs as can read the file.
        case node
        /// Only root and this group can read the file.
        case group(String)
    }

    private struct Permissions {
        var user: uid_t
        var group: gid_t
        var mode: mode_t
    }

    let path: String
    let text: String
    var access: Access = .everybody

    /// Replaces the file atomically. If the path is a symbolic link, its target is replaced.
    /// - Returns: the path of the copy, or nil if the file is new.
    func write() throws -> String? {
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath()
        guard let permissions = Self.permissions(of: target.path) else {
            try create(target)
            return nil
        }
        let copy = Self.unusedPath(beginningWith: target.path + ".before-setup")
        guard let former = FileManager.default.contents(atPath: target.path) else { throw Self.failure(path) }
        try Self.replace(copy, with: Array(former), permissions: permissions)
        try Self.replace(target.path, with: Array(text.utf8), permissions: groupPermissions() ?? permissions)
        return copy
    }

    /// Undoes `write`. Pass the path that `write` has returned as `copy`.
    func restore(from copy: String?) throws {
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        guard (copy.map { rename($0, target) } ?? unlink(target)) == 0 else { throw Self.failure(path) }
    }

    private func create(_ target: URL) throws {
        var permissions = Permissions(user: geteuid(), group: getegid(), mode: access == .everybody ? 0o644 : 0o600)
        if access == .node {
            guard let user = getpwnam("roost")?.pointee else {
                throw Failure("there is no user roost: install the package again", .configuration)
            }
            permissions.user = user.pw_uid
            permissions.group = user.pw_gid
            let folder = target.deletingLastPathComponent().path
            guard mkdir(folder, 0o700) == 0 || errno == EEXIST, chown(folder, user.pw_uid, user.pw_gid) == 0 else {
                throw Self.failure(folder)
            }
        }
        try Self.replace(target.path, with: Array(text.utf8), permissions: groupPermissions() ?? permissions)
    }

    private func groupPermissions() throws -> Permissions? {
        guard case .group(let name) = access else { return nil }
        guard let group = getgrnam(name)?.pointee else {
            throw Failure("there is no group \(name) for \(path): install its package again", .configuration)
        }
        return Permissions(user: 0, group: group.gr_gid, mode: 0o640)
    }

    private static func permissions(of path: String) -> Permissions? {
        guard let attributes = try? FileManager.default.attributesOfItem(atPath: path),
            let user = attributes[.ownerAccountID] as? NSNumber,
            let group = attributes[.groupOwnerAccountID] as? NSNumber,
            let mode = attributes[.posixPermissions] as? NSNumber
        else { return nil }
        return Permissions(user: user.uint32Value, group: group.uint32Value, mode: mode.uint32Value)
    }

    private static func unusedPath(beginningWith base: String) -> String {
        var path = base
        var number = 1
        while FileManager.default.fileExists(atPath: path) {
            number += 1
            path = "\(base).\(number)"
        }
        return path
    }

    private static func replace(_ path: String, with bytes: [UInt8], permissions: Permissions) throws {
        let temporary = "\(path).\(getpid())"
        let file = open(temporary, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0o600)
        guard file >= 0 else { throw failure(path) }
        defer { close(file) }
        guard Console.write(bytes, to: file), fchown(file, permissions.user, permissions.group) == 0,
            fchmod(file, permissions.mode) == 0, fsync(file) == 0, rename(temporary, path) == 0
        else {
            let failure = failure(path)
            unlink(temporary)
            throw failure
        }
    }

    private static func failure(_ path: String) -> Failure {
        Failure("\(path) can't be written: \(String(cString: strerror(errno)))", .cantCreate)
    }
}
