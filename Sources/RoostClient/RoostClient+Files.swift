internal import Foundation
public import RoostModel

extension RoostClient {
    private struct Announcement: Encodable {
        var name: String
        var type: String
        var size: Int
        var width: UInt32?
        var height: UInt32?
        var preview: String?
    }

    private struct SignedAddress: Decodable {
        var url: String
        /// Without the host, so that any of the servers can be asked.
        var target: String { url.firstRange(of: "/files/").map { String(url[$0.lowerBound...]) } ?? url }
    }

    private struct Upload: Decodable {
        var file: String
        var upload: SignedAddress
        private enum CodingKeys: String, CodingKey { case upload, file = "file_id" }
    }

    /// Uploads a file and returns once it is durable. Send it within a day, with `MessageDetails(attachments:)`.
    /// - Parameters:
    ///   - type: a media type such as `image/png`.
    ///   - preview: up to 2,048 bytes that receivers can show until they have the file.
    public func upload(
        _ bytes: [UInt8], name: String, type: String = "application/octet-stream", width: UInt32? = nil,
        height: UInt32? = nil, preview: String? = nil, token: String
    ) async throws(RoostError) -> Attachment {
        let body = try HTTPAnswers.encode(
            Announcement(name: name, type: type, size: bytes.count, width: width, height: height, preview: preview))
        let ticket = try HTTPAnswers.decode(
            Upload.self,
            from: try await transport.call("POST", "/api/files", token: token, body: body, repeatable: true))
        guard let file = FileID(ticket.file) else { throw RoostError(.protocol, "file_id is not a UUID") }
        let answer = try await transport.forFile(of: bytes.count, type: type)
            .call("PUT", ticket.upload.target, body: bytes, repeatable: true)
        guard answer.isSuccess else { throw HTTPAnswers.error(of: answer) }
        return Attachment(
            file: file, name: name, type: type, size: UInt64(bytes.count), width: width, height: height,
            preview: preview)
    }

    /// An address at which the file can be had without a token for five minutes, for an image view or a player.
    public func url(of file: FileID, token: String) async throws(RoostError) -> String {
        try await address(of: file, token).url
    }

    /// - Throws: `unknown_file` if it is gone, or the user may read no message that names it.
    public func download(_ attachment: Attachment, token: String) async throws(RoostError) -> [UInt8] {
        let target = try await address(of: attachment.file, token).target
        let answer = try await transport.forFile(of: Int(clamping: attachment.size), type: attachment.type)
            .call("GET", target, repeatable: true)
        guard answer.isSuccess else { throw HTTPAnswers.error(of: answer) }
        return answer.body
    }

    private func address(of file: FileID, _ token: String) async throws(RoostError) -> SignedAddress {
        try HTTPAnswers.decode(
            SignedAddress.self, from: try await call("GET", "/files/\(file)?redirect=false", token: token))
    }
}

/// An attachment in an answer over HTTP.
struct DecodedAttachment: Decodable {
    let value: Attachment

    private enum Keys: String, CodingKey { case name, type, size, width, height, preview, file = "file_id" }
    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: Keys.self)
        value = Attachment(
            file: try values.identifier(.file), name: try values.decode(String.self, forKey: .name),
            type: try values.decode(String.self, forKey: .type), size: try values.decode(UInt64.self, forKey: .size),
            width: try values.decodeIfPresent(UInt32.self, forKey: .width),
            height: try values.decodeIfPresent(UInt32.self, forKey: .height),
            preview: try values.decodeIfPresent(String.self, forKey: .preview))
    }
}
