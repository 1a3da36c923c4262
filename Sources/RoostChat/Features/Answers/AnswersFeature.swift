package import RoostCore

/// Streamed answers. The log has a message's beginning and its end; the pieces between pass through the leader's memory.
enum AnswersFeature: Feature {
    static let commands: [any StoredCommand.Type] = [ForgetAnswerCommand.self]
    static let rows: [any TableRow.Type] = [OpenAnswer.self]
    static let extensions: [any MessageExtension.Type] = [AnswersExtension.self]
}

extension PlantedFaults {
    /// A leader ends only those silent answers that began in its own term.
    package static let answersNotResumed = Self(bit: 116)
    /// A session is sent pieces that leave a gap.
    package static let piecesSkipped = Self(bit: 117)
}
