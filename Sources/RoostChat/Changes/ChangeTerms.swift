import NIOCore
package import RoostCore
package import RoostModel

/// What makes a change safe to repeat, and to arrive late. See docs/internals/decisions/0057-late-changes.md.
package struct ChangeTerms: Sendable, Equatable, WireRecord {
    package static let since: UInt16 = 4

    /// Other changes of the same message that this one includes or overrides. Each counts as accepted from now on.
    package var replaced: [ChangeIdentity]
    /// The hash of the text that the user saw when they decided. The leader checks it, and leaves it out of the entry.
    package var seenText: UInt64?

    package init(replaced: [ChangeIdentity] = [], seenText: UInt64? = nil) {
        (self.replaced, self.seenText) = (replaced, seenText)
    }

    package static func hash(ofText text: String) -> UInt64 {
        ContentHash.of(type: "", content: ByteBuffer(string: text))
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.replaced, $0.seenText.map(WireWord.init)) }) { Self(replaced: $0, seenText: $1?.value) }
    }
}

/// Recognises a change that is repeated, and an id that is used again for another change.
package struct ChangeIdentity: Sendable, Equatable, WireRecord {
    package struct Key: Sendable, Hashable {
        package var user: UserID
        package var id: MessageID
    }

    package var key: Key
    package var contentHash: UInt64

    package init(user: UserID, id: MessageID, contentHash: UInt64) {
        (key, self.contentHash) = (Key(user: user, id: id), contentHash)
    }

    package init(of change: SendCommand) {
        self.init(user: change.sender, id: change.id, contentHash: ContentHash.of(change))
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.key.user, $0.key.id, WireWord($0.contentHash)) }) {
            Self(user: $0, id: $1, contentHash: $2.value)
        }
    }
}

extension SendCommand {
    /// Sets the changes that this one replaces, and leaves no empty terms behind.
    package mutating func replace(_ others: [ChangeIdentity], seenText: UInt64?) {
        terms = others.isEmpty && seenText == nil ? nil : ChangeTerms(replaced: others, seenText: seenText)
    }
}
