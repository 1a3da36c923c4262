internal import RoostClient
internal import RoostModel

/// The questions of a conversation's polls as the terminal has printed them. A vote is sent with the question that the
/// user saw, so that it does not count if the question has been edited since.
struct ShownQuestions {
    /// The most polls that are remembered. When there are more, the oldest is dropped.
    private static let capacity: Int = 1_024

    private var questions: [UInt64: String] = [:]

    /// The highest seq that has been printed. It is sent with the press of a button, so that the press does not count
    /// if the message was edited later.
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
