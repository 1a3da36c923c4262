internal import Foundation
internal import RoostClient
internal import RoostModel

/// `/send` and `/save` in a session on a terminal.
struct TerminalFiles {
    let client: RoostClient
    let token: String

    func upload(_ path: String) async throws(RoostError) -> Attachment {
        let url = URL(fileURLWithPath: path.hasPrefix("~/") ? NSHomeDirectory() + path.dropFirst() : path)
        guard let data = try? Data(contentsOf: url) else { throw RoostError(.invalidField, "\(path) can't be read") }
        let type = MediaType.of(fileNamed: path)
        return try await client.upload(Array(data), name: url.lastPathComponent, type: type, token: token)
    }

    /// Writes the files of a message to the working directory, never over one that is there.
    func save(_ seq: UInt64, of conversation: ConversationID) async throws(RoostError) {
        let found = try await client.history(of: conversation, after: seq - 1, size: 1, token: token).first
        guard let message = found, message.seq == seq, !message.attachments.isEmpty else {
            throw RoostError(.invalidField, "message #\(seq) has no files")
        }
        for attachment in message.attachments {
            let name = Self.localName(attachment.name)
            let bytes = try await client.download(attachment, token: token)
            guard (try? Data(bytes).write(to: URL(fileURLWithPath: "./" + name), options: .withoutOverwriting)) != nil
            else {
                throw RoostError(.invalidField, "\(name) exists already, or can't be written")
            }
            Console.note("saved \(name)")
        }
    }

    /// The sender chose the name: it must not lead to another directory or make a hidden file.
    static func localName(_ name: String) -> String {
        let flat = String(decoding: name.utf8.map { $0 == UInt8(ascii: "/") ? UInt8(ascii: "_") : $0 }, as: UTF8.self)
        return flat.utf8.first == UInt8(ascii: ".") ? "_" + flat : flat
    }
}
