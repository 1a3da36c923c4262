/// An extension value that can show an uploaded picture. The picture is checked, read and released like an attachment's
/// file, but the message can do without it.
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
    /// All files that the message names: first those of its attachments, then its pictures.
    package var usedFiles: [FileID] { attachments.map(\.file) + extensions.pictures }
}

extension Message {
    package var usedFiles: [FileID] { details?.usedFiles ?? [] }
}
