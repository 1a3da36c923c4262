internal import Foundation
internal import RoostClient
internal import RoostModel
internal import RoostProtocol

/// What a line typed into a session asks for.
enum TerminalLine: Equatable {
    case empty
    case text(String, replyTo: UInt64? = nil)
    /// Of the message with this seq.
    case change(UInt64, ClientChange.Kind)
    case hide(UInt64)
    case read(UInt64)
    case search(String)
    case file(path: String)
    /// The files of the message with this seq.
    case save(UInt64)
    case threadReply(String, root: UInt64)
    /// Shows the thread that the message with this seq begins or is in.
    case thread(UInt64)
    case threads
    case follow(UInt64, Bool)
    case poll(String, Poll)
    case votes(UInt64)
    /// A text, to be sent with the preview of this link.
    case link(String, url: String)
    case frame(String)
    case help
    /// An invalid line, with the reason.
    case mistake(String)

    static let usage = """
        TEXT                sends it; @NAME mentions a member, @all everybody
        /send FILE          sends a file
        /save 12            saves the files of message #12 in the current directory
        /reply 12 TEXT      replies to message #12
        /thread 12 TEXT     replies in the thread of message #12; without TEXT, shows it
        /threads            lists the threads that you follow
        /follow 12          follows the thread of message #12; /unfollow 12 stops that
        /poll Q | A | B     asks Q with these options; /multipoll allows several choices
        /vote 12 1          sets your choice in poll #12; none: /vote 12
        /votes 12           shows who has voted in poll #12
        /close 12           closes poll #12
        /press 12 yes       presses the button of message #12 that has this id
        /link TEXT          sends it with a preview of its first link
        /edit 12 TEXT       replaces the text of your message #12
        /delete 12          deletes message #12 for everybody
        /hide 12            deletes message #12 for you only
        /react 12 👍        sets your reactions to message #12; none: /react 12
        /pin 12, /unpin 12  pins message #12, or unpins it
        /read 12            marks everything up to message #12 as read
        /search WORDS       finds messages
        //TEXT              sends /TEXT
        {…}                 sends a frame of the protocol as it is
        """

    init(_ line: String) {
        if line.isEmpty {
            self = .empty
        } else if line.hasPrefix("{") {
            self = .frame(line)
        } else if line.hasPrefix("//") {
            self = .text(String(line.dropFirst()))
        } else if line.hasPrefix("/") {
            self = Self.command(line)
        } else {
            self = .text(line)
        }
    }

    private static func command(_ line: String) -> TerminalLine {
        let words = line.split(separator: " ", maxSplits: 2)
        let seq = words.dropFirst().first.flatMap { UInt64($0.trimmingPrefix("#")) } ?? 0
        let rest = words.count > 2 ? words[2].trimmingCharacters(in: .whitespaces) : ""
        let all: String = line.dropFirst(words[0].count).trimmingCharacters(in: .whitespaces)
        func change(_ kind: ClientChange.Kind, usage: String, if isRight: Bool) -> TerminalLine {
            seq > 0 && isRight ? .change(seq, kind) : .mistake("type \(words[0]) \(usage)")
        }
        switch words[0] {
        case "/help": return .help
        case "/send": return all.isEmpty ? .mistake("type /send FILE") : .file(path: all)
        case "/save": return seq > 0 && rest.isEmpty ? .save(seq) : .mistake("type /save 12")
        case "/reply": return seq > 0 && !rest.isEmpty ? .text(rest, replyTo: seq) : .mistake("type /reply 12 TEXT")
        case "/edit": return change(.edit(text: rest), usage: "12 TEXT", if: !rest.isEmpty)
        case "/delete": return change(.delete, usage: "12", if: rest.isEmpty)
        case "/hide": return seq > 0 && rest.isEmpty ? .hide(seq) : .mistake("type /hide 12")
        case "/read": return seq > 0 && rest.isEmpty ? .read(seq) : .mistake("type /read 12")
        case "/search":
            return words.count > 1 ? .search(words.dropFirst().joined(separator: " ")) : .mistake("type /search WORDS")
        case "/react":
            return change(.react(rest.split(separator: " ").map(String.init)), usage: "12 👍", if: true)
        case "/pin", "/unpin": return change(.pin(words[0] == "/pin"), usage: "12", if: rest.isEmpty)
        case "/thread", "/threads", "/follow", "/unfollow":
            return aboutThreads(words[0], seq: seq, rest: rest, hasArguments: !all.isEmpty)
        case "/poll", "/multipoll": return asking(words[0], all)
        case "/vote": return voting(in: seq, rest)
        case "/votes": return seq > 0 && rest.isEmpty ? .votes(seq) : .mistake("type /votes 12")
        case "/close": return change(.closePoll, usage: "12", if: rest.isEmpty)
        case "/press": return change(.press(rest), usage: "12 ID", if: !rest.isEmpty)
        case "/link": return linking(all)
        default: return .mistake("there is no \(words[0]): /help lists the commands, and //TEXT sends /TEXT")
        }
    }

    /// The members mentioned as @name.
    static func mentions(in text: String, of members: [UserID: String]) -> [UserID] {
        let text = text.lowercased()
        func isMentioned(_ name: String) -> Bool {
            text.ranges(of: "@" + name.lowercased()).contains { range in
                let before = text[..<range.lowerBound].last
                let after = text[range.upperBound...].first
                return [before, after].allSatisfy { $0.map { !$0.isLetter && !$0.isNumber } ?? true }
            }
        }
        if ["all", "here", "channel", "everyone"].contains(where: isMentioned) { return [.everybody] }
        return members.filter { isMentioned($0.value) }.keys.sorted().prefix(ClientSend.maxMentions).map { $0 }
    }
}
