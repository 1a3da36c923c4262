/// The note in angle brackets that WhatsApp puts at the end of an edited message.
enum EditNote {
    /// The note in English, Dutch, French, German, Italian, Portuguese, Russian and Spanish, without its full stop.
    private static let wordings: Set<String> = [
        "This message was edited", "Dit bericht is bewerkt", "Ce message a été modifié",
        "Diese Nachricht wurde bearbeitet", "Questo messaggio è stato modificato", "Mensagem editada",
        "Сообщение изменено", "Se editó este mensaje",
    ]

    /// Returns the message's text without the note, or nil if it has none.
    static func removed(from message: String) -> String? {
        guard message.utf8.contains(UInt8(ascii: "<")), case let text = message.trimmed, text.hasSuffix(">"),
            let open = text.unicodeScalars.lastIndex(of: "<")
        else { return nil }
        let before = text.unicodeScalars[..<open]
        let words = String(text.unicodeScalars[open...].dropFirst().dropLast()).visible
        let rest = String(before).trimmed
        // An iPhone puts a direction mark before its own words in every language. The label of a file has a number.
        let isPhonesOwn = before.last?.isInvisibleMark == true && !words.contains { $0.isNumber || ":：".contains($0) }
        let isKnown = wordings.contains(words.hasSuffix(".") ? String(words.dropLast()) : words)
        return !rest.isEmpty && (isKnown || isPhonesOwn) ? rest : nil
    }
}
