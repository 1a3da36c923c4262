internal import Foundation

/// The file system that a path is on.
package struct DiskSpace: Sendable {
    /// Without what is reserved for root.
    package let freeBytes: Double
    package let totalBytes: Double

    package init?(at path: String) {
        var system = statvfs()
        guard statvfs(path, &system) == 0 else { return nil }
        freeBytes = Double(system.f_bavail) * Double(system.f_frsize)
        totalBytes = Double(system.f_blocks) * Double(system.f_frsize)
    }
}
