internal import RoostProtocol

/// A JSON value from a configuration file. Unlike with `JSONDecoder`, keys keep their order and duplicates are errors.
enum ConfigValue: Equatable, Sendable {
    case object([Member])
    case array([ConfigValue])
    case string(String)
    case integer(Int)
    /// A number with a fraction or an exponent, or beyond 64 bits.
    case number(Double)
    case bool(Bool)
    case null

    struct Member: Equatable, Sendable {
        var key: String
        var value: ConfigValue
    }

    /// For messages: what was found instead.
    var kind: String {
        switch self {
        case .object: "an object"
        case .array: "an array"
        case .string: "a string"
        case .integer, .number: "a number"
        case .bool: "a boolean"
        case .null: "null"
        }
    }
}

/// Builds a `ConfigValue`, for small files and the tokens of identity providers. Errors name line and column.
enum ConfigJSONParser {
    /// Each level scans its part of the text again.
    private static let maxDepth = 16

    struct SyntaxError: Error, Equatable {
        var line: Int
        var column: Int
        var reason: String
    }

    static func parse(_ bytes: [UInt8]) throws(SyntaxError) -> ConfigValue {
        do {
            return try bytes.withUnsafeBufferPointer { bytes throws(JSONError) in
                try value(.root(of: UnsafeRawBufferPointer(bytes)), depth: 0)
            }
        } catch {
            let lines = bytes.prefix(error.offset).split(
                separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
            throw SyntaxError(line: lines.count, column: (lines.last?.count ?? 0) + 1, reason: error.reason)
        }
    }

    private static func value(_ node: JSONNode, depth: Int) throws(JSONError) -> ConfigValue {
        guard depth <= maxDepth else { throw node.error("nested too deeply") }
        if let members = node.members {
            var keys: Set<String> = []
            return .object(
                try members.map { member throws(JSONError) in
                    let key = member.name.unquoted
                    guard keys.insert(key).inserted else { throw member.name.error("duplicate key \"\(key)\"") }
                    return .init(key: key, value: try value(member.value, depth: depth + 1))
                })
        }
        if let elements = node.elements({ $0 }) {
            return .array(try elements.map { element throws(JSONError) in try value(element, depth: depth + 1) })
        }
        if let text = node.number {
            guard let number = Double(json: node) else { throw node.error("the number is too large") }
            return Int(text).map(ConfigValue.integer) ?? .number(number)
        }
        return node.string.map(ConfigValue.string) ?? node.bool.map(ConfigValue.bool) ?? .null
    }
}
