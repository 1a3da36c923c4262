internal import RoostHTTPServer

/// The path of a route, in which a component such as `:id` matches anything.
struct PathPattern: Sendable, Equatable {
    fileprivate enum Part: Equatable {
        case literal(String)
        case parameter(String)
    }

    fileprivate let parts: [Part]

    init(_ path: String) {
        parts = Self.components(of: path[...]).map {
            $0.hasPrefix(":") ? .parameter(String($0.dropFirst())) : .literal($0)
        }
    }

    static func components(of path: Substring) -> [String] { path.parts(between: "/").map { String($0) } }

    /// A 1 for each parameter and a 0 for each literal component. Sorting patterns by this array puts literal
    /// components before parameters.
    var wildcards: [Int] { parts.map { if case .parameter = $0 { 1 } else { 0 } } }

    func matches(_ components: [String]) -> Bool {
        // The components are compared from the end, because that is where paths differ most.
        components.count == parts.count
            && parts.indices.reversed().allSatisfy {
                if case .literal(let text) = parts[$0] { text == components[$0] } else { true }
            }
    }
}

/// The values that a request's path has for its route's parameters, such as `:id`.
package struct PathParameters: Sendable {
    var pattern: PathPattern?
    var components: [String] = []

    package subscript(name: String) -> Substring? {
        pattern?.parts.firstIndex(of: .parameter(name)).map { components[$0][...] }
    }
}
