internal import Foundation
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// Parses the terminal's commands for polls. People count a poll's options from 1, and the protocol counts them from 0.
extension TerminalLine {
    /// Parses the text that follows `/poll` or `/multipoll`.
    static func asking(_ command: Substring, _ text: String) -> TerminalLine {
        let parts: [String] = text.split(separator: "|", omittingEmptySubsequences: false)
            .map { $0.trimmingCharacters(in: .whitespaces) }
        let options: [String] = Array(parts.dropFirst())
        guard let question = parts.first, !question.isEmpty, Poll.allows(options) else {
            let counts = "\(Poll.optionCounts.lowerBound) to \(Poll.optionCounts.upperBound)"
            return .mistake(
                "type \(command) QUESTION | OPTION | OPTION, with \(counts) different options of up to \(Poll.maxOption) bytes"
            )
        }
        return .poll(question, Poll(options: options, isMultiple: command == "/multipoll"))
    }

    /// Parses the numbers of the options in a line such as `/vote 12 1`, in which 12 is the poll's seq.
    static func voting(in seq: UInt64, _ text: String) -> TerminalLine {
        let numbers: [Int] = text.split { $0 == " " || $0 == "," }.map { Int($0) ?? 0 }
        guard seq > 0, numbers.allSatisfy((1...Poll.optionCounts.upperBound).contains) else {
            return .mistake("type /vote 12 1, with the numbers of the options")
        }
        return .change(seq, .vote(for: numbers.map { $0 - 1 }))
    }
}

extension MessagePrinter {
    static func describe(_ poll: Poll) -> String {
        let options: [String] = zip(poll.options, poll.counts).enumerated().map { index, option in
            "\(index + 1). \(option.0) (\(option.1)\(poll.ownVotes.contains(index) ? ", yours" : ""))"
        }
        let kind = poll.isClosed ? "closed poll" : poll.isMultiple ? "poll, several choices" : "poll"
        return "[\(kind): \(options.joined(separator: " | "))]"
    }

    static func describe(_ change: PollChange, of target: String) -> String {
        let counts: [String] = change.counts.enumerated().filter { $1 > 0 }.map { "\($1) for option \($0 + 1)" }
        let votes = counts.isEmpty ? "none" : counts.joined(separator: ", ")
        return "\(change.isClosed ? "final votes" : "votes") in \(target): \(votes)"
    }
}

extension SessionTerminal {
    /// Sends a change of a message. A vote is sent with the question that was printed, so that it does not count if the
    /// question has been edited since.
    func submit(_ change: ClientChange.Kind, of seq: UInt64, in id: ConversationID, question: String?) async
        -> SendTicket
    {
        guard let question, case .extended(let extended) = change, let vote = extended.poll?.users.first else {
            return await session.submit(change, of: seq, in: id)
        }
        return await session.vote(for: vote.options, on: question, in: seq, of: id)
    }

    /// Prints a poll, and who has chosen each option.
    func showVotes(_ seq: UInt64, in id: ConversationID) async throws {
        guard let message = try await client.messages([seq], in: id, token: token).first, let poll = message.poll else {
            throw Failure("message #\(seq) is not a poll")
        }
        let page = try await client.votes(in: seq, of: id, token: token)
        await names.load([message.sender])
        Console.out(printer.line(Message(message)))
        if page.nextCursor != nil { Console.note("these are the first \(page.voters.count) voters") }
        for (index, option) in poll.options.enumerated() {
            let voters: [String] = page.voters.filter { $0.options.contains(index) }.map(\.user.markedName).sorted()
            let listed = voters.isEmpty ? "nobody" : voters.joined(separator: ", ")
            Console.out(Console.harmless("  \(index + 1). \(option): \(listed)", inOneLine: true))
        }
    }
}
