internal import Foundation

/// Tells notices, such as "Ann left", from people's messages in a WhatsApp export from an iPhone.
///
/// An iPhone writes a notice like a message, under the name of the group or of a person. But it begins all text that
/// the app itself has written with a *mark*, an invisible Unicode character for the writing direction. Marked lines for
/// media, places and polls count as messages.
struct PhoneNotices {
    private static let leftToRight: Unicode.Scalar = "\u{200e}"
    /// The mark in languages that are written from right to left. People's own texts may begin with this mark too.
    private static let rightToLeft: Unicode.Scalar = "\u{200f}"
    /// The stems of "encrypted" in Arabic, Hebrew, Persian and Urdu.
    private static let encrypted: [String] = ["مشفر", "تشفير", "מוצפ", "הצפנ", "رمزگذاری", "رمزنگاری", "کرپٹ", "مرموز"]
    /// The words for "left" and "joined" in Arabic, Hebrew, Persian and Urdu. Such a notice has only a name and one of
    /// them.
    private static let movements: Set<String> = [
        "غادر", "غادرت", "انضم", "انضمت", "עזב", "עזבה", "עזב/ה", "יצא/ה", "הצטרף", "הצטרפה", "הצטרף/ה", "خارج شد",
        "ترک کرد", "چھوڑ گئے", "نے چھوڑ دیا",
    ]
    /// Phrases that only the app writes: about an invite link, a security code, a contact, disappearing messages or
    /// a removal.
    private static let phrases: [String] = [
        "رابط الدعوة", "رمز الأمان", "ضمن جهات الاتصال", "ذاتية الاختفاء", "קישור ההזמנה", "קוד האבטחה",
        "אנשי הקשר שלך",
        "הודעות זמניות", "ההודעות הזמניות", "צירף/ה", "הסיר/ה", "پیوند دعوت", "کد امنیتی", "دعوتی لنک", "سیکیورٹی کوڈ",
        "أزال", "إزالة", "أزلت", "הסרת את", "را حذف کرد", "کو ہٹا دیا",
    ]

    /// The mark of each name under which marked text appears. A name that has both marks keeps `rightToLeft`.
    private var marks: [String: Unicode.Scalar] = [:]
    /// The names under which any line without such marked text appears.
    private var writers: Set<String> = []
    /// The name and the mark on the first line, if that line is WhatsApp's notice about encryption. A shortened export
    /// lacks that notice.
    private var first: (name: String, mark: Unicode.Scalar)?
    private var groupNames: Set<String> = []

    /// Records the name and the mark of a line. Call this method for every dated line, and then call `decide`.
    mutating func look(at line: String, _ stamp: Stamp, sender: String?, isFirst: Bool) {
        if let (name, mark) = Self.markedName(in: line, stamp) {
            if marks[name] != Self.rightToLeft { marks[name] = mark }
            if isFirst, mark == Self.leftToRight || Self.speaksOfEncryption(line) { first = (name, mark) }
        } else if let sender {
            writers.insert(sender)
        }
    }

    /// Decides which of the names belong to the group itself and not to a person.
    /// - Parameter title: the name of the export, which may contain the name of the chat.
    mutating func decide(title: String) {
        // A chat of two is named after one of its people, so only a third name shows that the chat is a group.
        let isGroup = writers.union(marks.keys).count > 2
        for (name, mark) in marks where !writers.contains(name) {
            let isInTitle: Bool = title.filter(\.isLetter).contains(name.filter(\.isLetter))
            // A person's own text may also have a colon before a mark, for example when it was edited. The supposed
            // name then begins with that person's name and a colon.
            guard isInTitle || !writers.contains(String(name.prefix { $0 != ":" })) else { continue }
            let namesChat = name == first?.name || (title.visible + ".").contains("Chat - \(name).")
            if mark == Self.leftToRight || isGroup && namesChat { groupNames.insert(name) }
        }
    }

    /// Returns whether the line is a notice. `body` is the text that follows the sender's name.
    func contains(_ line: String, _ stamp: Stamp, body: String, of sender: String, isFirst: Bool) -> Bool {
        if let (name, _) = Self.markedName(in: line, stamp), groupNames.contains(name) { return true }
        guard Self.mayBeNotice(line, stamp), let mark = body.unicodeScalars.first, Self.isMark(mark) else {
            return false
        }
        let text = body.visible
        if text.hasPrefix("<") || text.contains("://") { return false }
        guard mark == Self.leftToRight else {
            return first?.mark == mark && (isFirst || Self.isNotice(text, about: sender))
        }
        return text.contains(sender) || text.count > 24 || text.split(separator: " ").count > 2 || text.hasSuffix(".")
    }

    /// Returns whether a line that counts as a message may be a notice about its sender, in words that are not listed
    /// here.
    func mayBeOverlooked(_ body: String, of sender: String) -> Bool {
        marks[sender] == Self.rightToLeft && body.unicodeScalars.first == Self.rightToLeft
            && body.visible.split { $0.isWhitespace || $0 == "." }.contains(sender.split(separator: " "))
    }

    /// Returns whether a text names its sender and has the words of a notice. The name alone is not enough, because
    /// people write their own names too.
    private static func isNotice(_ text: String, about sender: String) -> Bool {
        // The name must stand between spaces, because short names are often part of other words.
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

    /// Returns whether the line has the form of an iPhone's notice. Only iPhones put the date and time in brackets. A
    /// line that has a mark even before the bracket stands for media.
    private static func mayBeNotice(_ line: String, _ stamp: Stamp) -> Bool {
        stamp.shape.hasPrefix("]") && !isMark(line.unicodeScalars.first)
    }

    /// Returns the name before the first colon that is followed by a space and a mark, together with that mark. Returns
    /// nil for media, places, polls and unmarked text.
    private static func markedName(in line: String, _ stamp: Stamp) -> (name: String, mark: Unicode.Scalar)? {
        guard mayBeNotice(line, stamp) else { return nil }
        let rest = stamp.rest.unicodeScalars
        for colon in rest.indices.prefix(120) where rest[colon] == ":" {
            var after = rest[colon...].dropFirst()
            guard after.popFirst()?.properties.isWhitespace == true, let mark = after.popFirst(), isMark(mark) else {
                continue
            }
            let text = String(after).visible
            let isMessage = text.hasPrefix("<") || text.hasSuffix(":") || text.contains("://")
            return isMessage ? nil : (String(rest[..<colon]).visible, mark)
        }
        return nil
    }
}
