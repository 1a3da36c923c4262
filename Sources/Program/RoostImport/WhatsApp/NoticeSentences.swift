/// Understands WhatsApp's notices about members, such as "Ann removed Bo and Cy".
///
/// The members' names are first replaced by *tokens*, which are characters for private use. So a name that contains a
/// comma, another name or the words of a notice cannot change what the sentence means.
struct NoticeSentences {
    /// The person who, according to a notice, has joined or left the chat.
    enum Subject {
        case member(String)
        /// Somebody whose name is not a member's.
        case other(String)
        /// The person who made the export, whom notices call "you".
        case exporter
    }

    /// The sentences for a departure. `#` stands for those who leave, and a leading `@` for whoever removes them.
    private static let departures: [String] = [
        "# left", "# left the group", "# was removed", "# were removed", "@ removed #",
        "# hat die Gruppe verlassen", "# hast die Gruppe verlassen", "# haben die Gruppe verlassen", "# wurde entfernt",
        "# wurdest entfernt", "@ hat # entfernt", "Du hast # entfernt",
        "# salió del grupo", "# salió", "@ eliminó a #", "Eliminaste a #", "Se eliminó a #",
        "# saiu", "# saiu do grupo", "@ removeu #",
        "# est parti", "# est partie", "# est parti(e)", "# a quitté le groupe", "@ a retiré #", "Vous avez retiré #",
        "# ha abbandonato", "# ha abbandonato il gruppo", "@ ha rimosso #", "Hai rimosso #",
        "# heeft de groep verlaten", "@ heeft # verwijderd", "@ hebt # verwijderd",
        "# покинул(-а) группу", "# вышел(-ла)", "@ удалил(-а) контакт #", "@ удалил(-а) #", "Вы удалили #",
    ]
    /// The sentences for a joining. A trailing `*` stands for any words.
    private static let arrivals: [String] = [
        "# joined*", "# was added", "# were added", "@ added #",
        "# ist *beigetreten", "# wurde hinzugefügt", "@ hat # hinzugefügt", "Du hast # hinzugefügt",
        "# se unió*", "@ añadió a #", "Añadiste a #", "Se añadió a #",
        "# entrou usando*", "@ adicionou #",
        "# a rejoint*", "@ a ajouté #", "Vous avez ajouté #",
        "@ ha aggiunto #", "Hai aggiunto #",
        "@ heeft # toegevoegd", "@ hebt # toegevoegd",
        "# присоединился(-ась)*", "@ добавил(-а) контакт #", "@ добавил(-а) #", "Вы добавили #",
    ]
    /// Phrases of the notices that name a person, and change no membership.
    private static let harmless: [String] = [
        " created group", " created this group", " created the group", " changed the subject", " changed the group",
        " changed this group", " changed the settings", " deleted this group's", " deleted the group description",
        "security code", " is a contact", " pinned a message", "disappearing messages", " message timer", " an admin",
        " started a call", " started a video call", " invite link was", " reset this group", " requested to join",
        " changed their phone number",
        " erstellt", " den Betreff", " den Gruppennamen", "Gruppenbild", "Gruppenbeschreibung", "Gruppeneinstellungen",
        "Sicherheitsnummer", " ist ein Kontakt", " eine Nachricht fixiert", "elbstlöschende", " hat dich hinzugefügt",
        " creó el grupo", " creó este grupo", " cambió el asunto", " cambió el nombre", " cambió la descripción",
        " cambió el ícono", " cambió el icono", "código de seguridad", " es un contacto", " te añadió",
        " criou o grupo", " criou este grupo", " mudou o nome", " mudou a imagem", " mudou a descrição",
        "código de segurança",
        " a créé le groupe", " a créé ce groupe", " a modifié le sujet", " a modifié la description",
        "code de sécurité",
        " vous a ajouté",
        " ha creato il gruppo", " ha creato questo gruppo", " ha cambiato l", "codice di sicurezza", " ti ha aggiunto",
        " aangemaakt", " het onderwerp", "groepsafbeelding", "groepsomschrijving", "beveiligingscode",
        " создал(-а) группу", " изменил(-а) тему", " изменил(-а) описание", " закрепил(-а) сообщение",
        "од безопасности",
    ]
    private static let conjunctions: [String] = [" and ", " und ", " y ", " e ", " et ", " en ", " и "]
    private static let you: Set<String> = ["you", "du", "dich", "você", "vous", "je", "jou", "u", "вы", "вас"]
    private static let firstToken: UInt32 = 0xf0000

