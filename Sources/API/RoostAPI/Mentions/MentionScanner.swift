internal import Foundation
internal import RoostChat

/// Finds the names after the @ signs of a Markdown text. The web chat implements the same rules in `text/names.js` and
/// `text/mentions.js`.
struct MentionScanner: Sendable {
    private typealias Text = ArraySlice<Unicode.Scalar>

    /// The most @ signs that are examined, which limits the work that one text causes.
    static let maxSigns: Int = 500
    /// The most Unicode scalars that are read after an @.
    private static let maxNameLength: Int = 260

    /// For each @ that may begin a mention: the text after it, normalised by `folded`, and the number of @ signs of any
    /// kind before it.
    private var candidates: [(text: Text, ordinal: Int)] = []
    /// The beginnings of the mentions that look like a person's full name: three ideographs, or two words that do not
    /// begin in lower case.
    private(set) var fullNames: [String] = []
    /// The mentioned single sign-on identities, of the form `issuer:subject`, as they are written.
    private(set) var identities: [String] = []
    /// Whether all @ signs have been examined.
    private(set) var isComplete: Bool = true

    init(_ markdown: String) {
        guard markdown.unicodeScalars.contains(where: \.isAtSign) else { return }
        let prose = MarkdownProse.of(markdown)
        for (ordinal, index) in prose.indices.filter({ prose[$0].isAtSign }).enumerated()
        where Self.mayBegin(after: prose[..<index]) {
            guard candidates.count < Self.maxSigns else {
                isComplete = false
                return
            }
            let rest = prose[(index + 1)...].prefix(Self.maxNameLength).prefix { $0 != "\n" }
            candidates.append((Self.folded(String(String.UnicodeScalarView(rest))), ordinal))
            if let name = Self.fullName(at: rest), !fullNames.contains(name) { fullNames.append(name) }
            let word = String(String.UnicodeScalarView(rest.prefix { !$0.properties.isWhitespace }))
            let identity = word.trimmingCharacters(in: .punctuationCharacters)
            if AccountRecord.isExternal(identity), !identities.contains(identity) { identities.append(identity) }
        }
    }

    /// Whether the text mentions nobody, whatever the members are called.
    var isEmpty: Bool { candidates.isEmpty }

    /// The first word after each @, which may be a username.
    var words: [String] {
        candidates.map { candidate in
            let end = candidate.text.indices.dropFirst().first {
                !candidate.text[$0].isLetterOrDigit && Self.mayEnd(candidate.text, at: $0)
            }
            return String(String.UnicodeScalarView(candidate.text.prefix(end ?? Self.maxNameLength)))
        }
    }

    /// Returns the users who are mentioned, each once and in the text's order. If several names match, the longest
    /// wins. Anybody can choose any display name, so a username takes precedence, and a display name that two users
    /// share mentions neither.
    /// - Parameters:
    ///   - usernames: the members' usernames. If two are equal, the later one wins.
    ///   - outsiders: the names of people outside the conversation. They mention nobody, unless a member has the same
    ///     name.
    func mentioned<ID: Hashable>(usernames: [(String, ID)], displayNames: [(String, ID)], outsiders: [String] = [])
        -> [ID]
    {
        var owners: [Text: [ID]] = [:]
        for name in outsiders.flatMap(NameSpellings.of) { owners[Self.folded(name)] = [] }
        for (name, id) in displayNames { owners[Self.folded(name), default: []].append(id) }
        for (name, id) in usernames { owners[Self.folded(name)] = [id] }
        for (name, _) in usernames + displayNames {
            for other in NameSpellings.of(name).dropFirst().map(Self.folded) where owners[other, default: []].isEmpty {
                owners[other] = owners[Self.folded(name)]
            }
        }
        let lengths = Set(owners.keys.map(\.count)).subtracting([0]).sorted(by: >)
        var found: [ID] = []
        var nextOrdinal = 0
        for (text, ordinal) in candidates where ordinal >= nextOrdinal {
            let length = lengths.first { $0 <= text.count && Self.mayEnd(text, at: $0) && owners[text[..<$0]] != nil }
            guard let length, let ids = owners[text[..<length]] else { continue }
            // An @ inside a name begins no further mention.
            nextOrdinal = ordinal + 1 + text[..<length].count(where: \.isAtSign)
            if ids.count == 1, !found.contains(ids[0]) { found += ids }
        }
        return found
    }

