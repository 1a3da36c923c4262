internal import NIOCore
internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostFiles
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The MCP tools that read one long text in parts: the text of a message, or a file that is attached to a message.
struct TextTools {
    /// The number of bytes that are read from a file at once. It is more than ever fits in a result, so the part that
    /// is returned is cut by the token budget, at a character boundary, and not by the end of the read.
    private static let window: Int = 2 * TokenBudget.page + 8

    let agent: Agent

    func message(_ arguments: JSONBody) async throws -> JSONText {
        guard let view = try await agent.views(of: [agent.message(in: arguments)]).first else {
            throw Problem(.unknownMessage)
        }
        let details = JSONText.object(view.writeDetails)
        let readsDetails: Bool = try arguments.optional("details") ?? false
        let bytes =
            readsDetails
            ? Array(details.bytes.readableBytesView) : Array((JSONBody.text(of: view.message.content) ?? "").utf8)
        let offset = try Self.offset(in: arguments, size: bytes.count)
        let addsDetails = !readsDetails && TokenBudget.cost(of: details) <= TokenBudget.message
        let used = TokenBudget.cost(of: .object(view.writeHeader)) + (addsDetails ? TokenBudget.cost(of: details) : 0)
        let part = TextPart(bytes[offset...], at: offset, of: bytes.count, budget: TokenBudget.page - used)
        return .object {
            view.writeHeader(to: &$0)
            if addsDetails { view.writeDetails(to: &$0) }
            part.write(to: &$0, note: readsDetails || addsDetails ? nil : MessageView.detailsNote)
        }
    }

    /// Reads a part of an attached text file. The agent names the file through its message, so its token reaches only
    /// the files in the conversations that it opens.
    func file(_ arguments: JSONBody) async throws -> JSONText {
        let files = try await agent.message(in: arguments).attachments
        let file = try Self.choose(arguments.optional("file"), among: files)
        let size = Int(clamping: file.size)
        let offset = try Self.offset(in: arguments, size: size)
        let bytes = try await agent.services.fileReader.read(
            (offset..<size).prefix(Self.window), of: file.file, for: agent.viewer)
        let part = TextPart(bytes[...], at: offset, of: size, budget: TokenBudget.page)
        let damaged = part.text.unicodeScalars.count { $0 == "\u{FFFD}" }
        guard !bytes.contains(0), damaged <= max(1, part.text.unicodeScalars.count / 10) else {
            throw Problem.invalid(
                "\(file.name) (\(file.type), \(size) bytes) is not UTF-8 text: the user can open it in the chat")
        }
        return .object {
            $0.field("name", file.name)
            part.write(to: &$0, note: damaged > 0 ? "Bytes that are not UTF-8 are shown as \u{FFFD}." : nil)
        }
    }

    private static func choose(_ name: String?, among files: [Attachment]) throws -> Attachment {
        guard !files.isEmpty else { throw Problem.invalid("this message has no files") }
        let matches = files.filter { name == nil || $0.name == name }
        if matches.count == 1 { return matches[0] }
        if let position = name.flatMap({ Int($0) }), (1...files.count).contains(position) { return files[position - 1] }
        throw Problem.invalid(
            "file must be one of these names, or its position from 1: " + files.map(\.name).joined(separator: ", "))
    }

    private static func offset(in arguments: JSONBody, size: Int) throws -> Int {
        let offset: UInt64 = try arguments.optional("offset") ?? 0
        guard offset <= size else { throw Problem.invalid("offset must be at most \(size)") }
        return Int(offset)
    }
}

private struct TextPart {
    let text: String
    private let size: Int
    private let next: Int?

    /// Takes as much of `bytes` as fits the budget of tokens. `bytes` begins at `offset` in the whole text. If that
    /// offset is inside a Unicode scalar, the part begins with the next scalar.
    init(_ bytes: ArraySlice<UInt8>, at offset: Int, of size: Int, budget: Int) {
        let skipped = offset == 0 ? 0 : bytes.prefix(3).prefix(while: UTF8.isContinuation).count
        let kept = TokenBudget.prefix(of: bytes.dropFirst(skipped), in: budget)
        let end = offset + skipped + kept.count
        text = String(decoding: kept, as: UTF8.self)
        next = end < size ? end : nil
        self.size = size
    }

    func write(to json: inout JSONText, note: String?) {
        json.field("size", size)
        json.field("text", text)
        json.field("next_offset", ifPresent: next)
        json.leftOut(note, continuation("offset", next))
    }
}
