internal import Foundation
internal import RoostProtocol

/// Changes single values in a JSON text, and leaves the rest as its author has laid it out.
struct JSONEditor {
    enum Key: ExpressibleByStringLiteral {
        case name(String)
        case index(Int)

        init(stringLiteral name: String) { self = .name(name) }
    }

    private var bytes: [UInt8]

    init(_ text: String) { bytes = Array(text.utf8) }

    var text: String { String(decoding: bytes, as: UTF8.self) }

    /// Returns the value as it is written, or nil if there is none.
    func value(at path: [Key]) -> String? {
        withNode(at: path) { String(decoding: bytes[$0.range], as: UTF8.self) }
    }

    /// Replaces a value, or adds it together with any objects that lead to it.
    mutating func set(_ path: [Key], to json: String) {
        if let range = withNode(at: path, \.range) {
            bytes.replaceSubrange(range, with: json.utf8)
        } else if case .name(let name)? = path.last {
            let parent = Array(path.dropLast())
            if value(at: parent) == nil { set(parent, to: "{}") }
            insert("\(Console.json(name)): \(json)", into: parent)
        }
    }

    /// Adds an element to an array, which is created if there is none.
    mutating func append(_ json: String, to path: [Key]) {
        if value(at: path) == nil { set(path, to: "[]") }
        insert(json, into: path)
    }

    /// Appends an entry to an object or array. The entry gets a line of its own if the previous entry has one.
    private mutating func insert(_ entry: String, into path: [Key]) {
        guard let container = withNode(at: path, \.range) else { return }
        let entries = withNode(at: path) { node in
            node.members?.map { $0.name.range.lowerBound..<$0.value.range.upperBound } ?? node.elements(\.range) ?? []
        }
        guard let last = entries?.last else {
            bytes.insert(contentsOf: entry.utf8, at: container.lowerBound + 1)
            return
        }
        let space = Array(bytes[..<last.lowerBound].reversed().prefix { $0 <= UInt8(ascii: " ") }.reversed())
        let separator = space.contains(UInt8(ascii: "\n")) ? space : [UInt8(ascii: " ")]
        bytes.insert(contentsOf: [UInt8(ascii: ",")] + separator + entry.utf8, at: last.upperBound)
    }

    private func withNode<Value>(at path: [Key], _ body: (JSONNode) -> Value) -> Value? {
        bytes.withUnsafeBytes { text in
            var node = try? JSONNode.root(of: text)
            for key in path {
                switch key {
                case .name(let name): node = node?.members?.first { $0.name.unquoted == name }?.value
                case .index(let index): node = node?.elements { $0 }?.dropFirst(index).first
                }
            }
            return node.map(body)
        }
    }
}
