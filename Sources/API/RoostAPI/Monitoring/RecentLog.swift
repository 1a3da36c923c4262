internal import Foundation
package import Logging
internal import NIOConcurrencyHelpers
internal import NIOCore
package import RoostProtocol
internal import RoostSystem

/// The latest notices, warnings and errors of a node, so that the dashboard can show what happened before it was opened.
package struct RecentLog: LogHandler {
    /// The most log lines that are kept for the dashboard. Beyond that, the oldest is dropped.
    static let maxLines = 200
    private static let maxTextBytes = 512

    package var metadata: Logger.Metadata = [:]
    package var logLevel = Logger.Level.notice
    private let lines = NIOLockedValueBox(CircularBuffer<JSONText>())

    package init() {}

    /// A logger that writes here as well, whatever level the operator has chosen for `logger`.
    package func attached(to logger: Logger) -> Logger {
        Logger(label: logger.label) { _ in MultiplexLogHandler([logger.handler, self]) }
    }

    package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    package func log(event: LogEvent) {
        let fields = metadata.merging(event.metadata ?? [:]) { $1 }.sorted { $0.key < $1.key }
        let line = JSONText.object {
            $0.field("at", microseconds: Int64(Date().timeIntervalSince1970 * 1e6))
            $0.field("level", event.level.rawValue)
            $0.field("message", Self.shortened("\(event.message)"))
            $0.object("fields") { for (name, value) in fields { $0.field(name, Self.shortened("\(value)")) } }
        }
        lines.withLockedValue {
            if $0.count == Self.maxLines { _ = $0.removeFirst() }
            $0.append(line)
        }
    }

    package var oldestFirst: [JSONText] { Array(lines.value) }

    private static func shortened(_ text: String) -> String {
        String(decoding: text.utf8.prefix(maxTextBytes), as: UTF8.self)
    }
}
