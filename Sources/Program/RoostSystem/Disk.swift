package import Foundation
package import NIOCore

/// Wraps the system calls for files that must survive a crash. All of these functions block their thread.
package enum Disk {
    package enum Failure: Error, Equatable {
        case full
        case damaged
        case failed(String)
    }

    /// Creates or replaces a file atomically and durably, along with any missing folders. Only the file's owner can
    /// read it.
    package static func replace(_ file: URL, with bytes: ByteBuffer) throws {
        let folders = sequence(first: file.absoluteURL) { $0.deletingLastPathComponent() }.dropFirst()
        for folder in try folders.prefix(while: { try !exists($0.path) }).reversed() { try makeFolder(folder.path) }
        let draft = "\(file.path).\(UUID()).tmp"
        defer { unlink(draft) }
        try append(bytes, to: draft, syncs: true)
        try check(rename(draft, file.path), draft)
        try sync(folder: file.deletingLastPathComponent().path)
    }

    package static func exists(_ path: String) throws -> Bool {
        let result = access(path, F_OK)
        if result != 0, errno == ENOENT { return false }
        try check(result, path)
        return true
    }

    package static func append(_ bytes: ByteBuffer, to path: String, syncs: Bool) throws {
        try withFile(path, O_WRONLY | O_CREAT | O_APPEND) { descriptor in
            var rest = bytes
            while rest.readableBytes > 0 {
                let count = rest.withUnsafeReadableBytes { write(descriptor, $0.baseAddress, $0.count) }
                try check(count, path)
                rest.moveReaderIndex(forwardBy: count)
            }
            if syncs { try check(fdatasync(descriptor), path) }
        }
    }

    package static func makeFolder(_ path: String) throws {
        let result = mkdir(path, 0o700)
        if result != 0, errno == EEXIST { return }
        try check(result, path)
        try sync(folder: path + "/..")
    }

    package static func sync(folder: String) throws { try withFile(folder, O_RDONLY) { try check(fsync($0), folder) } }

    package static func withFile<Value>(_ path: String, _ flags: CInt, _ body: (CInt) throws -> Value) throws -> Value {
        let descriptor = open(path, flags | O_CLOEXEC, 0o600)
        try check(descriptor, path)
        defer { close(descriptor) }
        return try body(descriptor)
    }

    package static func check(_ result: some SignedInteger, _ path: String) throws {
        let code = errno
        guard result < 0 else { return }
        throw code == ENOSPC || code == EDQUOT ? Failure.full : .failed("\(path): \(String(cString: strerror(code)))")
    }
}
