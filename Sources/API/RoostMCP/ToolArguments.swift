internal import NIOCore
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

extension MCPTool {
    /// Fields that are ignored. The automation tool n8n adds them from its workflow to the model's arguments, along
    /// with `"action":"sendMessage"`.
    private static let clientFields: Set<String> = ["toolCallId", "tool", "sessionId", "chatInput"]

    /// Returns the arguments of a tool call, converted to their declared types. An unknown argument is refused, because
    /// ignoring a filter or an option would report success for something that was not asked.
    func arguments(of call: JSONBody) throws -> JSONBody {
        let given: JSONBody
        if let encoded: String = call["arguments"] {
            given = try encoded.isEmpty ? JSONBody() : JSONBody(ByteBuffer(string: encoded))
        } else {
            given = try call.optional("arguments") ?? JSONBody()
        }
        let known = parameters.map(\.name)
        for field in given.names where !known.contains(field) && !Self.clientFields.contains(field) {
            if given.isBlank(field) || field == "action" && given.literal(field) == "sendMessage" { continue }
            throw Problem.invalid("there is no field \(field): \(name) takes only \(known.joined(separator: ", "))")
        }
        let converted = JSONText.object { json in
            for parameter in required + optional.filter({ !$0.isPlaceholder(in: given) }) {
                parameter.copy(from: given, to: &json)
            }
        }
        return try JSONBody(converted.bytes)
    }
}

extension MCPTool.Parameter {
    /// Returns whether the argument is only a placeholder. Some models fill every optional argument with an empty text
    /// or 0. A 0 is a real value only for the seq `after`, and only if `before` is not given.
    fileprivate func isPlaceholder(in given: JSONBody) -> Bool {
        if given.isBlank(name) { return true }
        if type == .string { return given[name] as Double? == 0 }
        if ["null", "None"].contains(given.literal(name)) { return true }
        return given.wholeNumber(name) == 0 && (name != "after" || given.wholeNumber("before") != nil)
    }

    /// Copies the argument, converted to its declared type. A value that cannot be converted is copied unchanged, so
    /// that the tool refuses it with an error that names the argument.
    fileprivate func copy(from given: JSONBody, to json: inout JSONText) {
        guard let text = given.literal(name) else { return }
        if type == .integer, let number = given.wholeNumber(name) {
            json.field(name, number)
        } else if type == .boolean, let flag = text == "1" ? true : Bool(text.lowercased()) {
            json.field(name, flag)
        } else if type == .string, given[name] as Double? != nil {
            json.field(name, text)
        } else {
            json.field(name, given[name] as ByteBuffer?)
        }
    }
}

extension JSONBody {
    func seq(_ name: StaticString, from lowest: UInt64 = 1) throws -> UInt64? {
        let seq: UInt64? = try optional(name)
        guard seq.map((lowest...Message.seqs.upperBound).contains) ?? true else {
            throw Problem.invalid("\(name) must be the seq of a message")
        }
        return seq
    }

    func cursor<Place>(_ parse: (String) -> Place?) throws -> Place? {
        guard let text: String = try optional("cursor") else { return nil }
        guard let place = parse(text) else {
            throw Problem.invalid("cursor must be the next_cursor of an earlier page")
        }
        return place
    }

    /// Returns the argument `limit`, or else the default. A limit above `most` is lowered and not refused, because the
    /// tool's result says how to continue.
    func limit(atMost most: Int, usually usual: Int? = nil) throws -> Int {
        let given: UInt64? = try optional("limit")
        return min(given.map { Int(clamping: $0) } ?? usual ?? most, most)
    }

    /// Returns a field as text: the content of a string, or the JSON of any other value.
    fileprivate func literal(_ name: String) -> String? {
        self[name] as String? ?? (self[name] as ByteBuffer?).map { String(buffer: $0) }
    }

    fileprivate func isBlank(_ name: String) -> Bool {
        (self[name] as String?)?.isEmpty ?? (literal(name) ?? "null" == "null")
    }

    fileprivate func wholeNumber(_ name: String) -> UInt64? {
        literal(name).flatMap { text in UInt64(text) ?? Double(text).flatMap { UInt64(exactly: $0) } }
    }
}
