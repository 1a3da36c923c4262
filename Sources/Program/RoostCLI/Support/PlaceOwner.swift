internal import ArgumentParser
internal import Foundation

/// The system user who owns a directory that root is about to write into. A service that runs as that user could not
/// open the files that root leaves there.
struct PlaceOwner {
    let name: String
    private let user: UInt32
    private let group: UInt32

    /// Finds the owner of `path`, or of the nearest folder above it that exists. Returns nil unless this process runs
    /// as root and the owner is another user.
    init?(of path: String) {
        guard geteuid() == 0 else { return nil }
        var place = URL(fileURLWithPath: path).standardizedFileURL
        while access(place.path, F_OK) != 0, place.pathComponents.count > 1 { place.deleteLastPathComponent() }
        guard let facts = try? FileManager.default.attributesOfItem(atPath: place.resolvingSymlinksInPath().path),
            let user = facts[.ownerAccountID] as? UInt, let group = facts[.groupOwnerAccountID] as? UInt, user != 0
        else { return nil }
        name = facts[.ownerAccountName] as? String ?? "\(user)"
        self.user = UInt32(clamping: user)
        self.group = UInt32(clamping: group)
    }

    /// Makes the process run as this user from now on. That cannot be undone.
    func become() throws {
        guard setgid(group) == 0, setuid(user) == 0 else {
            throw Failure("cannot act as \(name): \(String(cString: strerror(errno)))", .noPermission)
        }
    }

    /// Makes this user the owner of a directory and of everything in it. Symbolic links are not followed.
    func take(_ directory: String) throws {
        for name in try FileManager.default.subpathsOfDirectory(atPath: directory) + ["."] {
            guard lchown("\(directory)/\(name)", user, group) == 0 else {
                throw Failure(
                    "\(directory)/\(name) cannot be given to \(self.name): \(String(cString: strerror(errno)))",
                    .cantCreate)
            }
        }
    }
}
