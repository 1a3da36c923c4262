import NIOCore
import NIOHTTP1
import RoostImport
import RoostProtocol

@testable import RoostAPI
@testable import RoostMCP

/// The body that an incoming hook or an agent sends. The values of an agent's headers may follow, each after a zero byte.
enum FuzzedProgram {
    private static let headerNames: [String] = ["mcp-method", "mcp-name", "mcp-protocol-version"]
    /// It has the arguments of a search, which are of all three types.
    private static let tool = MCPTool(
        name: "search", summary: "",
        optional: ["query", "from", "has", "after", "before"].map { .init(name: $0, meaning: "") }
            + [.init(name: "mentions", type: .boolean, meaning: ""), .init(name: "limit", type: .integer, meaning: "")]
    ) { _, _ in .object { _ in } }

    static func flaw(in body: [UInt8]) -> String? {
        flaw(inAgentRequest: body) ?? flaw(inHookBody: body) ?? flaw(inMentions: String(decoding: body, as: UTF8.self))
    }

    private static func flaw(inAgentRequest input: [UInt8]) -> String? {
        let parts = input.split(separator: 0, omittingEmptySubsequences: false)
        let values: [String] = parts.dropFirst().map { String(decoding: $0, as: UTF8.self) }
        guard let message = try? MCPMessage(ByteBuffer(bytes: parts[0])),
            (try? message.check(HTTPHeaders(Array(zip(headerNames, values))))) != nil
        else { return nil }
        guard values.isEmpty || values[0] == message.method else {
            return "a header that names another method is accepted"
        }
        return flaw(inCall: message.parameters)
    }

    private static func flaw(inCall call: JSONBody) -> String? {
        guard let arguments = try? tool.arguments(of: call) else { return nil }
        if let limit = try? arguments.limit(atMost: 50), !(1...50).contains(limit) { return "the limit is \(limit)" }
        guard let terms = try? SearchTerms(arguments) else { return nil }
        return terms.after ?? 0 < 0 || terms.before ?? 1 <= 0 ? "a time is before 1970" : nil
    }

    private static func flaw(inMentions text: String) -> String? {
        let scanner = MentionScanner(text)
        let found: [Int] = scanner.mentioned(
            usernames: [("ann", 1)], displayNames: [("Ann Lee", 2), ("田中", 3), ("ß @ann", 4), ("Bo", 5), ("bo", 6)])
        if found.count > scanner.words.count { return "there are more mentions than @ signs" }
        return found.contains { $0 >= 5 } ? "a name that two have mentions one of them" : nil
    }

    private static func flaw(inHookBody body: [UInt8]) -> String? {
        guard let payload = SlackPayload(body) else { return nil }
        if payload.text.utf8.count > 16 * body.count { return "the text is much longer than the body" }
        return payload.color?.dropFirst().allSatisfy(\.isHexDigit) == false ? "the colour is none" : nil
    }

    static func flaw(inText text: String) -> String? {
        let body = Array(JSONText.object { $0.field("text", text) }.bytes.readableBytesView)
        return flaw(inHookBody: body) ?? flaw(in: Array(text.utf8))
    }
}
