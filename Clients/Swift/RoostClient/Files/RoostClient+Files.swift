internal import Foundation
public import RoostModel

extension Attachment {
    /// The `avatar` that makes this image the photo of the user or of a conversation.
    public var avatar: String { file.avatar }
}

extension RoostClient {

    private struct SignedAddress: Decodable {
        var url: String
        /// Without the node's address, so that any of the servers can be asked.
        var target: String {
            url.range(of: "/files/", options: .backwards).map { String(url[$0.lowerBound...]) } ?? url
        }
    }

    private struct Upload: Decodable {
        var file: FileID
        var upload: SignedAddress
        /// As the cluster has cleaned or shortened it.
        var name: String?
        private enum CodingKeys: String, CodingKey { case upload, name, file = "file_id" }
    }

    /// Uploads a file and returns once it is durable. Send it within a day, with `MessageDetails(attachments:)`.
    /// - Parameters:
    ///   - type: a media type such as `image/png`.
    ///   - preview: up to 2,048 bytes that receivers can show until they have the file.
    ///   - duration: of a sound or a video, in seconds.
    ///   - waveform: 1 to 256 levels from 0 to 1,024.
    ///   - onProgress: is told how many bytes are sent, on any thread. It begins again if another node takes over.
    public func upload(
        _ bytes: [UInt8], name: String, type: String = "application/octet-stream", width: UInt32? = nil,
        height: UInt32? = nil, preview: String? = nil, duration: Double? = nil, waveform: [UInt32]? = nil,
        token: String, onProgress: (@Sendable (Int) -> Void)? = nil
    ) async throws(RoostError) -> Attachment {
        let fields: [String: JSONValue?] = [
            "name": .string(name), "type": .string(type), "size": .integer(Int64(bytes.count)),
            "width": width.map(JSONValue.count), "height": height.map(JSONValue.count),
            "preview": preview.map(JSONValue.string), "duration": duration.map(JSONValue.number),
            "waveform": waveform.map { .array($0.map(JSONValue.count)) },
        ]
        let ticket: Upload = try await submit("POST", "/api/files", fields, token).decoded()
        let answer = try await transport.forFile(of: bytes.count, type: type, onProgress: onProgress)
            .call("PUT", ticket.upload.target, body: bytes, repeatable: true)
        guard answer.isSuccess else { throw APICoding.error(of: answer) }
        return Attachment(
            file: ticket.file, name: ticket.name ?? name, type: type, size: UInt64(bytes.count), width: width,
            height: height, preview: preview, duration: duration, waveform: waveform)
    }

    /// An address at which the file can be had without a token for five minutes, for an image view or a player.
    public func url(of file: FileID, token: String) async throws(RoostError) -> String {
        let signed = try await address(of: file, token)
        return keepingTLS(signed.url, target: signed.target)
    }

    /// A node behind a proxy may not know that the proxy adds TLS. If all servers have TLS, so does the result.
    func keepingTLS(_ url: String, target: String) -> String {
        guard servers.allSatisfy(\.isSecure), !url.lowercased().hasPrefix("https://") else { return url }
        let transport = transport
        return "\(transport.servers[transport.preferredServer])\(target)"
    }

    /// The same for an `avatar` that is an uploaded photo. Nil for any other.
    public func url(ofAvatar avatar: String?, token: String) async throws(RoostError) -> String? {
        guard let file = FileID(avatar: avatar) else { return nil }
        return try await url(of: file, token: token)
    }

    /// - Throws: `unknown_file` if it is gone, or the user may read no message that names it.
    public func download(_ attachment: Attachment, token: String) async throws(RoostError) -> [UInt8] {
        let target = try await address(of: attachment.file, token).target
        let answer = try await transport.forFile(of: Int(clamping: attachment.size), type: attachment.type)
            .call("GET", target, repeatable: true)
        guard answer.isSuccess else { throw APICoding.error(of: answer) }
        return answer.body
    }

    private func address(of file: FileID, _ token: String) async throws(RoostError) -> SignedAddress {
        try await get("/api/files/\(file)", [("redirect", "false")], token)
    }
}
