internal import Foundation
internal import Synchronization

/// Shows on a terminal how much a long command has read or written so far.
final class TransferProgress: Sendable {
    private static let interval: Duration = .milliseconds(200)

    private let activity: String
    private let state = Mutex<(bytes: Int, shownAt: ContinuousClock.Instant?)>((0, nil))

    init(_ activity: String) { self.activity = activity }

    func add(bytes: Int) {
        let now = ContinuousClock.now
        let total: Int? = state.withLock { state in
            state.bytes += bytes
            if let shownAt = state.shownAt, now < shownAt + Self.interval { return nil }
            state.shownAt = now
            return state.bytes
        }
        if let total { Console.progress("\(activity): \(String(format: "%.1f", Double(total) / 1e6)) MB so far") }
    }
}
