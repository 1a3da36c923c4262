internal import Foundation
internal import Logging

/// Logs why a node has not started yet, while its thread is blocked opening the database in the data directory.
struct OpeningReminder {
    let directory: String
    let logger: Logger

    /// Logs a warning if `body` takes more than 3 s, and again every 30 s.
    func during<Value, Failure>(_ body: () throws(Failure) -> Value) throws(Failure) -> Value {
        let timer = DispatchSource.makeTimerSource(queue: DispatchQueue(label: "roost.opening"))
        timer.schedule(deadline: .now() + .seconds(3), repeating: .seconds(30))
        timer.setEventHandler {
            logger.warning(
                """
                data_dir \(directory): still opening the database. A large one takes a while after an upgrade. \
                Otherwise the disk hangs or is very slow: check the disk
                """)
        }
        timer.activate()
        defer { timer.cancel() }
        return try body()
    }
}
