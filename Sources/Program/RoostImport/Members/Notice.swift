/// An entry of a WhatsApp or Telegram export that is no message, and that may say who has left or joined the chat.
struct Notice {
    enum Content {
        /// WhatsApp's sentence, in the language of the phone.
        case sentence(String)
        /// Telegram's entry about one person. It has their id only if they have acted themselves.
        case person(name: String, id: String?, Meaning)
    }

    /// What a notice says about one person.
    enum Meaning {
        case left
        case joined
        /// Somebody has left, who may be this person.
        case mayHaveLeft
        /// The notice names the person, and is not understood.
        case unknown
    }

    var content: Content
    /// The notice's time, in microseconds since 1970.
    var time: Int64
    /// The `offset` of the message above the notice in the file, or -1. It orders entries that have the same time.
    var offset: Int
    var line: Int
}

extension Chat {
    /// Adds a notice that follows the messages that have been read so far.
    mutating func add(_ content: Notice.Content, at time: Int64, line: Int) {
        notices.append(Notice(content: content, time: time, offset: entries.last?.offset ?? -1, line: line))
    }

    /// Returns the number of messages before a notice. The messages must be sorted.
    func position(of notice: Notice) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            let isBefore = (entries[middle].time, entries[middle].offset) <= (notice.time, notice.offset)
            if isBefore { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
