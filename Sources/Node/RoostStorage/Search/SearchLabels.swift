internal import NIOCore
internal import RoostChat
internal import RoostModel
internal import RoostStorageAPI

/// Encodes a message's sender, its mentions and its parts (a file, poll or link) as *labels*, which the search index
/// stores like words. So filters can use the index too. Each label begins with a control character that no word
/// contains.
enum SearchLabels {
    fileprivate enum Sign: UInt8 {
        case sender = 1
        case mention = 2
        case part = 3

        var text: String { String(Unicode.Scalar(rawValue)) }
    }

    static func write(of send: SendCommand, into buffer: inout ByteBuffer) {
        write(.sender, send.sender.uuid.low, into: &buffer)
        for user in send.details?.mentions ?? [] { write(.mention, user.uuid.low, into: &buffer) }
        for part in SearchFilter.Part.allCases where part.isIn(send.content, send.details) {
            write(.part, UInt64(part.rawValue), into: &buffer)
        }
    }

    /// Writes a label: a space, the sign, and three letters that encode 18 bits of the value. Users may share a label,
    /// which is harmless, because every message that the index finds is checked against the filter.
    private static func write(_ sign: Sign, _ bits: UInt64, into buffer: inout ByteBuffer) {
        let letters: UInt32 = UInt32(truncatingIfNeeded: bits) & 0x3f3f3f | 0x404040
        buffer.writeMultipleIntegers(UInt8(ascii: " "), UInt32(sign.rawValue) << 24 | letters)
    }

    fileprivate static func forms(_ sign: Sign, anyOf values: [UInt64]) -> WordForms {
        let labels: [String] = values.map {
            var buffer = ByteBuffer()
            write(sign, $0, into: &buffer)
            return String(String(buffer: buffer).dropFirst())
        }
        return WordForms(anyOf: labels, core: sign.text)
    }
}

extension SearchFilter {
    /// The labels that a message must have to pass the filter. For each element, the message needs one of its forms.
    var labels: [WordForms] {
        [
            part.map { SearchLabels.forms(.part, anyOf: [UInt64($0.rawValue)]) },
            mentioned.map { SearchLabels.forms(.mention, anyOf: [$0.uuid.low, UserID.everybody.uuid.low]) },
            sender.map { SearchLabels.forms(.sender, anyOf: [$0.uuid.low]) },
        ].compactMap(\.self)
    }

    func passes(_ message: Message) -> Bool {
        let isMentioned: Bool? = mentioned.map { user in
            message.sender != user && message.details?.mentions.contains { $0 == user || $0 == .everybody } == true
        }
        return message.state?.isDeleted != true && message.sentAt >= after && sender ?? message.sender == message.sender
            && isMentioned != false && part?.isIn(message.content, message.details) != false
    }
}

extension SearchFilter.Part {
    /// The ways in which a link can begin in a message's JSON, which may have a backslash before each slash.
    private static let linkStarts: [[UInt8]] = ["http:/", "https:/", "http:\\/", "https:\\/", "www."].map {
        Array($0.utf8)
    }

    fileprivate func isIn(_ content: ByteBuffer, _ details: MessageDetails?) -> Bool {
        switch self {
        case .file: details?.attachments.isEmpty == false
        case .poll: details?.poll != nil
        case .link:
            content.withUnsafeReadableBytes { json in
                json.indices.dropLast(4).contains { place in
                    // The first comparison is a cheap filter: in both "http" and "www", the second and third letters
                    // are equal.
                    json[place + 1] == json[place + 2]
                        && Self.linkStarts.contains { json[place...].starts(with: $0) { $0 | 0x20 == $1 | 0x20 } }
                }
            }
        }
    }
}
