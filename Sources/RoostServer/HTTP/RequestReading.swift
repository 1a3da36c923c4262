internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostModel
internal import RoostProtocol

extension Request {
    /// Decodes the body as a JSON object.
    /// - Throws: 415 if a web page sends another content type; 400 naming the wrong or duplicate field.
    func json<Body: Decodable>(_ type: Body.Type) throws -> Body {
        guard let value = try optionalJSON(type) else {
            throw Problem(.badRequest, "invalid_json", "the body must be a JSON object")
        }
        return value
    }

    /// Like `json`, but returns nil if there is no body.
    func optionalJSON<Body: Decodable>(_ type: Body.Type) throws -> Body? {
        guard head.headers["origin"].isEmpty || head.headers.isJSON else { throw Problem.notJSON }
        return try Self.decode(type, body)
    }

    private static func decode<Body: Decodable>(_ type: Body.Type, _ bytes: ByteBuffer) throws -> Body? {
        guard bytes.readableBytes > 0 else { return nil }
        do {
            if let name = try JSONBody.duplicate(in: bytes) { throw Problem.invalid("duplicate field \(name)") }
        } catch let flaw as FrameError {
            throw Problem(.badRequest, "invalid_json", "the body is not a JSON object: \(flaw.detail)")
        }
        do {
            return try JSONDecoder().decode(type, from: Data(bytes.readableBytesView))
        } catch let error as DecodingError {
            throw Problem(error)
        }
    }

    func query(_ name: String) -> String? { items[name] }

    /// A query parameter that is a whole number in `range`.
    func query<Number: FixedWidthInteger>(_ name: String, in range: ClosedRange<Number>) throws(Problem) -> Number? {
        guard let text = query(name) else { return nil }
        guard let number = Number(text), range.contains(number) else {
            throw .invalid("\(name) must be a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// A query parameter that is an id.
    func id<Kind>(_ name: String, _ type: Identifier<Kind>.Type) throws(Problem) -> Identifier<Kind>? {
        guard let text = query(name), !text.isEmpty else { return nil }
        guard let id = Identifier<Kind>(text) else { throw .invalid("\(name) must be a UUID") }
        return id
    }

    /// Ids separated by commas, each once, sorted.
    func ids<Kind>(_ name: String, _ type: Identifier<Kind>.Type, atMost limit: Int) throws(Problem)
        -> [Identifier<Kind>]
    {
        guard let text = query(name), !text.isEmpty else { return [] }
        return try RoostServer.ids(text.split(separator: ",").map(String.init), name, atMost: limit)
    }

    /// Ids or usernames, likewise.
    func users(_ name: String, atMost limit: Int) throws(Problem) -> [UserID] {
        guard let text = query(name), !text.isEmpty else { return [] }
        return try RoostServer.users(text.split(separator: ",").map(String.init), name, atMost: limit)
    }
}

private struct FieldName: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }
    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
}

extension Decoder {
    /// Refuses unknown fields, for bodies in which a typo would silently change the meaning.
    func refuseFields<Key: CodingKey>(notIn keys: Key.Type) throws {
        let names = try container(keyedBy: FieldName.self).allKeys.map(\.stringValue)
        if let unknown = names.sorted().first(where: { Key(stringValue: $0) == nil }) {
            throw Problem.invalid("there is no field \(unknown)")
        }
    }
}

/// Users as written in a list, by id or username; each once, sorted.
func users(_ texts: [String], _ name: String, atMost limit: Int) throws(Problem) -> [UserID] {
    guard texts.count <= limit else { throw .invalid("\(name) may hold at most \(limit) users") }
    var found: Set<UserID> = []
    for text in texts {
        guard let user = UsernameRules.userID(named: text) else {
            throw .invalid("\(name) holds something that is neither a user's id nor a username")
        }
        found.insert(user)
    }
    return found.sorted()
}

/// Ids as written in a list, each once, sorted.
func ids<Kind>(_ texts: [String], _ name: String, atMost limit: Int) throws(Problem) -> [Identifier<Kind>] {
    guard texts.count <= limit else { throw .invalid("\(name) may hold at most \(limit) ids") }
    var found: Set<Identifier<Kind>> = []
    for text in texts {
        guard let id = Identifier<Kind>(text) else { throw .invalid("\(name) contains something that is not a UUID") }
        found.insert(id)
    }
    return found.sorted()
}

extension APIContext {
    /// An id in the path.
    func id<Kind>(_ name: String, _ type: Identifier<Kind>.Type = Identifier<Kind>.self) throws(Problem)
        -> Identifier<Kind>
    {
        guard let text = parameters[name[...]], let id = Identifier<Kind>(String(text)) else {
            throw .invalid("\(name) must be a UUID")
        }
        return id
    }

    /// A message in the path.
    func seq(_ name: String) throws(Problem) -> UInt64 {
        guard let seq = parameters[name[...]].flatMap({ UInt64($0) }), Message.seqs.contains(seq) else {
            throw .invalid("\(name) must be a positive whole number")
        }
        return seq
    }

    /// A user in the path, by id or username.
    func user(_ name: String) throws(Problem) -> UserID {
        guard let text = parameters[name[...]]?.removingPercentEncoding, let user = UsernameRules.userID(named: text)
        else { throw .invalid("\(name) must be a user's id or username") }
        return user
    }
}

extension Problem {
    init(_ error: DecodingError) {
        switch error {
        case .keyNotFound(let key, let context):
            self = .missing(Self.field(context.codingPath + [key]))
        case .valueNotFound(_, let context), .typeMismatch(_, let context):
            guard !context.codingPath.isEmpty else {
                self.init(.badRequest, "invalid_json", "the body must be a JSON object")
                return
            }
            self = .invalid("\(Self.field(context.codingPath)) has the wrong type")
        case .dataCorrupted(let context):
            guard !context.codingPath.isEmpty else {
                self.init(.badRequest, "invalid_json", "the body is not valid JSON")
                return
            }
            self = .invalid("\(Self.field(context.codingPath)) has a wrong value")
        @unknown default: self.init(.badRequest, "invalid_json", "the body is not as expected")
        }
    }

    private static func field(_ path: [any CodingKey]) -> String {
        path.map { $0.intValue.map { "[\($0)]" } ?? $0.stringValue }.joined(separator: ".")
            .replacing(".[", with: "[")
    }
}
