internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostProtocol

/// What a port's OpenAPI document says about the keys of its changing routes. Nodes read the document that they serve,
/// so a key is declared in one place, and the description cannot differ from what is accepted.
///
/// In a request's schema, an object without `properties`, or with `"additionalProperties": true`, may have any keys.
/// With `"additionalProperties": false`, even the keys that the route returns are refused.
struct APIDescription: Sendable {
    private var routes: [String: RouteKeys] = [:]

    /// Creates a description without routes.
    init() {}

    /// - Parameter path: the document's path from the repository's root.
    init(_ path: String, in source: WebSource) {
        guard let document = source.file(path)?.bytes else { return }
        routes = document.withUnsafeReadableBytes { (bytes: UnsafeRawBufferPointer) -> [String: RouteKeys] in
            guard let root = try? JSONNode.root(of: bytes) else { return [:] }
            let top = root.byName
            let reader = Reader(components: top["components"])
            var found: [String: RouteKeys] = [:]
            for (path, item) in top["paths"]?.byName ?? [:] {
                let operations = item.byName
                for (method, operation) in operations where method != "get" {
                    found[Self.name(method, path)] = reader.keys(
                        of: operation, readBy: method == "put" ? operations["get"] : nil)
                }
            }
            return found
        }
    }

    /// Returns nil for a route that is not checked. That is one that only reads, or one that reads its body itself,
    /// because others define the formats of those: incoming hooks, MCP and uploads.
    func keys(of route: Route) -> RouteKeys? {
        route.kind == .streaming ? nil : routes[Self.name(route.method.rawValue, route.path)]
    }

    /// Returns a name for a route that is the same however its parameters are written.
    private static func name(_ method: String, _ path: String) -> String {
        let components = path.split(separator: "/").map { $0.first == ":" || $0.first == "{" ? "*" : String($0) }
        return method.lowercased() + " " + components.joined(separator: "/")
    }
}

/// Reads operations and their schemas. It points into the document's bytes, and must not outlive them.
private struct Reader {
    private typealias Schema = [String: JSONNode]

    /// The most references and nested schemas that are followed, which ends a schema that contains itself.
    private static let maxDepth: Int = 16

    private var referenced: [String: Schema] = [:]

    init(components: JSONNode?) {
        for (kind, entries) in components?.byName ?? [:] {
            for (name, entry) in entries.byName { referenced["#/components/\(kind)/\(name)"] = entry.byName }
        }
    }

    /// - Parameter reading: the operation that reads what this one replaces.
    func keys(of operation: JSONNode, readBy reading: JSONNode?) -> RouteKeys {
        let fields = operation.byName
        let parameters = (fields["parameters"]?.items ?? []).map(resolved)
        let query = parameters.filter { $0["in"]?.string == "query" }.compactMap { $0["name"]?.string }
        guard let schema = fields["requestBody"].flatMap(jsonSchema) else { return RouteKeys(query: query, body: nil) }
        let returned = [operation, reading].compactMap { $0?.byName["responses"]?.byName["200"].flatMap(jsonSchema) }
        return RouteKeys(query: query, body: shape(taking: [schema], returning: returned) ?? RouteKeys.Shape())
    }

    /// Returns nil if the value is no object, or may have any keys.
    private func shape(taking: [JSONNode], returning: [JSONNode], depth: Int = 0) -> RouteKeys.Shape? {
        let schemas = taking.flatMap { alternatives(of: $0) }
        let allowsOthers = schemas.compactMap { $0["additionalProperties"].map { $0.bool != false } }
        guard depth < Self.maxDepth, schemas.contains(where: { $0["properties"] != nil }), !allowsOthers.contains(true)
        else { return nil }
        let returned = allowsOthers.isEmpty ? properties(of: returning.flatMap { alternatives(of: $0) }) : [:]
        var found = RouteKeys.Shape()
        for (key, values) in properties(of: schemas) {
            found.taken.updateValue(
                shape(taking: values, returning: returned[key] ?? [], depth: depth + 1), forKey: key)
        }
        found.returned = Set(returned.keys).subtracting(found.taken.keys)
        return found
    }

    /// Returns a schema together with those that it combines, and those of an array's items.
    private func alternatives(of node: JSONNode, depth: Int = 0) -> [Schema] {
        guard depth < Self.maxDepth else { return [] }
        let schema = resolved(node)
        var parts: [JSONNode] = ["allOf", "anyOf", "oneOf"].flatMap { schema[$0]?.items ?? [] }
        if let item = schema["items"] { parts.append(item) }
        return [schema] + parts.flatMap { alternatives(of: $0, depth: depth + 1) }
    }

    private func properties(of schemas: [Schema]) -> [String: [JSONNode]] {
        var found: [String: [JSONNode]] = [:]
        for schema in schemas {
            for (key, value) in schema["properties"]?.byName ?? [:] { found[key, default: []].append(value) }
        }
        return found
    }

    /// Returns the schema of a request's or a response's JSON.
    private func jsonSchema(of body: JSONNode) -> JSONNode? {
        resolved(body)["content"]?.byName["application/json"]?.byName["schema"]
    }

    private func resolved(_ node: JSONNode) -> Schema {
        let fields = node.byName
        return fields["$ref"]?.string.flatMap { referenced[$0] } ?? fields
    }
}

extension JSONNode {
    fileprivate var byName: [String: JSONNode] {
        Dictionary((members ?? []).map { ($0.name.unquoted, $0.value) }, uniquingKeysWith: { first, _ in first })
    }

    fileprivate var items: [JSONNode] { elements { $0 } ?? [] }
}
