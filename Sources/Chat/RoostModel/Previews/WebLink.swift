/// An `http` or `https` link as people write it. It is parsed strictly enough that a browser would connect to the same
/// host.
package struct WebLink: Sendable, Equatable {
    /// The length of the longest link, in bytes of UTF-8.
    package static let maxBytes: Int = 2_048
    /// A description of a valid link, for error messages.
    package static var rule: String {
        "an http:// or https:// URL of at most \(maxBytes) bytes, without spaces, a user name or a password"
    }

    /// The link as it was written.
    package let text: String
    /// The host in lower case and ASCII. An international name is in Punycode, so that it cannot imitate another name.
    package let host: String
    /// The URL to use in a request: in ASCII, and without a fragment.
    package let requestURL: String

    package init?(_ text: String) {
        guard text.utf8.count <= Self.maxBytes, !text.unicodeScalars.contains(where: Self.isUnseen),
            let scheme = ["https://", "http://"].first(where: { text.lowercased().utf8.starts(with: $0.utf8) })
        else { return nil }
        let rest = Array(text.utf8.dropFirst(scheme.utf8.count).prefix { $0 != UInt8(ascii: "#") })
        let authority = rest.prefix { !"/?".utf8.contains($0) }
        let digits = authority.reversed().prefix { Self.digits.contains($0) }.count
        let hasPort = authority.dropLast(digits).last == UInt8(ascii: ":")
        let port = hasPort ? String(decoding: authority.suffix(digits + 1), as: UTF8.self) : ""
        guard !hasPort || UInt16(port.dropFirst()) ?? 0 > 0,
            let host = Self.host(String(decoding: authority.dropLast(port.utf8.count), as: UTF8.self))
        else { return nil }
        self.text = text
        self.host = host
        requestURL = scheme + host + port + Self.escaped(rest.dropFirst(authority.count))
    }

    /// Percent-encodes what a URL cannot contain, and keeps what is encoded already.
    package static func escaped(_ bytes: ArraySlice<UInt8>) -> String {
        var text = ""
        for (index, byte) in zip(bytes.indices, bytes) {
            let next = bytes[index...].dropFirst().prefix(2)
            let isEscape = byte == UInt8(ascii: "%") && next.count { Self.character($0).isHexDigit } == 2
            if isEscape || isAlphanumeric(byte) || "-._~!$&'()*+,;=:@/?".utf8.contains(byte) {
                text.append(character(byte))
            } else {
                text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
        return text
    }

    /// Returns whether the message contains this link, and not merely as a part of a longer link. The scheme and a
    /// trailing slash may differ.
    package func appears(in message: String) -> Bool {
        var link = Array(text.unicodeScalars.drop { $0 != "/" }.dropFirst(2))
        if link.last == "/" { link.removeLast() }
        let scalars = Array(message.unicodeScalars)
        var start = 0
        while start < scalars.count {
            let matched = zip(scalars[start...], link).prefix { $0 == $1 }.count
            var end = start + max(1, matched)
            if matched == link.count, Self.canBeginLink(after: scalars[..<start]) {
                end += scalars[end...].prefix { "./?#&=:%+~-_@(,".unicodeScalars.contains($0) }.count
                if end == scalars.count || !Self.isPartOfWord(scalars[end]) { return true }
            }
            // A match that overlaps the current match would be inside another link. Skipping it keeps the time linear.
            start = end
        }
        return false
    }

    private static let digits: ClosedRange<UInt8> = UInt8(ascii: "0")...UInt8(ascii: "9")

    private static func character(_ byte: UInt8) -> Character { Character(Unicode.Scalar(byte)) }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        digits.contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte | 0x20)
    }

    private static func isUnseen(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.isWhitespace || scalar.properties.isBidiControl
            || scalar.properties.generalCategory == .control
    }

    /// Returns whether the scalar is a digit or a letter that has upper and lower case. Other scripts do not count,
    /// because Chinese and Japanese text follows a link without a space.
    private static func isPartOfWord(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.isCased || ("0"..."9").contains(scalar)
    }

    private static func canBeginLink(after text: ArraySlice<Unicode.Scalar>) -> Bool {
        guard let last = text.last, !text.suffix(3).elementsEqual("://".unicodeScalars) else { return true }
        return !isPartOfWord(last) && !"./-@".unicodeScalars.contains(last)
    }

    /// Returns the host in lower case and ASCII. Returns nil if it is neither a host name nor an IP address, or if it
    /// has characters that a browser would first replace with others.
    private static func host(_ written: String) -> String? {
        let name = written.lowercased()
        if name.utf8.first == UInt8(ascii: "["), name.utf8.last == UInt8(ascii: "]") {
            let address = Array(name.utf8.dropFirst().dropLast())
            let isAddress = address.allSatisfy { "0123456789abcdef:.".utf8.contains($0) }
            return isAddress && address.count <= 45 && address.contains(UInt8(ascii: ":")) ? name : nil
        }
        var labels: [Substring.UnicodeScalarView] = name[...].unicodeScalars.split(omittingEmptySubsequences: false) {
            ".。．｡".unicodeScalars.contains($0)
        }
        if labels.count > 1, labels.last?.isEmpty == true { labels.removeLast() }
        guard labels.allSatisfy({ (1...63).contains($0.count) && $0.allSatisfy(isAllowedInHost) }) else { return nil }
        let host = labels.map { Punycode.label(Array($0)) }.joined(separator: ".")
        return host.utf8.count <= 253 ? host : nil
    }

    private static func isAllowedInHost(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII { return isAlphanumeric(UInt8(scalar.value)) || scalar == "-" || scalar == "_" }
        return !scalar.properties.changesWhenNFKCCaseFolded || scalar == "ß" || scalar == "ς"
    }
}
