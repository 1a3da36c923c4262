/// A value that a feature adds to a message and that can show an uploaded picture, such as a link preview. The picture
/// is checked, downloaded and released like an attachment's file, but the message can still be sent without it.
package protocol ValueWithPicture: ExtensionValue {
    var file: FileID? { get set }
}

extension ExtensionValues {
    package var pictures: [FileID] { all.compactMap { ($0 as? any ValueWithPicture)?.file } }

    package var withoutPictures: ExtensionValues {
        keeping { value in
            guard var showing = value as? any ValueWithPicture else { return value }
            showing.file = nil
            return showing
        }
    }
}

extension MessageDetails {
    /// All files that the message refers to: first its attachments, and then the pictures of its extension values.
    package var usedFiles: [FileID] { attachments.map(\.file) + extensions.pictures }
}

extension Message {
    package var usedFiles: [FileID] { details?.usedFiles ?? [] }
}
