internal import Foundation
internal import Logging
internal import RoostSystem

/// Forces the process to exit if it does not stop in time, which happens when a thread waits for a disk that hangs. No
/// data is lost, because everything that was confirmed is already synced to disk.
enum StopDeadline {
    /// The time that a node gets in addition to its drain, in which it hands its work to other nodes. Pushes must
    /// finish before the drain, and the database must close after it.
    private static let graceMilliseconds: Int = 4_000

    static func start(drainMilliseconds: Int, logger: Logger) {
        let milliseconds = drainMilliseconds + graceMilliseconds
        let deadline: DispatchTime = .now() + .milliseconds(milliseconds)
        // The log may be on the hanging disk too, so the exit runs on a separate queue and does not wait for the log
        // line.
        DispatchQueue(label: "roost.stop.log").asyncAfter(deadline: deadline) {
            logger.critical(
                "not stopped within \(milliseconds / 1_000) s, so it ends now. Nothing is lost. Check the disk")
        }
        DispatchQueue(label: "roost.stop.exit").asyncAfter(deadline: deadline + .milliseconds(300)) {
            _exit(NodeRunError.Code.inputOutput.rawValue)
        }
    }
}
