/// What a feature adds to a message or to a change of one. See docs/internals/decisions/0050-message-extensions.md.
package protocol ExtensionValue: Sendable, Equatable {
    /// Its number among a message's tagged fields. It is stored on disk, so never reuse one.
    static var tag: UInt8 { get }
    /// The part that the sender chose, without what the leader or a reader has added. Nil if the sender chose none of it.
    var asSent: Self? { get }
    /// What stays when the message's text is erased. It must hold nothing but ids and numbers.
    var remnant: Self? { get }
    /// How many bytes it adds to the message, if that can be many.
    var payloadBytes: Int { get }
    /// Whether its message shows that the sender has read the main line up to there.
    var movesReadMark: Bool { get }
}

extension ExtensionValue {
    package var asSent: Self? { self }
    package var remnant: Self? { nil }
    package var payloadBytes: Int { 0 }
    package var movesReadMark: Bool { true }

    package var tag: UInt8 { Self.tag }

    fileprivate func equals(_ other: any ExtensionValue) -> Bool { self == other as? Self }
}

/// The extension values of one message, at most one of each type.
package struct ExtensionValues: Sendable, Equatable {
    /// They are sorted by tag.
    package private(set) var all: [any ExtensionValue] = []

    package init() {}

    package var isEmpty: Bool { all.isEmpty }
    package var asSent: Self { keeping { $0.asSent } }
    package var remnant: Self { keeping { $0.remnant } }
    package var payloadBytes: Int { all.reduce(0) { $0 + $1.payloadBytes } }

    package subscript<Value: ExtensionValue>(kind: Value.Type) -> Value? {
        get { all.first { $0.tag == Value.tag } as? Value }
        set {
            all.removeAll { $0.tag == Value.tag }
            if let newValue { insert(newValue) }
        }
    }

    /// The caller makes sure that there is no value of its type yet.
    package mutating func insert(_ value: any ExtensionValue) {
        all.insert(value, at: all.firstIndex { $0.tag > value.tag } ?? all.count)
    }

    package static func == (a: Self, b: Self) -> Bool { a.all.elementsEqual(b.all) { $0.equals($1) } }

    func keeping(_ part: (any ExtensionValue) -> (any ExtensionValue)?) -> Self {
        var kept: Self = self
        kept.all = all.compactMap(part)
        return kept
    }
}

/// A change that a feature makes to one of its own messages.
public struct ExtensionChange: Sendable, Equatable {
    package var value: any ExtensionValue

    package init(_ value: any ExtensionValue) { self.value = value }

    public static func == (a: Self, b: Self) -> Bool { a.value.equals(b.value) }
}

extension MessageDetails {
    package var movesReadMark: Bool { extensions.all.allSatisfy { $0.movesReadMark } }

    /// What a sender is charged besides the content. The server has yet to fill in the attachments.
    package var chargedBytes: Int { attachments.count * Attachment.maxPreview + extensions.payloadBytes }

    /// Nil if there are no such values.
    package init?(_ extensions: ExtensionValues) {
        guard !extensions.isEmpty else { return nil }
        self.init()
        self.extensions = extensions
    }
}
