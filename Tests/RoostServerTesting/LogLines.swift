import Logging
import NIOConcurrencyHelpers

/// Keeps the metadata of what is logged as "audit".
struct LogLines: LogHandler {
    private let lines = NIOLockedValueBox<[[String: String]]>([])
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.trace

    var all: [[String: String]] { lines.withLockedValue { $0 } }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        guard event.message == "audit" else { return }
        lines.withLockedValue { $0.append((event.metadata ?? [:]).mapValues { "\($0)" }) }
    }
}
