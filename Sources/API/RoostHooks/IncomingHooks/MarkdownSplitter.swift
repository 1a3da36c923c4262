/// Splits a Markdown text that is too long for one message. It takes linear time, and loses nothing but the line
/// breaks at which it splits.
///
/// A part ends at a line break if there is one. A longer line is split at a space, or else between characters. A code
/// block that is split is closed at the end of one part, and opened again at the start of the next.
struct MarkdownSplitter {
    private typealias Text = ArraySlice<Unicode.Scalar>

    /// The longest line that is recognised as the fence of a code block, in Unicode scalars.
    private static let maxFence: Int = 32

    /// The room for a part's text, in bytes of JSON.
    private let room: Int
    private var parts: [String] = []
    private var part: Text = []
    private var used: Int = 0
    /// The line that has opened the current code block. It is empty outside of code.
    private var fence: Text = []
    /// Whether `part` has anything but a repeated fence.
    private var hasContent: Bool = false

    /// Returns the parts, each of which has at most `maxBytes` as a JSON string. Returns nil if there would be more
    /// than `maxParts`.
    static func split(_ text: String, maxBytes: Int, maxParts: Int) -> [String]? {
        let scalars = Text(text.unicodeScalars)
        let quotes = 2
        if size(of: scalars) + quotes <= maxBytes { return [text] }
        // Each part leaves room for two fences with their line breaks.
        var splitter = MarkdownSplitter(room: maxBytes - quotes - 2 * (maxFence + 2))
        guard splitter.room >= maxFence else { return nil }
        for line in scalars.split(separator: "\n", omittingEmptySubsequences: false) {
            splitter.add(line)
            guard splitter.parts.count <= maxParts else { return nil }
        }
        splitter.fence = []
        splitter.endPart()
        return splitter.parts.count <= maxParts ? splitter.parts : nil
    }

    private init(room: Int) { self.room = room }

    /// The bytes that are left in the current part, after a line break.
    private var roomForLine: Int { hasContent ? room - used - 2 : room }

    private mutating func add(_ line: Text) {
        var rest = line
        var size = Self.size(of: line)
        // A closing fence uses the room that is left for it, so that no part begins with an empty code block.
        let closes = closesCode(line)
        // A line that must be split anyway begins in the current part, if that is mostly empty.
        if !closes, size > roomForLine, size <= room || used > room / 2 { endPart() }
        while !closes, size > roomForLine {
            let piece = beginning(of: rest)
            append(piece)
            endPart()
            rest = rest[piece.endIndex...]
            size -= Self.size(of: piece)
        }
        append(rest)
        if closes {
            fence = []
        } else if fence.isEmpty, Self.opensCode(line) {
            fence = line
        }
    }

    private mutating func append(_ line: Text) {
        if hasContent {
            part.append("\n")
            used += 2
        }
        part += line
        used += Self.size(of: line)
        hasContent = true
    }

    private mutating func endPart() {
        if !fence.isEmpty {
            part.append("\n")
            part += signs(of: fence)
        }
        if part.contains(where: { !$0.properties.isWhitespace }) {
            parts.append(String(String.UnicodeScalarView(part)))
        }
        part = fence.isEmpty ? [] : fence + ["\n"]
        used = 0
        hasContent = false
    }

    /// Returns the beginning of a line that does not fit into the current part.
    private func beginning(of line: Text) -> Text {
        var left = roomForLine
        let fitting: Text = line.prefix {
            left -= Self.size(of: $0)
            return left >= 0
        }
        // Only the second half is searched, so that each part takes a good share of the line.
        if let space = fitting.dropFirst(fitting.count / 2).lastIndex(of: " ") { return fitting[...space] }
        // The last character may go on beyond the end, as a letter with an accent or a flag does.
        let last = String(String.UnicodeScalarView(fitting)).last?.unicodeScalars.count ?? 0
        return last <= fitting.count / 2 ? fitting.dropLast(last) : fitting
    }

    private static func opensCode(_ line: Text) -> Bool {
        guard let sign = line.first, sign == "`" || sign == "~", size(of: line) <= maxFence else { return false }
        let language: Text = line.drop { $0 == sign }
        return line.count - language.count >= 3 && !language.contains("`")
    }

    private func closesCode(_ line: Text) -> Bool {
        !fence.isEmpty && line.count <= Self.maxFence && line.starts(with: signs(of: fence))
            && line.allSatisfy { $0 == fence.first }
    }

    private func signs(of fence: Text) -> Text { fence.prefix { $0 == fence.first } }

    private static func size(of text: Text) -> Int { text.reduce(0) { $0 + size(of: $1) } }

    /// Returns the most bytes that a scalar takes in a JSON string.
    private static func size(of scalar: Unicode.Scalar) -> Int {
        switch scalar {
        case "\"", "\\", "\n", "\r", "\t": 2
        default: scalar < " " ? 6 : UTF8.width(scalar)
        }
    }
}
