internal import NIOCore
internal import RoostCore
internal import RoostModel
internal import RoostProtocol

/// A poll is a message with options. Votes and the closing of a poll are changes of that message. They are stored as a
/// `Tally`, which holds each user's choice and the totals.
enum PollsFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [VotesRead.self, ArchivedVotesRead.self, OpenVotesRead.self]
    static let tables: [CheckedTable] = [PollChange.table, FrozenTotals.table]
    static let extensions: [any MessageExtension.Type] = [PollsExtension.self]
}

private enum PollsExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [Poll.self, PollChange.self] }
    static var tables: [(table: CheckedTable, column: String)] {
        [(PollChange.table, "target"), (FrozenTotals.table, "target")]
    }

    static func record(
        _ send: SendCommand, as row: MessageRow, in state: inout PartitionState, into output: inout ApplyOutput
    ) {
        if let totals = FrozenTotals(before: send, at: row, in: state) { output.changes.append(.merge(totals)) }
    }

    static func isOwn(_ change: SendCommand) -> Bool { change.withdrawsVote }

    static func refusal(ofChanging message: Message, by change: SendCommand, mayModerate: Bool) -> Rejection? {
        if change.change?.kind == .edit, let poll = message.details?.poll {
            // A poll that has votes cannot be edited, or those votes would count for another question.
            guard !poll.isClosed, poll.totals.isEmpty else { return .ended }
            return change.content.withUnsafeReadableBytes { Poll.isQuestion(try? JSONNode.root(of: $0)) }
                ? nil : .conflict
        }
        guard let asked = change.pollChange else { return nil }
        guard let poll = message.details?.poll else { return .invalid }
        if asked.isClosed { return mayModerate ? nil : .notAllowed }
        if poll.isClosed { return .ended }
        // A vote is refused if the question was edited after the voter saw it. A poll that was never edited is not
        // checked, because the application's `before_send` hook may have replaced its question without telling the
        // sender.
        if let seen = change.terms?.seenText, message.state?.editedAt != nil, seen != message.textHash {
            return .textChanged
        }
        let options = asked.users.flatMap(\.options)
        guard options.allSatisfy(poll.options.indices.contains) else { return .limitExceeded }
        return options.count > 1 && !poll.isMultiple ? .conflict : nil
    }

    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)? {
        if send.change?.kind == .edit {
            if rejection == .ended {
                return (.notAllowed, "seq: a poll cannot be edited once it has votes or is closed")
            }
            return rejection == .conflict ? (.invalidField, "content must be " + Poll.questionRule) : nil
        }
        guard let asked = send.pollChange else { return nil }
        return switch rejection {
        case .invalid: (.invalidField, "seq: this message is not a poll")
        case .ended: (.notAllowed, "seq: this poll is closed")
        case .notAllowed where asked.isClosed:
            (.notAllowed, "seq: only its sender, the owner or an admin may close a poll")
        case .limitExceeded:
            (.invalidField, "options: the poll has no such option; they are numbered from 0 to their count minus 1")
        case .conflict: (.invalidField, "options: this poll takes at most 1 option")
        default: nil
        }
    }
}

extension Message {
    fileprivate var textHash: UInt64? {
        content.withUnsafeReadableBytes { (try? JSONNode.root(of: $0))?.string }.map(ChangeTerms.hash)
    }
}

extension SendCommand {
    fileprivate var pollChange: PollChange? {
        if case .extended(let change)? = change?.kind { change.poll } else { nil }
    }
}
