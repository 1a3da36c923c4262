/// Says which extensions an edit names. Each gets the value that the edit has, or is removed. Only the leader sees this.
package struct EditScope: ExtensionValue {
    package var tags: [UInt8]
    package var namesMentions: Bool

    package init(tags: [UInt8], namesMentions: Bool) {
        self.tags = tags
        self.namesMentions = namesMentions
    }

    package static var tag: UInt8 { 23 }
}

/// Marks an edit that has changed only extensions. Its message does not count as edited because of it.
package struct UnchangedText: ExtensionValue {
    /// When the text was last edited, if ever, in microseconds since 1970.
    package var editedAt: Int64?

    package init(editedAt: Int64?) { self.editedAt = editedAt }

    package static var tag: UInt8 { 24 }
    package var asSent: Self? { nil }
}

extension ExtensionValues {
    package func replacing(_ tags: [UInt8], from others: Self) -> Self {
        var values: Self = keeping { tags.contains($0.tag) ? nil : $0 }
        for value in others.all where tags.contains(value.tag) { values.insert(value) }
        return values
    }
}
