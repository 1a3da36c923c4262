internal import Foundation
internal import Logging
internal import RoostServer

/// Ends a process that does not stop when it is told to, because a thread waits for a disk that hangs. That loses
/// nothing: whatever was confirmed is synced.
enum StopDeadline {
    /// The time for pushes to finish before the drain, and for the database to close after it.
    private static let graceMilliseconds: Int = 4_000

    static func start(drainMilliseconds: Int, logger: Logger) {
        let milliseconds: Int = drainMilliseconds + graceMilliseconds
        let deadline: DispatchTime = .now() + .milliseconds(milliseconds)
        // The log may be on the same disk, so the exit does not wait for it.
        DispatchQueue(label: "roost.stop.log").asyncAfter(deadline: deadline) {
            logger.critical(
                "not stopped within \(milliseconds / 1_000) s, so it ends now. Nothing is lost. Check the disk")
        }
        DispatchQueue(label: "roost.stop.exit").asyncAfter(deadline: deadline + .milliseconds(300)) {
            _exit(NodeRunError.Code.inputOutput.rawValue)
        }
    }
}
