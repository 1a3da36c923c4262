import Foundation
import Synchronization

/// Decides whether a page with a wrong checksum makes the whole database count as corrupt.
///
/// Normally it does, and the node is refilled from other replicas. But if the database holds the only copy of a
/// partition, one flipped bit would then lose all its data. In that case the page is merely recorded as *suspect*,
/// which starts a *salvage*: a search for damaged rows and their repair. A marker file in the data directory remembers
/// this mode, so that it also applies to the first pages that the next start reads.
final class PageCheck: Sendable {
    /// The most suspect pages that are recorded. Further pages are ignored.
    private static let maxSuspects: Int = 1_000

    /// The offsets of the pages whose checksum was wrong, and how many of those pages a salvage has dealt with.
    private let suspects: Mutex<(offsets: Set<Int64>, cleared: Int)> = Mutex(([], 0))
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

    var mismatches: Int { suspects.withLock { $0.offsets.count } }
    var hasSuspects: Bool { !isOn && suspects.withLock { $0.offsets.count > $0.cleared } }

    func suspect(pageAt offset: Int64) {
        suspects.withLock { if $0.offsets.count < Self.maxSuspects { $0.offsets.insert(offset) } }
    }

    func clear(mismatches: Int) { suspects.withLock { $0.cleared = max($0.cleared, mismatches) } }

    /// Switches the mode, and creates or removes the marker file if the mode has changed. If that fails, the next call
    /// tries again.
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
    package func holdsOnlyCopy(_ isOnlyCopy: Bool) {
        self.isOnlyCopy.store(isOnlyCopy, ordering: .relaxed)
        pageCheck?.set(isOnlyCopy: isOnlyCopy)
    }

    package var hasSuspectPages: Bool { pageCheck?.hasSuspects ?? false }
}
