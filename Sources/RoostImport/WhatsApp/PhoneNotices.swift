internal import Foundation

/// Tells an iPhone's notices from messages. It writes them under the name of the group or of a person, and begins all
/// words of its own with an invisible mark. Those for media, places and polls count as messages.
struct PhoneNotices {
    private static let leftToRight: Unicode.Scalar = "\u{200e}"
    /// People's own texts may begin with this mark too.
    private static let rightToLeft: Unicode.Scalar = "\u{200f}"
    /// The stems of "encrypted" in Arabic, Hebrew, Persian and Urdu.
    private static let encrypted: [String] = ["مشفر", "تشفير", "מוצפ", "הצפנ", "رمزگذاری", "رمزنگاری", "کرپٹ", "مرموز"]
    /// The words for "left" and "joined" in those languages. A notice has nothing else beside the name.
    private static let movements: Set<String> = [
        "غادر", "غادرت", "انضم", "انضمت", "עזב", "עזבה", "עזב/ה", "יצא/ה", "הצטרף", "הצטרפה", "הצטרף/ה", "خارج شد",
        "ترک کرد", "چھوڑ گئے", "نے چھوڑ دیا",
    ]
    /// Phrases that only the app writes: about an invite link, a security code, a contact or disappearing messages.
    private static let phrases: [String] = [
        "رابط الدعوة", "رمز الأمان", "ضمن جهات الاتصال", "ذاتية الاختفاء", "קישור ההזמנה", "קוד האבטחה",
        "אנשי הקשר שלך",
        "הודעות זמניות", "ההודעות הזמניות", "צירף/ה", "הסיר/ה", "پیوند دعوت", "کد امنیتی", "دعوتی لنک", "سیکیورٹی کوڈ",
    ]

    /// The names with marked words, and their mark. A name that has both keeps `rightToLeft`.
    private var marks: [String: Unicode.Scalar] = [:]
    /// The names with any other line.
    private var writers: Set<String> = []
    /// The name and the mark on the first line, if that is the notice about encryption. A shortened export lacks it.
    private var first: (name: String, mark: Unicode.Scalar)?
    private var groupNames: Set<String> = []

    /// Call it for every dated line, and then `decide`.
    mutating func look(at line: String, _ stamp: Stamp, sender: String?, isFirst: Bool) {
        if let (name, mark) = Self.markedName(in: line, stamp) {
            if marks[name] != Self.rightToLeft { marks[name] = mark }
            if isFirst, mark == Self.leftToRight || Self.speaksOfEncryption(line) { first = (name, mark) }
        } else if let sender {
            writers.insert(sender)
        }
    }

    /// - Parameter title: the name of the export, which may contain that of the chat.
    mutating func decide(title: String) {
        // A chat of two is named after a person.
        let isGroup = writers.union(marks.keys).count > 2
        for (name, mark) in marks where !writers.contains(name) {
            let isInTitle: Bool = title.filter(\.isLetter).contains(name.filter(\.isLetter))
            // A person's own text may have a colon before a mark too, as when it was edited.
            guard isInTitle || !writers.contains(String(name.prefix { $0 != ":" })) else { continue }
            let namesChat = name == first?.name || (title.visible + ".").contains("Chat - \(name).")
            if mark == Self.leftToRight || isGroup && namesChat { groupNames.insert(name) }
        }
    }

    /// Whether the line is a notice. `body` is what follows its sender.
    func contains(_ line: String, _ stamp: Stamp, body: String, of sender: String, isFirst: Bool) -> Bool {
        if let (name, _) = Self.markedName(in: line, stamp), groupNames.contains(name) { return true }
        guard Self.mayBeNotice(line, stamp), let mark = body.unicodeScalars.first, Self.isMark(mark) else {
            return false
        }
        let text: String = body.visible
        if text.hasPrefix("<") || text.contains("://") { return false }
        guard mark == Self.leftToRight else {
            return first?.mark == mark && (isFirst || Self.isNotice(text, about: sender))
        }
        return text.contains(sender) || text.count > 24 || text.split(separator: " ").count > 2 || text.hasSuffix(".")
    }

    /// People write their own names too. So a text is kept as a message unless it has the words of a notice.
    private static func isNotice(_ text: String, about sender: String) -> Bool {
        // Short names are often part of other words.
        let spaced: String = " \(text) ".replacing(". ", with: " ")
        guard spaced.contains(" \(sender) ") else { return false }
        let rest: String = spaced.replacing(" \(sender) ", with: " ").trimmed
        return movements.contains(rest) || phrases.contains { rest.contains($0) }
    }

    private static func speaksOfEncryption(_ line: String) -> Bool {
        let bare = String(line.unicodeScalars.filter { $0.properties.generalCategory != .nonspacingMark })
        return encrypted.contains { bare.contains($0) }
    }

    private static func isMark(_ scalar: Unicode.Scalar?) -> Bool { scalar == leftToRight || scalar == rightToLeft }

    /// Only iPhones put stamps in brackets. Their lines for media begin with a mark.
    private static func mayBeNotice(_ line: String, _ stamp: Stamp) -> Bool {
        stamp.shape.hasPrefix("]") && !isMark(line.unicodeScalars.first)
    }

    /// The name before the first colon that a space and a mark follow. Nil for media, places, polls and other text.
    private static func markedName(in line: String, _ stamp: Stamp) -> (name: String, mark: Unicode.Scalar)? {
        guard mayBeNotice(line, stamp) else { return nil }
        let rest = stamp.rest.unicodeScalars
        for colon in rest.indices.prefix(120) where rest[colon] == ":" {
            var after = rest[colon...].dropFirst()
            guard after.popFirst()?.properties.isWhitespace == true, let mark = after.popFirst(), isMark(mark) else {
                continue
            }
            let text: String = String(after).visible
            let isMessage = text.hasPrefix("<") || text.hasSuffix(":") || text.contains("://")
            return isMessage ? nil : (String(rest[..<colon]).visible, mark)
        }
        return nil
    }
}
