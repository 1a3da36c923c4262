import Foundation
import RoostClient
import RoostModel

/// Writes any value as JSON with all its stored properties, so that a new one is compared without being named.
@MainActor final class ReflectedJSON {
    private static let maxRemembered = 20_000
    /// Reflection is slow, and devices show the same people and messages in many places.
    private var remembered: [AnyHashable: [(value: Any, text: String)]] = [:]

    static func object(_ texts: [String: String]) -> String {
        "{" + texts.map { "\"\($0.key)\":\($0.value)" }.joined(separator: ",") + "}"
    }

    func text(of value: Any) throws -> String {
        let kind: Any.Type = type(of: value)
        if kind == ChatUser.self, let user = value as? ChatUser { return try recall(user) }
        if kind == ChatMessage.self, let message = value as? ChatMessage { return try recall(message) }
        if kind == ChatSummary.self, let summary = value as? ChatSummary { return try recall(summary) }
        if kind == Bool.self || kind == Int.self || kind == UInt64.self { return "\(value)" }
        return try reflect(value)
    }

    private func recall<Value: Identifiable & Equatable>(_ value: Value) throws -> String {
        if let known = remembered[value.id]?.last(where: { $0.value as? Value == value }) { return known.text }
        if remembered.count > Self.maxRemembered { remembered = [:] }
        let text: String = try reflect(value)
        remembered[value.id, default: []].append((value, text))
        return text
    }

    private func reflect(_ value: Any) throws -> String {
        let mirror = Mirror(reflecting: value)
        switch mirror.displayStyle {
        case .optional: return try mirror.children.first.map { try text(of: $0.value) } ?? "null"
        case .collection: return try "[" + mirror.children.map { try text(of: $0.value) }.joined(separator: ",") + "]"
        case .set: return try encoded(mirror.children.map { "\($0.value)" }.sorted())
        case .class: return "null"
        default: break
        }
        switch value {
        case let string as String: return try encoded(string)
        case let json as JSONValue: return try encoded(json)
        case let date as Date: return "\(date.timeIntervalSince1970)"
        case let map as [AnyHashable: Any]:
            return try Self.object(Dictionary(uniqueKeysWithValues: map.map { ("\($0.key)", try text(of: $0.value)) }))
        case let described as any CustomStringConvertible: return try encoded(described.description)
        default:
            let fields = try mirror.children.enumerated().map { ($1.label ?? "\($0)", try text(of: $1.value)) }
            return try fields.isEmpty ? encoded("\(value)") : Self.object(Dictionary(uniqueKeysWithValues: fields))
        }
    }

    private func encoded(_ value: some Encodable) throws -> String {
        String(decoding: try JSONEncoder().encode(value), as: UTF8.self)
    }
}
