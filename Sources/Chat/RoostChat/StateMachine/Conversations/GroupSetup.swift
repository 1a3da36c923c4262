package import RoostCore
internal import RoostModel

/// The description and the rules with which a group or channel begins.
package struct GroupSetup: Sendable, Equatable, WireRecord, BinaryCodable {
    package var description: String?
    package var rules: RulesChange

    package init(description: String? = nil, rules: RulesChange = RulesChange()) {
        self.description = description
        self.rules = rules
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.description, $0.rules) }, Self.init) }

    package var isDefault: Bool { description == nil && initialRules == ConversationRules() }
    var isValid: Bool {
        DescriptionRow.allows(description) && initialRules.slowSeconds <= ConversationRules.maxSlowSeconds
            && rules.isClosed == nil
    }

    fileprivate var initialRules: ConversationRules { rules.applied(to: ConversationRules()) }
}

extension PartitionState {
    /// Gives a new group its description and rules. Call this after the group's first members have been added.
    mutating func carryOut(_ setup: GroupSetup, at position: Int, into output: inout ApplyOutput) {
        setDescription(setup.description, at: position, into: &output)
        guard setup.initialRules != ConversationRules() else { return }
        write(
            RulesRow(conversation: conversations[position].id, rules: setup.initialRules), at: position, into: &output)
        relist(at: position, into: &output)
    }
}
