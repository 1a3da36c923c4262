/// Lists the extensions of a message, such as buttons or a link preview, that an edit changes. Each listed extension
/// gets the value from the edit, or is removed if the edit has none. Only the partition's leader sees the scope.
package struct EditScope: ExtensionValue {
    package var tags: [UInt8]
    package var namesMentions: Bool

    package init(tags: [UInt8], namesMentions: Bool) {
        self.tags = tags
        self.namesMentions = namesMentions
    }

    package static var tag: UInt8 { 23 }
}

/// Marks an edit that has changed only a message's extensions and not its text. Such an edit does not make the message
/// count as edited.
package struct UnchangedText: ExtensionValue {
    /// When the text was last edited, if ever, in microseconds since 1970.
    package var editedAt: Int64?

    package init(editedAt: Int64?) { self.editedAt = editedAt }

    package static var tag: UInt8 { 24 }
    package var asSent: Self? { nil }
}

extension ExtensionValues {
    package func replacing(_ tags: [UInt8], from others: Self) -> Self {
        var values = keeping { tags.contains($0.tag) ? nil : $0 }
        for value in others.all where tags.contains(value.tag) { values.insert(value) }
        return values
    }
}
