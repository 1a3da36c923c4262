package import Foundation
package import RoostModel
internal import RoostStorage
internal import RoostSystem

/// The file in a node's data directory with the node's own token for its admin port. Whoever can read the file can read
/// the database beside it too, so the token gives them nothing new.
///
/// The port needs a token on loopback too, because other users and services of the machine reach it there. A Unix
/// socket would need none, but neither a browser nor Prometheus can use one. The token is valid only for a request from
/// loopback that no proxy has forwarded, so a copy that leaks opens nothing from elsewhere. It survives restarts, so
/// that an open dashboard keeps working. To replace it, delete the file and restart the node.
///
/// A command checks who listens on the port only when it starts, and a browser does not check at all. So a program that
/// takes the port while the node restarts can get the token.
package struct AdminTokenFile {
    package static let name: String = DataDirectory.adminToken
    private static let tokenBytes: Int = 32

    private let directory: String

    package init(in directory: String) { self.directory = directory }

    package var path: String { "\(directory)/\(Self.name)" }

    /// The node that last ran in the directory. Machines that share a cluster file often use the same path.
    package var node: NodeID? { DataDirectory.owner(in: directory)?.node }

    /// Whether a node runs in the directory. Asking can make a node fail that starts at the same moment.
    package var isNodeRunning: Bool { DataDirectory.isLocked(directory) }

    /// The id of the system user who owns the file.
    package var ownerID: Int? { (attribute(.ownerAccountID) as? UInt).map { Int(clamping: $0) } }

    /// Returns the token, or nil if there is no file, or no whole token in it.
    package func read() throws(POSIXError) -> String? {
        // Root runs commands too, and must not follow a link that the node's user has made, or wait for a pipe.
        let descriptor = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
        guard descriptor >= 0 else {
            if errno == ENOENT { return nil }
            throw Self.lastError
        }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 4 * Self.tokenBytes)
        let count = Foundation.read(descriptor, &bytes, bytes.count)
        guard count >= 0 else { throw Self.lastError }
        let token = String(decoding: bytes.prefix(count), as: UTF8.self).prefix { $0.isASCII && $0.isHexDigit }
        return token.count == 2 * Self.tokenBytes ? String(token) : nil
    }

    /// Returns the token, which stays the same across restarts. A file that other users could have read gets a new one.
    /// The caller holds the directory's lock.
    func readOrCreate() throws(POSIXError) -> String {
        if let token = try? read(), attribute(.posixPermissions) as? UInt == 0o600 { return token }
        let token = hex(randomBytes(Self.tokenBytes))
        unlink(path)
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.lastError }
        defer { close(descriptor) }
        guard ProcessSetup.write(Array("\(token)\n".utf8), to: descriptor) else { throw Self.lastError }
        return token
    }

    private func attribute(_ key: FileAttributeKey) -> Any? {
        (try? FileManager.default.attributesOfItem(atPath: path))?[key]
    }

    private static var lastError: POSIXError { POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO) }
}
