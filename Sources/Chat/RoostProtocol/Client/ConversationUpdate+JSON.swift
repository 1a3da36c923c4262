package import RoostModel

extension ConversationRules.Visibility: JSONReadable {}
extension ConversationRules.History: JSONReadable {}

extension ConversationUpdate {
    func writeFields(to json: inout JSONText) {
        json.field("changed", changed.map(\.rawValue))
        if isReplaced { json.field("replaced", true) }
        for field in isReplaced ? changed : Field.allCases {
            switch field {
            case .name, .avatar: break
            case .ttl: json.field(field.rawValue, ttl > 0 ? ttl : nil)
            case .visibility: json.field(field.rawValue, rules.visibility.name)
            case .history: json.field(field.rawValue, rules.history.name)
            case .slowSeconds: json.field(field.rawValue, rules.slowSeconds)
            case .closed: json.field(field.rawValue, rules.isClosed)
            }
        }
    }

    /// Reads a change of a conversation's settings. Names in `changed` that only a newer server knows are skipped.
    init(_ json: JSONObject) throws(FrameError) {
        let changed: [String] = try json.required("changed")
        let rules = try ConversationRules(
            visibility: json.optional("visibility") ?? .private, history: json.optional("history") ?? .joined,
            slowSeconds: json.optional("slow_seconds") ?? 0, isClosed: json.optional("closed") ?? false)
        self.init(
            changed: changed.compactMap(Field.init), ttl: (try? json.optional("ttl")) ?? 0, rules: rules,
            isReplaced: try json.optional("replaced") ?? false)
    }
}
