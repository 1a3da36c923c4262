package import RoostCore

/// Registers what streamed answers need. A streamed answer is a bot's message that arrives in pieces. The log has only
/// the message's beginning and its end, and the pieces in between pass through the leader's memory.
enum AnswersFeature: Feature {
    static let commands: [any StoredCommand.Type] = [ForgetAnswerCommand.self]
    static let rows: [any TableRow.Type] = [OpenAnswer.self]
    static let extensions: [any MessageExtension.Type] = [AnswersExtension.self]
}

/// Deliberate bugs in streamed answers, which the simulator must detect.
extension PlantedFaults {
    /// A leader ends a streamed answer whose sender is silent only if it began in the leader's own Raft term.
    package static let answersNotResumed = Self(bit: 116)
    /// A session is sent pieces of a streamed answer with a gap between them.
    package static let piecesSkipped = Self(bit: 117)
}
