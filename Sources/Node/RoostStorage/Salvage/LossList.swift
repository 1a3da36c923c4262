import Foundation
internal import RoostChat
import Synchronization

/// The list of data that a node has lost to damage beyond repair, stored with one line for each loss in the file
/// `losses`. The file is a report for the operator, who deletes it after reading.
final class LossList: Sendable {
    private static let maxLines: Int = 100
    private static let overflow: String = "and more"

    private let directory: String?
    private let inMemory: Mutex<[String]> = Mutex([])

    /// Creates the list of a data directory. If `directory` is nil, as for an in-memory database, the list is kept in
    /// memory.
    init(directory: String?) { self.directory = directory }

    var lines: [String] {
        guard let directory else { return inMemory.withLock { $0 } }
        let data = FileManager.default.contents(atPath: "\(directory)/losses") ?? Data()
        return String(decoding: data, as: UTF8.self).split(separator: "\n").prefix(Self.maxLines + 1).map(String.init)
    }

    /// Adds lines to the list, except for lines that it already has. Call this method before the loss is committed to
    /// the database, so that a crash cannot hide the loss.
    func add(_ new: [String]) throws(StoreError) {
        guard !new.isEmpty else { return }
        var seen: Set<String> = []
        var all = (lines + new).filter { seen.insert($0).inserted }
        if all.count > Self.maxLines { all = all.prefix(Self.maxLines) + [Self.overflow] }
        guard let directory else { return inMemory.withLock { [all] in $0 = all } }
        do {
            try Data((all.joined(separator: "\n") + "\n").utf8)
                .write(to: URL(fileURLWithPath: "\(directory)/losses"), options: .atomic)
        } catch {
            throw StoreError(error, of: "\(directory)/losses")
        }
        try DirectoryLock.syncNames(directory)
    }
}
