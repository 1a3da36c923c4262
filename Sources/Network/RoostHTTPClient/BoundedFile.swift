internal import Foundation

/// Reads files that should be small, with a limit on their size in case something else is at their path.
package enum BoundedFile {
    package struct Unreadable: Error {
        /// What went wrong, worded to follow the file's path in an error message.
        package let reason: String

        /// Works out the reason itself, because Foundation's errors name neither the file nor what to do.
        init(_ path: String, expecting kind: String) {
            let cause = access(path, R_OK) == 0 ? "it is not \(kind)" : String(cString: strerror(errno))
            reason = "can't be read: \(cause)"
        }
    }

    /// Returns the file's contents, or nil if the file has more than `limit` bytes.
    package static func read(_ path: String, atMost limit: Int) throws(Unreadable) -> [UInt8]? {
        do {
            let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
            defer { try? file.close() }
            let data = try file.read(upToCount: limit + 1) ?? Data()
            return data.count <= limit ? Array(data) : nil
        } catch {
            throw Unreadable(path, expecting: "a file")
        }
    }
}
