/// Iterates over the opening tags of a page, by the rules of HTML's tokenizer. It builds no tree and never backtracks,
/// so it takes linear time for any input.
///
/// No library for parsing HTML fits. Debian's Gumbo 0.10.1 ends the process on
/// `<table><svg><select><title><select><td>`, and its time grows with the square of the nesting. Debian's libxml2 would
/// bring a second ICU of 35 MB into the packages.
struct HTMLTags: IteratorProtocol, Sequence {
    struct Tag {
        /// The tag's name, in lower case.
        var name: String
        /// The values of the requested attributes. Their character references are not decoded yet.
        var attributes: [String: ArraySlice<UInt8>] = [:]
        /// The content of an element that holds only text, such as `title`.
        var text: ArraySlice<UInt8>?
    }

    private static let textElements: Set<String> = [
        "title", "script", "style", "textarea", "iframe", "noembed", "noframes", "xmp",
    ]

    private var rest: ArraySlice<UInt8>
    private let wanted: Set<String>

    init(_ page: [UInt8], attributes: Set<String>) {
        rest = page[...]
        wanted = attributes
    }

    /// Returns the next opening tag. A tag that is cut off by the end of the page is left out.
    mutating func next() -> Tag? {
        while true {
            take { $0 != UInt8(ascii: "<") }
            guard skip("<") else { return nil }
            if rest.first.map(Self.isLetter) == true { return readTag() }
            if rest.starts(with: "!--".utf8) {
                skipComment()
            } else if skip("!") || skip("?") || skip("/") {
                take { $0 != UInt8(ascii: ">") }
            }
        }
    }

    private mutating func readTag() -> Tag? {
        var tag = Tag(name: Self.name(take { !Self.endsName($0) }))
        while true {
            take { Self.isSpace($0) || $0 == UInt8(ascii: "/") }
            if rest.isEmpty { return nil }
            if skip(">") { break }
            let name = Self.name(take { !Self.endsName($0) && $0 != UInt8(ascii: "=") })
            take(while: Self.isSpace)
            let value: ArraySlice<UInt8> = skip("=") ? readValue() : []
            if wanted.contains(name), tag.attributes[name] == nil { tag.attributes[name] = value }
        }
        guard Self.textElements.contains(tag.name) else { return tag }
        tag.text = readText(of: tag.name)
        return rest.isEmpty ? nil : tag
    }

    private mutating func readValue() -> ArraySlice<UInt8> {
        take(while: Self.isSpace)
        guard let quote = rest.first, quote == UInt8(ascii: "\"") || quote == UInt8(ascii: "'") else {
            return take { !Self.isSpace($0) && $0 != UInt8(ascii: ">") }
        }
        rest.removeFirst()
        defer { _ = rest.popFirst() }
        return take { $0 != quote }
    }

    /// Returns the element's text, up to its closing tag.
    private mutating func readText(of element: String) -> ArraySlice<UInt8> {
        let text = rest
        while true {
            take { $0 != UInt8(ascii: "<") }
            let isEnd =
                rest.starts(with: "</".utf8)
                && Self.name(rest.dropFirst(2).prefix(element.utf8.count + 1).prefix { !Self.endsName($0) }) == element
            if isEnd || !skip("<") { return text[..<rest.startIndex] }
        }
    }

    /// Skips to the end of an HTML comment. The dashes that open a comment may also close it, as in `<!-->`.
    private mutating func skipComment() {
        while !rest.isEmpty, !rest.starts(with: "-->".utf8), !rest.starts(with: "--!>".utf8) {
            rest.removeFirst()
            take { $0 != UInt8(ascii: "-") }
        }
    }

    @discardableResult
    private mutating func take(while isTaken: (UInt8) -> Bool) -> ArraySlice<UInt8> {
        let taken: ArraySlice<UInt8> = rest.prefix(while: isTaken)
        rest = rest[taken.endIndex...]
        return taken
    }

    private mutating func skip(_ character: Unicode.Scalar) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest.removeFirst()
        return true
    }

    /// Returns a tag's or attribute's name in lower case. Only the first 15 bytes are kept, because no name of interest
    /// is longer.
    private static func name(_ bytes: ArraySlice<UInt8>) -> String {
        String(decoding: bytes.prefix(15).map { isLetter($0) ? $0 | 0x20 : $0 }, as: UTF8.self)
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }

    private static func isSpace(_ byte: UInt8) -> Bool { byte == 0x20 || byte >= 0x09 && byte <= 0x0d }

    private static func endsName(_ byte: UInt8) -> Bool {
        isSpace(byte) || byte == UInt8(ascii: "/") || byte == UInt8(ascii: ">")
    }
}
