internal import ArgumentParser
internal import Foundation
internal import Logging
internal import RoostProtocol

/// One line an event on standard error: time (UTC), level, message, metadata by name.
struct LineLogHandler: LogHandler {
    enum Format: String, CaseIterable, ExpressibleByArgument { case text, json }

    var metadata: Logger.Metadata = [:]
    var logLevel: Logger.Level
    let format: Format
    let node: String

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        let all = metadata.merging(event.metadata ?? [:]) { $1 }
        Console.note(line(event.level, "\(event.message)", all.mapValues { "\($0)" }))
    }

    func line(_ level: Logger.Level, _ message: String, _ details: [String: String] = [:]) -> String {
        Console.harmless(
            format == .json ? json(level, message, details) : text(level, message, details), inOneLine: true)
    }

    private func text(_ level: Logger.Level, _ message: String, _ details: [String: String]) -> String {
        let level = Self.name(level).padding(toLength: 5, withPad: " ", startingAt: 0)
        var line = "\(Self.timestamp()) \(level) \(message)"
        for (key, value) in details.sorted(by: { $0.key < $1.key }) { line += " \(key)=\(Self.quoted(value))" }
        return line
    }

    private func json(_ level: Logger.Level, _ message: String, _ details: [String: String]) -> String {
        struct Line: Encodable {
            let time, level, node, message: String
            let details: [String: String]
        }
        let line = Line(
            time: Self.timestamp(), level: Self.name(level).lowercased(), node: node,
            message: message, details: details)
        return Console.json(line)
    }

    private static func name(_ level: Logger.Level) -> String {
        switch level {
        case .trace: "TRACE"
        case .debug: "DEBUG"
        case .info, .notice: "INFO"
        case .warning: "WARN"
        case .error, .critical: "ERROR"
        }
    }

    /// Quotes untrusted text so that it cannot pass for another field. Works by scalar, because a quotation mark with a
    /// combining mark is a different `Character`.
    static func quoted(_ text: String) -> String {
        guard text.unicodeScalars.contains(where: { $0.properties.isWhitespace || $0 == "\"" }) else { return text }
        let escaped = text.unicodeScalars.map { $0 == "\"" || $0 == "\\" ? "\\\($0)" : String($0) }
        return "\"\(escaped.joined())\""
    }

    /// To the millisecond.
    private static func timestamp() -> String {
        Timestamps.rfc3339(Int64(Date().timeIntervalSince1970 * 1e6)).dropLast(4) + "Z"
    }
}
