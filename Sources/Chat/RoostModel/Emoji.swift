/// Recognises and normalises emoji as Unicode's UTS 51 defines them. Keyboards spell the same emoji with and without a
/// variation selector.
package enum Emoji {
    private static let asEmoji: Unicode.Scalar = "\u{fe0f}"
    private static let asText: Unicode.Scalar = "\u{fe0e}"

    /// Returns whether the scalar is an emoji's picture. Unassigned scalars in the emoji blocks count too, so that next
    /// year's emoji work with this year's server.
    package static func isPictograph(_ scalar: Unicode.Scalar) -> Bool {
        !scalar.isASCII && scalar.properties.isEmoji || (0x1f300...0x1faff).contains(scalar.value)
    }

    /// Whether the text is exactly one emoji.
    package static func isOne(_ text: String) -> Bool {
        let scalars = text.unicodeScalars
        guard text.utf8.count <= 64, text.count == 1, let first = scalars.first else { return false }
        let isKeycap = first.properties.isEmoji && scalars.last == "\u{20e3}"
        guard isPictograph(first) || isKeycap else { return false }
        return scalars.dropFirst().allSatisfy { scalar in
            switch scalar.value {
            // These scalars are the zero-width joiner, the keycap, the variation selectors, and the tags of regional
            // flags.
            case 0x200d, 0x20e3, 0xfe0e, 0xfe0f, 0xe0020...0xe007f: true
            default: isPictograph(scalar)
            }
        }
    }

    /// Returns the fully qualified spelling, which has a variation selector exactly where a character would otherwise
    /// be drawn as text.
    package static func qualified(_ emoji: String) -> String {
        let bare = Array(emoji.unicodeScalars.filter { $0 != asEmoji && $0 != asText })
        var spelling = String.UnicodeScalarView()
        for (place, scalar) in bare.enumerated() {
            spelling.append(scalar)
            let hasSkinTone = bare.dropFirst(place + 1).first?.properties.isEmojiModifier ?? false
            if scalar.properties.isEmoji, !scalar.properties.isEmojiPresentation, !hasSkinTone {
                spelling.append(asEmoji)
            }
        }
        return String(spelling)
    }

    /// Returns the emoji in their fully qualified spelling and in the given order, without duplicates.
    package static func distinct(_ emoji: [String]) -> [String] {
        var seen: Set<String> = []
        return emoji.map(qualified).filter { seen.insert($0).inserted }
    }
}
