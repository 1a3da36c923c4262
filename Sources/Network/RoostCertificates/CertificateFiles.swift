internal import Foundation
internal import RoostSystem

/// A node's TLS files in one directory: `ca.pem`, `{node}.pem` and `{node}.key`.
package struct CertificateFiles: Sendable, Equatable {
    package let directory: String
    package let name: String

    package init(directory: String, name: String) {
        self.directory = directory
        self.name = name
    }

    /// The CA's certificate, or several during a change of CA.
    package var authority: String { directory + "/ca.pem" }
    package var certificate: String { "\(directory)/\(name).pem" }
    package var key: String { "\(directory)/\(name).key" }
    package var isThere: Bool { FileManager.default.fileExists(atPath: certificate) }

    /// Replaces each file atomically. A reader that catches a mismatched key and certificate tries again.
    package func write(authorityPEM: String, certificatePEM: String, keyPEM: String) throws(CertificateError) {
        try PrivateFile.makeDirectory(directory)
        try PrivateFile.write(keyPEM, to: key)
        try PrivateFile.write(authorityPEM, to: authority)
        try PrivateFile.write(certificatePEM, to: certificate)
    }
}

/// Files that only their owner can read.
package enum PrivateFile {
    /// No certificate is larger.
    static let maxBytes = 1_048_576

    package static func makeDirectory(_ path: String) throws(CertificateError) {
        do {
            try FileManager.default.createDirectory(
                atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        } catch {
            throw CertificateError("\(path) can't be made: \(SystemError.words(errno))")
        }
    }

    package static func read(_ path: String) throws(CertificateError) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else {
            throw CertificateError("\(path) can't be read: \(SystemError.words(errno))")
        }
        let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        guard let data = try? file.read(upToCount: maxBytes + 1) ?? Data() else {
            throw CertificateError("\(path) can't be read")
        }
        guard data.count <= maxBytes else { throw CertificateError("\(path) is larger than 1 MiB") }
        return Array(data)
    }

    /// Replaces the file atomically.
    package static func write(_ text: String, to path: String) throws(CertificateError) {
        let temporary = "\(path).\(getpid())"
        unlink(temporary)
        let descriptor = open(temporary, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else {
            throw CertificateError("\(temporary) can't be written: \(SystemError.words(errno))")
        }
        let file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        do {
            try file.write(contentsOf: Data(text.utf8))
            try file.synchronize()
        } catch {
            unlink(temporary)
            throw CertificateError("\(temporary) can't be written: \(error.localizedDescription)")
        }
        guard rename(temporary, path) == 0 else {
            let why = SystemError.words(errno)
            unlink(temporary)
            throw CertificateError("\(path) can't be written: \(why)")
        }
    }
}
