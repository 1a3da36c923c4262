internal import Foundation
package import Logging
internal import NIOConcurrencyHelpers

/// A value loaded from files, and reloaded when they change. If that fails, the old value stays.
package final class ReloadedFiles<Value: Sendable>: Sendable {
    private struct Stamp: Equatable {
        var modified: Date?
        var bytes: Int?
        var inode: Int?

        init?(_ path: String) {
            guard let all = try? FileManager.default.attributesOfItem(atPath: path) else { return nil }
            modified = all[.modificationDate] as? Date
            bytes = (all[.size] as? NSNumber)?.intValue
            inode = (all[.systemFileNumber] as? NSNumber)?.intValue
        }
    }

    private struct State {
        var value: Value
        /// Taken just before the files were read.
        var stamps: [Stamp?]
        var complained = false
    }

    let paths: [String]
    private let make: @Sendable () throws(CertificateError) -> Value
    private let state: NIOLockedValueBox<State>

    package init(_ paths: [String], make: @escaping @Sendable () throws(CertificateError) -> Value)
        throws(CertificateError)
    {
        self.paths = paths
        self.make = make
        let stamps = paths.map { Stamp($0) }
        state = NIOLockedValueBox(State(value: try make(), stamps: stamps))
    }

    package var value: Value { state.withLockedValue { $0.value } }

    /// Blocks; one caller at a time.
    /// - Returns: whether the value is a new one.
    package func look(_ logger: Logger) -> Bool {
        let now = paths.map { Stamp($0) }
        guard now != state.withLockedValue({ $0.stamps }) else { return false }
        do {
            let value = try make()
            state.withLockedValue { $0 = State(value: value, stamps: now) }
            return true
        } catch {
            // Key and certificate may be halfway through being replaced. Warn once and keep trying.
            let isFirst = state.withLockedValue { state in
                defer { state.complained = true }
                return !state.complained
            }
            if isFirst { logger.warning("a new certificate can't be used, keeping the old one: \(error)") }
            return false
        }
    }
}
