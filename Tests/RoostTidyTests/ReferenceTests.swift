import Foundation
import Testing

/// The documents in `Web/reference` describe the frames that the code has; `RouteReferenceTests` sees to the routes.
/// `Tests/System/Reference/check.py` compares them with the answers of a running node.
@Suite struct ReferenceTests {
    private static let openAPI = ["openapi.json", "admin/openapi.json"]

    private func object(_ file: String, _ keys: String...) throws -> [String: [String: Any]] {
        var value: Any? = try JSONSerialization.jsonObject(with: Data(SourceTree.text("Web/reference/\(file)").utf8))
        for key in keys { value = (value as? [String: Any])?[key] }
        return try #require(value as? [String: [String: Any]])
    }

    /// The lines of all source files below these modules or their folders that contain `word`.
    private func lines(with word: String, in folders: String...) throws -> String {
        try SourceTree.sources.filter { file in folders.contains { file.path.has("/\($0)/") } }
            .flatMap { try SourceTree.text($0.path).split(separator: "\n") }.filter { $0.contains(word) }
            .joined(separator: "\n")
    }

    private func compare(_ code: Set<String>, _ described: Set<String>) {
        for item in code.subtracting(described).sorted() { Issue.record("Web/reference does not describe \(item)") }
        for item in described.subtracting(code).sorted() { Issue.record("Web/reference: there is no \(item)") }
    }

    @Test func everyFrameIsDescribed() throws {
        let lists = try lines(with: "static var ops", in: "RoostProtocol")
        let parsed = lists.matches(of: /"([\w.]+)"/).map { String($0.1) }
        // Only clients write the op of a change. The server names the change by its kind.
        let frames = try SourceTree.sources.filter { $0.path.hasPrefix("Sources/Chat/RoostProtocol") }
            .map { try SourceTree.text($0.path) }.filter { !$0.contains("static var kind") }
        let writers =
            try frames.joined() + lines(with: "\"op", in: "RoostProtocol", "RoostNode")
            + lines(with: "var op:", in: "RoostAPI")
        let written = writers.matches(of: /(?:"op\\?":\\?|var op: String \{ )"([\w.]+)/).map { String($0.1) }
        let described = try object("asyncapi.json", "channels", "session", "messages").keys
        compare(Set(parsed.map { "client.\($0)" } + written.map { "server.\($0)" }), Set(described))
    }

    @Test func everyFieldOfAFrameIsNamed() throws {
        let described = Set(try SourceTree.text("Web/reference/asyncapi.json").split(separator: "\""))
        let written = Set(
            try lines(
                with: "field(", in: "RoostProtocol/Client", "RoostProtocol/Polls", "RoostProtocol/Threads",
                "RoostProtocol/VoiceCalls", "RoostProtocol/Revisions"
            )
            .matches(of: /field\("(\w+)"/).map { $0.1 })
        #expect(written.count > 40)
        #expect(written.subtracting(described).isEmpty)
    }

    /// Each document stands alone, so that any tool can load it.
    @Test func schemasOfTheSameNameAreTheSame() throws {
        var seen: [String: Data] = [:]
        for file in Self.openAPI + ["asyncapi.json"] {
            for (name, schema) in try object(file, "components", "schemas") {
                let text = try JSONSerialization.data(withJSONObject: schema, options: .sortedKeys)
                #expect(seen[name, default: text] == text, "\(name) differs in \(file)")
                seen[name] = text
            }
        }
    }
}
