internal import NIOCore
public import RoostCore
package import RoostModel
internal import RoostProtocol

/// Lets a message carry the preview of a link in its text.
///
/// The sender asks a node for the preview while composing, and sends it as part of the message. If readers fetched the
/// page, the site would learn when a message is read. If a node fetched it after the send, the message would wait or
/// change. Nodes keep no record of what they have fetched, so a sender can forge a title or a picture, and the server
/// only derives `site` from `url`.
///
/// The picture is an upload of the sender, and counts against their allowance even if it is never sent. A send drops a
/// picture that is gone, and a repeated send is compared without it.
enum PreviewsFeature: Feature, MessageExtension {
    static let extensions: [any MessageExtension.Type] = [Self.self]
    static var values: [any (ExtensionValue & WireValue).Type] { [LinkPreview.self] }

    static func explanation(of rejection: Rejection, to send: SendCommand) -> (code: ErrorCode, detail: String)? {
        guard rejection == .invalid, send.details?.preview?.file != nil else { return nil }
        return (.invalidField, "preview.file_id must name an image")
    }

    /// Removes the preview if the message's new text no longer contains the previewed link.
    static func adapt(_ details: inout MessageDetails, toReplaced content: ByteBuffer) {
        guard let preview = details.preview else { return }
        if WebLink(preview.url)?.appears(in: JSONBody.text(of: content) ?? "") != true { details.preview = nil }
    }
}

extension LinkPreview: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.url, $0.site, $0.title, $0.description, $0.file) }) {
            Self(url: $0, site: $1, title: $2, description: $3, file: $4)
        }
    }
}
