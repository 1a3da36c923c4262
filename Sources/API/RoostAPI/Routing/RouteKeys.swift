internal import NIOCore
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostProtocol

/// The keys that a changing route accepts in its query and in its JSON body. Any other key is refused before the route
/// runs, because ignoring a misspelt option would report success for something else than was asked.
struct RouteKeys: Sendable {
    /// The keys of an object, or of each object in an array.
    struct Shape: Sendable {
        /// The keys that the route takes. A value without a shape is not checked, because it is no object or is free.
        var taken: [String: Shape?] = [:]
        /// The keys that the route only returns. They are accepted, so that a client can send back what it has read.
        var returned: Set<String> = []
    }

    /// No route has a longer key, in bytes. An error shows only this much of an unknown one.
    private static let maxKeyBytes: Int = 64

    var query: [String]
    /// Nil if the route takes no body.
    var body: Shape?

    /// - Throws: 400 with the first unknown key.
    func check(_ request: Request) throws(Problem) {
        if let unknown = request.items.names.first(where: { !$0.isEmpty && !query.contains($0) }) {
            throw .invalid(
                "there is no query parameter \(Self.shortened(unknown)): this route takes \(Self.listed(query))")
        }
        let text = request.body
        guard text.readableBytesView.contains(where: { $0 > UInt8(ascii: " ") }) else { return }
        let problem: Problem? = text.withUnsafeReadableBytes { bytes in
            if let root = try? JSONNode.root(of: bytes) { return Self.refusal(of: root, by: body ?? Shape(), at: []) }
            // A route that reads a body says itself what is wrong with it.
            return body == nil ? Problem(.badRequest, "invalid_json", "this route takes no body: leave it out") : nil
        }
        if let problem { throw problem }
    }

    /// - Parameter path: the keys that lead from the top of the body to the value.
    private static func refusal(of value: JSONNode, by shape: Shape, at path: [String]) -> Problem? {
        for object in value.elements({ $0 }) ?? [value] {
            for (name, member) in object.members ?? [] {
                let key = shortened(name.unquoted)
                guard let taken = shape.taken[key] else {
                    if shape.returned.contains(key) { continue }
                    let owner = path.isEmpty ? "this route" : path.joined(separator: ".")
                    return .invalid(
                        "there is no field \((path + [key]).joined(separator: ".")): "
                            + "\(owner) takes \(listed(Array(shape.taken.keys)))")
                }
                if let inner = taken, let problem = refusal(of: member, by: inner, at: path + [key]) { return problem }
            }
        }
        return nil
    }

    private static func shortened(_ key: String) -> String {
        key.utf8.count <= maxKeyBytes ? key : String(decoding: key.utf8.prefix(maxKeyBytes), as: UTF8.self) + "…"
    }

    private static func listed(_ keys: [String]) -> String {
        keys.isEmpty ? "none" : keys.sorted().joined(separator: ", ")
    }
}
