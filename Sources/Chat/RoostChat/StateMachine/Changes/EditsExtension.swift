internal import NIOCore
package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Lets an edit set or remove what other features have added to a message, such as its link preview.
enum EditsExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [EditScope.self, UnchangedText.self] }

    static func complete(_ details: inout MessageDetails, of change: inout SendCommand, to message: Message) {
        guard let scope = change.editScope, let given = change.details?.extensions else { return }
        details.extensions = details.extensions.replacing(scope.tags, from: given)
        guard change.keepsText(of: message), details.mentions == message.details?.mentions ?? [] else { return }
        // The text is unchanged, so the message keeps the time of its last real edit. The edit that ends a bot's
        // streamed answer does not count as one either.
        details.extensions.insert(
            UnchangedText(editedAt: message.details?.stream == nil ? message.state?.editedAt : nil))
    }
}

extension SendCommand {
    var editScope: EditScope? { details?.extensions[EditScope.self] }

    /// Returns whether the edit leaves the message's text as it is. The decoded strings are compared too, because two
    /// clients may write the same string with different JSON escapes.
    fileprivate func keepsText(of message: Message) -> Bool {
        let texts: [String?] = [content, message.content].map {
            $0.withUnsafeReadableBytes { (try? JSONNode.root(of: $0))?.string }
        }
        return type == message.type && message.details?.stream != .open
            && (content == message.content || texts[0] != nil && texts[0] == texts[1])
    }
}

extension EditScope: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ (ByteBuffer(bytes: $0.tags), $0.namesMentions) }) {
            Self(tags: Array($0.readableBytesView), namesMentions: $1)
        }
    }
}

extension UnchangedText: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ $0.editedAt }, Self.init(editedAt:)) }
}