    /// The members' names by their first character, the longest first.
    private var names: [Unicode.Scalar: [[Unicode.Scalar]]] = [:]

    init(names: some Sequence<String>) {
        for name in names.map({ Array($0.unicodeScalars) }).sorted(by: { $0.count > $1.count }) {
            if let first = name.first { self.names[first, default: []].append(name) }
        }
    }

    /// Returns whom a notice is about, and what it says about each of them.
    func subjects(of notice: String) -> [(Subject, Notice.Meaning)] {
        let (text, found) = replacingNames(in: notice)
        func members(in part: String) -> [Subject] {
            part.unicodeScalars.map { Int($0.value) - Int(Self.firstToken) }.filter(found.indices.contains)
                .map { .member(found[$0]) }
        }
        if Self.harmless.contains(where: { text.contains($0) }) { return [] }
        guard let (list, meaning) = Self.match(text.hasSuffix(".") ? text.dropLast() : text[...]) else {
            return members(in: text).map { ($0, .unknown) }
        }
        let items = Self.conjunctions.reduce(String(list)) { $0.replacing($1, with: ",") }.split(separator: ",")
        return items.map { String($0).trimmed }.filter { !$0.isEmpty }.flatMap { item -> [(Subject, Notice.Meaning)] in
            let named = members(in: item)
            if named.count == 1, item.unicodeScalars.count == 1 { return [(named[0], meaning)] }
            if Self.you.contains(item.lowercased()) { return [(.exporter, meaning)] }
            // "Bo Berg" is somebody other than the member Bo, but "Bo from the community" is not.
            let words = item.split(separator: " ").filter { members(in: String($0)).isEmpty }
            let isLongerName = !words.isEmpty && words.allSatisfy { $0.first?.isUppercase == true }
            return named.isEmpty || isLongerName ? [(.other(item), meaning)] : named.map { ($0, .unknown) }
        }
    }

    /// Returns the list of people in a sentence that is understood, and what has become of them.
    private static func match(_ text: Substring) -> (list: Substring, meaning: Notice.Meaning)? {
        // Any member can choose the words that a notice quotes, such as the group's name.
        guard !text.contains(where: "\"“”„«»".contains) else { return nil }
        for (patterns, meaning) in [(departures, Notice.Meaning.left), (arrivals, .joined)] {
            for pattern in patterns {
                if let list = list(in: text, pattern: pattern) { return (list, meaning) }
            }
        }
        return nil
    }

    private static func list(in text: Substring, pattern: String) -> Substring? {
        let before = pattern.prefix { $0 != "#" }
        let after = pattern.dropFirst(before.count + 1).split(separator: "*", omittingEmptySubsequences: false)
        guard let ending = after.last, text.hasSuffix(ending) else { return nil }
        var head = text.dropLast(ending.count)
        if after.count > 1 {
            guard let verb = head.firstRange(of: after[0]) else { return nil }
            head = head[..<verb.lowerBound]
        }
        if before.hasPrefix("@") { return head.firstRange(of: before.dropFirst()).map { head[$0.upperBound...] } }
        return head.hasPrefix(before) ? head.dropFirst(before.count) : nil
    }

    /// Returns the text with a token for each name, and the names in the order of their tokens.
    private func replacingNames(in text: String) -> (text: String, names: [String]) {
        let scalars = Array(text.unicodeScalars)
        func isInWord(_ index: Int) -> Bool {
            index > 0 && index < scalars.count && Self.isLetter(scalars[index - 1]) && Self.isLetter(scalars[index])
        }
        var result = ""
        var found: [String] = []
        var index = 0
        while index < scalars.count {
            let name = names[scalars[index]]?.first {
                scalars[index...].starts(with: $0) && !isInWord(index) && !isInWord(index + $0.count)
            }
            if let name, let token = Unicode.Scalar(Self.firstToken + UInt32(found.count)) {
                result.unicodeScalars.append(token)
                found.append(String(String.UnicodeScalarView(name)))
                index += name.count
            } else {
                result.unicodeScalars.append(scalars[index])
                index += 1
            }
        }
        return (result, found)
    }

    /// Letters from Hebrew (U+0590) on do not count, because their scripts attach other words to a name.
    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        scalar.value < 0x590 && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar))
    }
}
