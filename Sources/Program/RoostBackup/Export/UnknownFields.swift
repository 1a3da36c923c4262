internal import RoostProtocol

/// Finds and counts the fields in an import file that the import does not know, so that its report can name them. A
/// field is known if the `ExportLine` type that decodes its line has a property for it.
struct UnknownFields: Sendable {
    private struct Field: Hashable {
        var owner: String
        var name: String
    }

    /// The most distinct fields that are counted separately. Further names are counted together.
    private static let maxFields = 1_000

    /// The known field names for each *owner*, which is a kind of line or of nested object.
    private var known: [String: Set<String>] = [:]
    private var found: [Field: (line: Int, count: Int)] = [:]

    mutating func find<Line: ExportLine>(in body: JSONBody, readAs given: Line, line: Int) {
        var others: Set<String> = ["record"]
        if let message = given as? MessageLine {
            // These fields have no property, but are not lost: they are read from the raw JSON, or the cluster
            // calculates them again.
            others.formUnion(["content", "meta", "number", "revision"] + lineExtensions.flatMap(\.messageFields))
            if message.reactionsByUser != nil { others.formUnion(["reactions", "my_reactions"]) }
            find(in: "attachments", of: body, readAs: message.attachments?.first, line: line)
            find(in: "reactions_by_user", of: body, readAs: message.reactionsByUser?.first, line: line)
        }
        if given is MemberLine { others.formUnion(lineExtensions.flatMap(\.memberFields)) }
        find(in: "memberships", of: body, readAs: (given as? MemberLine)?.memberships?.first, line: line)
        count(body.names.filter { !others.contains($0) }, of: "a \(Line.record)", readAs: given, line: line)
    }

    func write(to report: inout ImportReport) {
        for (field, first) in found {
            let more = first.count > 1 ? " (\(first.count) times)" : ""
            report.note(.fields, line: first.line, "field \(field.name) of \(field.owner) is left out\(more)")
        }
    }

    static func snakeCase(_ name: String) -> String {
        name.map { $0.isUppercase ? "_" + $0.lowercased() : String($0) }.joined()
    }

    private mutating func find(in array: StaticString, of body: JSONBody, readAs element: Any?, line: Int) {
        guard let element, let objects = try? body.required(array) as [JSONBody] else { return }
        count(objects.flatMap(\.names), of: array.description, readAs: element, line: line)
    }

    private mutating func count(_ names: [String], of owner: String, readAs value: Any, line: Int) {
        if known[owner] == nil {
            let properties = Mirror(reflecting: value).children.compactMap(\.label)
            known[owner] = Set(properties + properties.map(Self.snakeCase))
        }
        for name in names where known[owner]?.contains(name) != true {
            var field = Field(owner: owner, name: ImportReport.quoted(name))
            if found[field] == nil, found.count >= Self.maxFields { field.name = "with yet another name" }
            found[field, default: (line, 0)].count += 1
        }
    }
}
