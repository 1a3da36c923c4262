internal import Foundation
internal import NIOCore
internal import NIOHTTP1
package import RoostHTTPServer
package import RoostModel
internal import RoostNode
package import RoostProtocol

extension Request {
    /// The body as a JSON object. Its errors become a 400 that names the field.
    /// - Throws: 415 if a web page sends another content type.
    package func json(mayBeEmpty: Bool = false) throws(Problem) -> JSONBody {
        guard head.headers["origin"].isEmpty || head.headers.isJSON else { throw .notJSON }
        if mayBeEmpty, body.readableBytes == 0 { return JSONBody() }
        let json: JSONBody
        do { json = try JSONBody(body) } catch {
            throw Problem(.badRequest, "invalid_json", "the body is not a JSON object: \(error.detail)")
        }
        if let name = json.duplicate { throw .invalid("duplicate field \(name)") }
        return json
    }

    package func query(_ name: String) -> String? { items[name] }

    /// A query parameter that is a whole number in `range`.
    package func query<Number: FixedWidthInteger>(_ name: String, in range: ClosedRange<Number>) throws(Problem)
        -> Number?
    {
        guard let text = query(name) else { return nil }
        guard let number = Number(text), range.contains(number) else {
            throw .invalid("\(name) must be a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// A query parameter that is true or false. It is false if it is absent.
    func flag(_ name: String) throws(Problem) -> Bool {
        guard let isOn = Bool(query(name) ?? "false") else { throw .invalid("\(name) must be true or false") }
        return isOn
    }

    /// A query parameter that is an id.
    package func query<Kind>(_ name: String, as type: Identifier<Kind>.Type) throws(Problem) -> Identifier<Kind>? {
        guard let text = query(name), !text.isEmpty else { return nil }
        guard let id = Identifier<Kind>(text) else { throw .invalid("\(name) must be a UUID") }
        return id
    }

    /// Ids separated by commas, each once, sorted.
    package func ids<Kind>(_ name: String, _ type: Identifier<Kind>.Type, atMost limit: Int) throws(Problem)
        -> [Identifier<Kind>]
    {
        guard let text = query(name), !text.isEmpty else { return [] }
        return try RoostAPI.ids(text.split(separator: ",").map(String.init), name, atMost: limit)
    }

    /// Ids or usernames, likewise.
    func users(_ name: String, atMost limit: Int, at node: any NodeService) async throws -> [UserID] {
        guard let text = query(name), !text.isEmpty else { return [] }
        let written: [String] = text.split(separator: ",").map(String.init)
        return try await UserList(written, in: name, atMost: limit, at: node).users
    }

    /// An id in the path.
    package func id<Kind>(_ name: String) throws(Problem) -> Identifier<Kind> {
        guard let text = parameters[name], let id = Identifier<Kind>(text) else {
            throw .invalid("\(name) must be a UUID")
        }
        return id
    }

    /// A message in the path.
    package func seq(_ name: String) throws(Problem) -> UInt64 {
        guard let seq = parameters[name].flatMap({ UInt64($0) }), Message.seqs.contains(seq) else {
            throw .invalid("\(name) must be a positive whole number")
        }
        return seq
    }

    package func pathText(_ name: String) -> String? { parameters[name]?.removingPercentEncoding }

    /// A user in the path, by id or username. A linked `issuer:subject` means the account that it is linked to.
    package func user(_ name: String) throws(Problem) -> UserID {
        guard let text = pathText(name), let user = names.userID(named: text)
        else { throw .invalid("\(name) must be a user's id or username") }
        return user
    }
}

/// Ids as written in a list, each once, sorted.
package func ids<Kind>(_ texts: [String], _ name: String, atMost limit: Int) throws(Problem) -> [Identifier<Kind>] {
    guard texts.count <= limit else { throw .invalid("\(name) may hold at most \(limit) ids") }
    let ids = texts.compactMap { Identifier<Kind>($0) }
    guard ids.count == texts.count else { throw .invalid("\(name) contains something that is not a UUID") }
    return Set(ids).sorted()
}
