import Foundation
import Synchronization

/// Whether a database's connections verify its pages. They do not while it holds the only copy of something, because
/// one flipped bit would set that aside. A file in the directory remembers it, for the pages that the next start reads.
final class PageCheck: Sendable {
    private let marker: String
    private let verifies: Atomic<Bool>
    private let isMarked: Atomic<Bool>

    init(directory: String, verifies: Bool) {
        marker = "\(directory)/only-copy"
        let isMarked = FileManager.default.fileExists(atPath: marker)
        self.isMarked = Atomic(isMarked)
        self.verifies = Atomic(verifies && !isMarked)
    }

    var isOn: Bool { verifies.load(ordering: .relaxed) }

    /// Touches the disk only for a change. If that fails, the next call tries again.
    func set(isOnlyCopy: Bool) {
        verifies.store(!isOnlyCopy, ordering: .relaxed)
        guard isMarked.load(ordering: .relaxed) != isOnlyCopy else { return }
        let isDone =
            isOnlyCopy
            ? FileManager.default.createFile(atPath: marker, contents: nil) : unlink(marker) == 0 || errno == ENOENT
        if isDone { isMarked.store(isOnlyCopy, ordering: .relaxed) }
    }
}

extension SQLiteStore {
    package func holdsOnlyCopy(_ isOnlyCopy: Bool) { pageCheck?.set(isOnlyCopy: isOnlyCopy) }
}
