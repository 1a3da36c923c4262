/// Finds the JSON in the `payload` field of a form, which is URL-encoded or multipart.
enum SlackForm {
    private typealias Bytes = ArraySlice<UInt8>

    static func payload(in body: [UInt8]) -> JSON? {
        if body.starts(with: "--".utf8) { return multipartField(in: body).flatMap(LenientJSON.object) }
        let name = Array("payload=".utf8)
        // `curl -d` does not URL-encode its data, so the field may hold raw JSON.
        if body.starts(with: name + "{".utf8), let json = LenientJSON.object(in: Array(body.dropFirst(name.count))) {
            return json
        }
        let field = body.split(separator: UInt8(ascii: "&")).first { $0.starts(with: name) }
        return field.flatMap { LenientJSON.object(in: percentDecoded($0.dropFirst(name.count))) }
    }

    /// Returns the `payload` field of a multipart body. The body's first line is the boundary, so the request's headers
    /// are not needed.
    private static func multipartField(in body: [UInt8]) -> [UInt8]? {
        let lines: [Bytes] = body.split(separator: 0x0a, omittingEmptySubsequences: false).map {
            $0.last == 0x0d ? $0.dropLast() : $0
        }
        guard let boundary = lines.first else { return nil }
        for part in lines.split(whereSeparator: { $0.starts(with: boundary) }) {
            let headers = part.prefix { !$0.isEmpty }
            let isPayload = headers.flatMap { $0.split(separator: UInt8(ascii: ";")) }.contains { parameter in
                parameter.filter { !" \"".utf8.contains($0) }.elementsEqual("name=payload".utf8)
            }
            if isPayload { return Array(part.dropFirst(headers.count + 1).joined(separator: [0x0a])) }
        }
        return nil
    }

    /// Decodes a URL-encoded value to bytes, which need not be UTF-8. A percent sign without two hex digits is kept.
    private static func percentDecoded(_ value: Bytes) -> [UInt8] {
        var bytes: [UInt8] = []
        var rest = value
        while let byte = rest.popFirst() {
            let digits = rest.prefix(byte == UInt8(ascii: "%") ? 2 : 0).compactMap {
                Character(Unicode.Scalar($0)).hexDigitValue
            }
            if digits.count == 2 {
                bytes.append(UInt8(digits[0] * 16 + digits[1]))
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: " ") : byte)
            }
        }
        return bytes
    }
}
