import Foundation
import NIOCore
internal import RoostChat

/// Holds the pieces of a snapshot in a temporary file. The file is unlinked, so its space is freed when the last copy
/// of this value is gone, or when the process ends.
struct Spool: Sendable {
    private enum Piece {
        case inMemory(ByteBuffer)
        case inFile(offset: Int, count: Int)
    }

    private let file: FileHandle?
    private var pieces: [Piece] = []
    private var bytes = 0

    /// Creates the file in `directory`. If that is nil, the pieces are kept in memory.
    init(directory: String?) throws(StoreError) {
        guard let directory else {
            file = nil
            return
        }
        // A fixed name is safe, because only one snapshot is made at a time. An existing file was left by a killed
        // process.
        let path = directory + "/roost.spool"
        let descriptor = open(path, O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.failure() }
        file = FileHandle(fileDescriptor: descriptor, closeOnDealloc: true)
        guard unlink(path) == 0 else { throw Self.failure() }
    }

    var count: Int { pieces.count }

    mutating func append(_ piece: ByteBuffer) throws(StoreError) {
        guard let file else { return pieces.append(.inMemory(piece)) }
        pieces.append(.inFile(offset: bytes, count: piece.readableBytes))
        var rest = piece
        while rest.readableBytes > 0 {
            let written = rest.withUnsafeReadableBytes { write(file.fileDescriptor, $0.baseAddress, $0.count) }
            guard written > 0 else { throw Self.failure() }
            rest.moveReaderIndex(forwardBy: written)
            bytes += written
        }
    }

    func piece(_ number: Int) throws(StoreError) -> ByteBuffer? {
        guard pieces.indices.contains(number) else { return nil }
        switch pieces[number] {
        case .inMemory(let piece): return piece
        case .inFile(let offset, let count):
            var piece = ByteBuffer()
            piece.writeWithUnsafeMutableBytes(minimumWritableBytes: count) { space in
                guard let file, let start = space.baseAddress else { return 0 }
                return max(0, pread(file.fileDescriptor, start, count, off_t(offset)))
            }
            guard piece.readableBytes == count else { throw Self.failure() }
            return piece
        }
    }

    /// Returns the error for a failed system call. It is always `.full`, because whatever the cause, the database is
    /// unharmed and a retry may succeed.
    private static func failure() -> StoreError {
        .full(
            "the temporary file of a snapshot: \(String(cString: strerror(errno))). "
                + "The data directory needs room for a copy of one partition")
    }
}
