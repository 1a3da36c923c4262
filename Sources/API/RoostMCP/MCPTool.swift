internal import RoostProtocol

/// A tool of the MCP server: the description that agents see, and the function that runs it.
struct MCPTool: Sendable, JSONRecord {
    enum ValueType: String, Sendable {
        case string, integer, boolean
    }

    struct Parameter: Sendable {
        var name: String
        var type: ValueType = .string
        var meaning: String
    }

    var name: String
    var summary: String
    var writes: Bool = false
    var required: [Parameter] = []
    var optional: [Parameter] = []
    var run: @Sendable (Agent, JSONBody) async throws -> JSONText

    var parameters: [Parameter] { required + optional }

    /// Writes the tool's description for `tools/list`. The schema has no `additionalProperties`, because the client
    /// library `google-genai` fails on that keyword.
    func writeFields(to json: inout JSONText) {
        json.field("name", name)
        json.field("description", summary)
        json.object("inputSchema") { json in
            json.field("type", "object")
            json.object("properties") { json in
                for parameter in parameters {
                    json.object(parameter.name) {
                        $0.field("type", parameter.type.rawValue)
                        $0.field("description", parameter.meaning)
                    }
                }
            }
            json.field("required", required.map(\.name))
        }
        json.object("annotations") {
            $0.field("readOnlyHint", !writes)
            $0.field("destructiveHint", false)
        }
    }
}