    private static func fullName(at text: Text) -> String? {
        let ideographs = text.prefix(3).filter(\.properties.isIdeographic)
        if ideographs.count == 3 { return String(String.UnicodeScalarView(ideographs)) }
        let separators = " \u{a0}\u{3000}・‧·".unicodeScalars
        let words = text.split(maxSplits: 1, omittingEmptySubsequences: false, whereSeparator: separators.contains)
        let initials = words.compactMap(\.first?.properties).filter { $0.isAlphabetic && !$0.isLowercase }
        guard initials.count == 2 else { return nil }
        // In scripts without spaces, nothing shows where a name ends and a suffix begins, so only the first letter of
        // such a second word is taken. An example is `ジョン・スミスさん`.
        let word = words[1].prefix { $0.isLetterOrDigit || $0.isCombining }
        let end = word.first?.isUnspaced == true ? word.startIndex + 1 : word.endIndex
        return String(String.UnicodeScalarView(text[..<end]))
    }

    /// Normalises a name for comparison, so that case, character width and the shape of signs such as apostrophes make
    /// no difference.
    private static func folded(_ name: String) -> Text {
        if name.utf8.allSatisfy({ $0 < 0x80 }) { return Text(name.lowercased().unicodeScalars) }
        let lowercased = name.precomposedStringWithCompatibilityMapping.uppercased().lowercased()
        let plain = UsernameSigns.replaced(in: lowercased).precomposedStringWithCompatibilityMapping
        return Text(plain.unicodeScalars.map { $0 == "ʼ" ? "'" : $0 })
    }

    /// Returns whether an @ that follows `text` can begin a mention. An @ within a word or a path cannot, as in an
    /// e-mail address.
    private static func mayBegin(after text: Text) -> Bool {
        guard let last = text.last else { return true }
        let earlier = text.dropLast().reversed()
        switch last {
        case "_", "+", "-": return earlier.first?.isASCIILetterOrDigit != true
        case "/": return earlier.first { !$0.isASCIILetterOrDigit } != "."
        default: return last.isUnspaced || !(last.isLetterOrDigit || last.isCombining || last.isAtSign)
        }
    }

    /// Returns whether a name can end at the index `end`.
    /// For example, `ann` is mentioned in `@ann.` and `@annさん`,
    /// but not in `@anna`, `@ann.lee`, `@ann/app` or `@ann@example.org`.
    private static func mayEnd(_ text: Text, at end: Int) -> Bool {
        guard let next = text[end...].first else { return true }
        if next.isCombining { return false }
        if text[end - 1].isUnspaced, next.properties.isAlphabetic { return true }
        guard let letter = "._@/-".unicodeScalars.contains(next) ? text[(end + 1)...].first : next else { return true }
        return !letter.isLetterOrDigit || letter.isUnspaced
    }
}

extension Unicode.Scalar {
    fileprivate var isAtSign: Bool { self == "@" || self == "＠" }
    fileprivate var isLetterOrDigit: Bool { properties.isAlphabetic || properties.numericType != nil }
    fileprivate var isASCIILetterOrDigit: Bool { isASCII && isLetterOrDigit }

    fileprivate var isCombining: Bool {
        switch properties.generalCategory {
        case .nonspacingMark, .spacingMark, .enclosingMark: true
        default: false
        }
    }

    /// Whether the scalar belongs to a script that needs no space beside a name: Thai, Lao, Tibetan, Burmese, Khmer,
    /// Korean, Japanese or Chinese.
    fileprivate var isUnspaced: Bool {
        switch value {
        case 0xe00...0x109f, 0x1100...0x11ff, 0x1780...0x17ff, 0x3005...0x31ff, 0xac00...0xd7ff, 0xff66...0xffdc: true
        default: properties.isIdeographic
        }
    }
}
