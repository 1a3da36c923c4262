internal import Foundation
internal import RoostSystem
internal import Synchronization

/// Standard output and error, a line at a time. Lines of several threads do not mix.
package enum Console {
    private static let isShowingProgress = Atomic<Bool>(false)

    static func error(_ line: String) { note("roost: \(line)") }
    package static func note(_ line: String) { writeLine(line, to: 2) }
    package static func out(_ line: String) { writeLine(line, to: 1) }

    /// Shows a line on a terminal until the next one replaces it, and elsewhere does nothing. An empty line clears it.
    package static func progress(_ line: String) {
        guard isatty(2) == 1, isShowingProgress.exchange(!line.isEmpty, ordering: .relaxed) || !line.isEmpty else {
            return
        }
        write("\r\u{1b}[K\(harmless(line, inOneLine: true))", to: 2)
    }

    private static func writeLine(_ line: String, to descriptor: Int32) {
        if isShowingProgress.load(ordering: .relaxed) { progress("") }
        write(harmless(line) + "\n", to: descriptor)
    }

    package static func out(_ bytes: [UInt8]) { write(bytes, to: 1) }

    /// Whether somebody is there to see a question and to answer it.
    static var isInteractive: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDERR_FILENO) == 1 }

    /// Returns the line that is typed, without spaces around it.
    static func ask(_ question: String) throws -> String {
        write(harmless(question) + ": ", to: STDERR_FILENO)
        guard let line = readLine() else { throw Failure("cancelled") }
        return line.trimmingCharacters(in: .whitespaces)
    }

    /// Call this before printing secrets or people's messages. If standard output is a file, only its owner can then
    /// read it. The shell that has created the file usually lets everybody read it.
    static func makeOutputPrivate() {
        let path = URL(fileURLWithPath: "/dev/stdout").resolvingSymlinksInPath().path
        guard let file = try? FileManager.default.attributesOfItem(atPath: path),
            file[.type] as? FileAttributeType == .typeRegular,
            let mode = (file[.posixPermissions] as? NSNumber)?.uint32Value, mode & 0o077 != 0
        else { return }
        // The mode cannot be changed if the file is another user's, as it is under `sudo -u` or `runuser`.
        if fchmod(STDOUT_FILENO, mode & 0o700) != 0 {
            error("other users may be able to read the output file, which has secrets: run chmod 600 on it")
        }
    }

    /// Fills closed standard descriptors, or the next file opened would take their number and get our output. Call it
    /// before opening any file.
    static func occupy() {
        for descriptor in STDIN_FILENO...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 {
            _ = open("/dev/null", O_RDWR)
        }
    }

    /// Escapes control characters and direction marks in untrusted text, and line breaks if `inOneLine`. Uses JSON
    /// escapes, so that JSON keeps its meaning.
    static func harmless(_ text: String, inOneLine: Bool = false) -> String {
        func isHarmful(_ scalar: Unicode.Scalar) -> Bool {
            switch scalar {
            case "\n": inOneLine
            case "\t": false
            case "\0"..<" ", "\u{7f}"..."\u{9f}": true
            case "\u{202a}"..."\u{202e}", "\u{2066}"..."\u{2069}", "\u{2028}", "\u{2029}": true
            default: false
            }
        }
        guard text.unicodeScalars.contains(where: isHarmful) else { return text }
        return text.unicodeScalars.map { scalar in
            !isHarmful(scalar) ? String(scalar) : scalar == "\n" ? #"\n"# : String(format: #"\u%04x"#, scalar.value)
        }.joined()
    }

    package static func write(_ text: String, to descriptor: Int32) { write(Array(text.utf8), to: descriptor) }

    /// Returns whether everything was written. For the console, a failure can be ignored.
    @discardableResult
    package static func write(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        switch descriptor {
        case STDOUT_FILENO: Outlet.output.write(bytes)
        case STDERR_FILENO: Outlet.errors.write(bytes)
        default: ProcessSetup.write(bytes, to: descriptor)
        }
    }

    /// For commands that run a service: neither a closed terminal nor a reader that stalls may stop them.
    /// - Parameter line: turns a message into a line of the log.
    static func detach(line: @escaping @Sendable (String) -> String) {
        // Tools that rotate logs send the other two.
        for number in [SIGHUP, SIGUSR1, SIGUSR2] { signal(number, SIG_IGN) }
        Outlet.detach {
            line("\($0) \($0 == 1 ? "line was" : "lines were") dropped here: the output was not read in time")
        }
    }

    package static func json(_ value: some Encodable, isPretty: Bool = false) -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes, isPretty ? .prettyPrinted : []]
        return (try? String(decoding: encoder.encode(value), as: UTF8.self)) ?? "{}"
    }

    /// Columns as wide as their widest cell, two spaces apart.
    package static func table(_ header: [String], _ rows: [[String]]) -> [String] {
        let all = [header] + rows
        let widths = header.indices.map { column in all.map { $0[column].count }.max() ?? 0 }
        return all.map { row in
            var line = ""
            for (column, cell) in row.enumerated() {
                line += cell
                if column < row.count - 1 { line += String(repeating: " ", count: widths[column] - cell.count + 2) }
            }
            return line
        }
    }
}
