import Foundation

@testable import RoostCLI

/// An ext4 of its own in a file, which can be made read-only as the kernel does it when it finds damage: files that are
/// open stay so, and every write fails with EROFS.
final class LoopDisk: @unchecked Sendable {
    // Unchecked: one test uses it, one call after the other.
    private let path: String
    private let image: String
    private var device = ""

    /// The test needs `Prerequisite.loopDisk`.
    init(at path: String, image: String, megabytes: Int) throws {
        self.path = path
        self.image = image
        try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        guard FileManager.default.createFile(atPath: image, contents: nil),
            truncate(image, off_t(megabytes) << 20) == 0, Self.run("mkfs.ext4", "-q", "-F", image), mount()
        else {
            throw HarnessError("no ext4 can be mounted at \(path)")
        }
    }

    private var trigger: String { "/sys/fs/ext4/\(device)/trigger_fs_error" }

    private func mount() -> Bool {
        guard Self.run("mount", "-o", "loop,errors=remount-ro", image, path) else { return false }
        let mounts = (try? String(contentsOfFile: "/proc/mounts", encoding: .utf8)) ?? ""
        let line = mounts.split(separator: "\n").last { $0.contains(" \(path) ") }
        device = line?.split(separator: " ").first?.split(separator: "/").last.map(String.init) ?? ""
        return !device.isEmpty
    }

    func turnReadOnly() throws {
        let file = try FileHandle(forWritingTo: URL(fileURLWithPath: trigger))
        try file.write(contentsOf: Data("1".utf8))
        try file.close()
    }

    /// As an operator would: unmounted, checked, mounted. Nothing has it open any more.
    func mend() throws {
        // A node that waits for the disk opens it briefly every second. A busy disk that is only detached stays read-only.
        let isUnmounted = (0..<500).contains { _ in Self.run("umount", path) }
        guard isUnmounted || umount2(path, Int32(MNT_DETACH)) == 0 else {
            throw HarnessError("\(path) can't be unmounted")
        }
        // 1: mended.
        _ = Self.run("e2fsck", "-p", "-f", image)
        guard mount() else { throw HarnessError("\(path) can't be mounted again") }
    }

    func remove() {
        umount2(path, Int32(MNT_DETACH))
        try? FileManager.default.removeItem(atPath: image)
    }

    /// By way of a shell: Foundation's `Process` reads beyond a buffer when it starts, which ends the tests now and then.
    private static func run(_ program: String, _ arguments: String...) -> Bool {
        let command = ([program] + arguments).map { "'\($0)'" }.joined(separator: " ")
        guard let output = popen("PATH=/usr/sbin:/usr/bin:/sbin:/bin; \(command) > /dev/null 2>&1", "r") else {
            return false
        }
        return pclose(output) == 0
    }
}
