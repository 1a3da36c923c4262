import Foundation
import Testing

@testable import RoostClient

@Suite struct RepeatPolicyTests {
    private struct Vector: Decodable {
        let repeatable: Bool
        let routes: [String]
    }

    private struct Reference: Decodable {
        let paths: [String: [String: JSONValue]]
    }

    private func read<Value: Decodable>(_ path: String) throws -> Value {
        let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        let file = tests.deletingLastPathComponent().appendingPathComponent(path)
        return try JSONDecoder().decode(Value.self, from: Data(contentsOf: file))
    }

    @Test func everyRequestIsRepeatedOnlyIfThatIsHarmless() throws {
        let vectors: [Vector] = try read("Clients/vectors/requests.json")
        let reference: Reference = try read("Web/reference/openapi.json")
        for (path, operations) in reference.paths where path.hasPrefix("/api/") {
            for method in ["GET", "POST", "PUT", "PATCH", "DELETE"] where operations[method.lowercased()] != nil {
                let route = "\(method) \(path)"
                let decided: Bool? = method == "GET" ? true : vectors.first { $0.routes.contains(route) }?.repeatable
                let expected = try #require(
                    decided as Bool?, "decide in requests.json whether \(route) may be repeated")
                #expect(RepeatPolicy.allows(method, path) == expected, "\(route)")
                #expect(RepeatPolicy.allows(method, path + "?a=b/c") == expected, "\(route)")
            }
        }
    }

    @Test func anUnknownPostIsSentOnce() {
        #expect(!RepeatPolicy.allows("POST", "/api/conversations/tea/something-new"))
    }
}
