internal import RoostClient
internal import RoostModel

/// The questions of a conversation's polls as the terminal has printed them, so that a vote can name the one it answers.
struct ShownQuestions {
    /// Beyond this many polls, the oldest is forgotten.
    private static let capacity: Int = 1_024

    private var questions: [UInt64: String] = [:]

    /// The highest seq that has been printed. A press names it, so that it does not count for a later edit.
    private(set) var revision: UInt64?

    subscript(seq: UInt64) -> String? { questions[seq] }

    mutating func note(_ message: Message) {
        revision = max(revision ?? 0, message.revision)
        if let change = message.change {
            if change.kind == .edit, questions[change.target] != nil { questions[change.target] = message.text }
        } else if message.details?.poll != nil {
            questions[message.seq] = message.text
            if questions.count > Self.capacity, let oldest = questions.keys.min() { forget(oldest) }
        }
    }

    mutating func forget(_ seq: UInt64) { questions[seq] = nil }
}
