package import RoostHTTPServer
internal import RoostModel

/// A name for display that need not be unique, such as a group's or a file's. It appears inline, so it must not break
/// the line or reverse other text. People paste names, and Windows puts direction marks into those of files, so a name
/// is cleaned rather than refused.
package enum DisplayName {
    /// Characters, and bytes of UTF-8.
    static let maxLength = 256
    package static let maxBytes = 1_024
    /// Characters after a file name's last dot that still count as its extension.
    private static let maxExtension = 16

    /// Whether the name can be used as it is.
    static func isAllowed(_ name: String) -> Bool {
        name.utf8.count <= maxBytes && name.count <= maxLength && isVisible(name[...])
            && !name.unicodeScalars.contains { isBreak($0) || isDropped($0) }
    }

    /// Nil if nothing visible is left.
    package static func cleaned(_ name: String) -> String? {
        let short = trimmed(prefix(of: oneLine(name).prefix(maxLength), bytes: maxBytes))
        return isVisible(short) ? String(short) : nil
    }

    /// Like `cleaned`, but a long name is shortened before its extension, by which systems open the file.
    package static func cleaned(fileName name: String) -> String? {
        let whole = oneLine(name)
        let ending = whole.suffix(2 * maxExtension).firstMatch(of: /(\.tar)?\.[A-Za-z0-9]+$/.ignoresCase())?.0 ?? ""
        let kept = ending.count <= maxExtension && ending.utf8.count <= 4 * maxExtension ? ending : ""
        let stem = prefix(of: whole.dropLast(kept.count), bytes: Attachment.maxName - kept.utf8.count)
        let short = trimmed(stem + kept)
        return isVisible(short) ? String(short) : nil
    }

    /// Cleans each line of a longer text as it would a name, but shortens nothing. Nil if nothing visible is left.
    package static func cleaned(lines text: String) -> String? {
        let lines: [Substring] = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        let whole: Substring = trimmed(lines.map { oneLine(String($0)) }.joined(separator: "\n")[...])
        return isVisible(whole) ? String(whole) : nil
    }

    /// - Throws: 400 if nothing visible is left.
    package static func required(_ cleaned: String?) throws(Problem) -> String {
        guard let cleaned else { throw .invalid("name must be a text with at least one visible character") }
        return cleaned
    }

    /// Line breaks and control characters become one space. Joiners and variation selectors stay, because emoji, Persian
    /// and Indic scripts need them.
    private static func oneLine(_ name: String) -> Substring {
        var line = String.UnicodeScalarView()
        var hasBreak = false
        for scalar in name.unicodeScalars where !isDropped(scalar) && scalar != "\u{feff}" {
            if !isBreak(scalar) {
                if hasBreak, line.last != " ", scalar != " " { line.append(" ") }
                line.append(scalar)
            }
            hasBreak = isBreak(scalar)
        }
        return trimmed(String(line)[...])
    }

    /// Ends between two characters, unless the first alone is too long, as a letter under hundreds of accents is.
    private static func prefix(of text: Substring, bytes limit: Int) -> Substring {
        var room = limit
        func fits(_ bytes: Int) -> Bool {
            room -= bytes
            return room >= 0
        }
        let characters = text.prefix { fits($0.utf8.count) }
        guard characters.isEmpty else { return characters }
        room = limit
        return String(text.unicodeScalars.prefix { fits(UTF8.width($0)) })[...]
    }

    private static func trimmed(_ text: Substring) -> Substring {
        func isBlank(_ character: Character) -> Bool {
            character.unicodeScalars.allSatisfy { $0.properties.isWhitespace || $0 == "\u{200b}" }
        }
        var text = text.drop(while: isBlank)
        while text.last.map(isBlank) == true { text.removeLast() }
        return text
    }

    private static func isVisible(_ text: Substring) -> Bool {
        text.unicodeScalars.contains { !$0.properties.isWhitespace && !$0.properties.isDefaultIgnorableCodePoint }
    }

    private static func isBreak(_ scalar: Unicode.Scalar) -> Bool {
        [.control, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
    }

    private static func isDropped(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.isBidiControl || scalar.properties.isNoncharacterCodePoint
    }
}
