import Foundation
package import RoostChat
internal import RoostCore
import Synchronization

/// `roost.mark`, a file beside the database that records its store id and last slot. A database that has not reached
/// that slot was truncated or replaced by an older copy.
///
/// The mark is written after each commit, so it is never ahead of the database. It is synced once a second: it survives
/// a crash of the process, and lags by a second after a power cut, or more on a slow disk. Errors are ignored, because
/// a stale mark only detects less.
///
/// SQLite opens such a database without complaint, and no leader would notice a lost vote. Syncing the mark with each
/// commit would double the commit's cost. If the mark is missing or damaged, the database is trusted. The mark cannot
/// detect an old copy of the whole directory, or the loss of the last second before a power cut on a disk that fakes
/// syncs.
final class CommitMark: Sendable {
    struct Value: Sendable, Equatable {
        var store: StoreID
        /// Counts writes: one for each log row, and one for a commit without any.
        var slot: UInt64
    }

    private struct State: Sendable {
        var store: StoreID?
        var descriptor: CInt?
        /// `Monotonic`.
        var syncDueAt: UInt64 = 0
        var isSynced = true
    }

    static let name = "roost.mark"
    private static let magic: UInt64 = 0x726f_6f73_744d_6b31
    private static let grain: UInt64 = 1_000_000_000

    private let path: String
    private let state = Mutex(State())

    init(directory: String) { path = "\(directory)/\(Self.name)" }

    deinit { if let descriptor = state.withLock({ $0.descriptor }) { Foundation.close(descriptor) } }

    /// Sets the store whose commits are recorded.
    func begin(_ store: StoreID) { state.withLock { $0.store = store } }

    /// Nil if the file is missing or damaged.
    func read() -> Value? {
        guard let data = FileManager.default.contents(atPath: path), data.count >= 32 else { return nil }
        let words = data.withUnsafeBytes { bytes in
            (0..<4).map { UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: $0 * 8, as: UInt64.self)) }
        }
        guard words[0] == Self.magic, words[3] == Self.checksum(words) else { return nil }
        return Value(store: StoreID(words[1]), slot: words[2])
    }

    /// Call after the commit is synced.
    func confirm(_ slot: UInt64) {
        state.withLock { state in
            guard let store = state.store else { return }
            if state.descriptor == nil {
                let descriptor = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
                if descriptor >= 0 { state.descriptor = descriptor }
            }
            guard let descriptor = state.descriptor else { return }
            var words = [Self.magic, store.value, slot, 0]
            words[3] = Self.checksum(words)
            _ = words.map { $0.littleEndian }.withUnsafeBytes { pwrite(descriptor, $0.baseAddress, $0.count, 0) }
            state.isSynced = false
            let now = Monotonic.now()
            if now >= state.syncDueAt { Self.sync(&state, now) }
        }
    }

    func close() {
        state.withLock { state in
            if !state.isSynced { Self.sync(&state, Monotonic.now()) }
            if let descriptor = state.descriptor { Foundation.close(descriptor) }
            state.descriptor = nil
            state.store = nil
        }
    }

    private static func sync(_ state: inout sending State, _ now: UInt64) {
        if let descriptor = state.descriptor { _ = fdatasync(descriptor) }
        // A slow disk must not spend more than a tenth of its time on the mark.
        state.syncDueAt = now + max(grain, 10 * (Monotonic.now() - now))
        state.isSynced = true
    }

    private static func checksum(_ words: [UInt64]) -> UInt64 {
        var crc = CRC32C()
        for word in words[0..<3] { crc.add(word) }
        return UInt64(crc.value)
    }
}

extension SQLiteStore {
    /// Describes confirmed commits that the database has lost. Nil if no loss is detected.
    package func loss() throws(StoreError) -> String? {
        let facts = try loadFacts()
        guard let mark = mark?.read() else { return nil }
        guard let facts else {
            return "it is blank, and had confirmed \(mark.slot) writes: roost.db or roost.db-wal was lost"
        }
        guard facts.store == mark.store else {
            return "it belongs to store \(facts.store), but store \(mark.store) was the last to run here"
        }
        let has = lastSlot.withLock { $0 }
        guard has < mark.slot else { return nil }
        return "it has only \(has) of the \(mark.slot) writes that it had confirmed: roost.db-wal was lost or cut "
            + "short, or an older roost.db was put back"
    }
}
