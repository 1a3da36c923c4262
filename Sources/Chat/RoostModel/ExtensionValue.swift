/// A value that a feature adds to a message, such as a poll, or to a change of a message, such as a vote. See
/// docs/internals/decisions/0050-message-extensions.md.
package protocol ExtensionValue: Sendable, Equatable {
    /// The number that identifies this type among a message's encoded fields. It is stored on disk, so never reuse a
    /// tag.
    static var tag: UInt8 { get }
    /// The part of the value that the sender chose, without what the server adds when it stores or reads the message.
    /// It is nil if the sender chose no part of the value.
    var asSent: Self? { get }
    /// The part of the value that stays when the message's text is erased. It must hold nothing but ids and numbers.
    var remnant: Self? { get }
    /// The number of bytes that the value adds to the message. A type whose values are always small leaves it at 0.
    var payloadBytes: Int { get }
    /// Whether a message with this value moves its sender's read mark, because it shows that the sender has read the
    /// conversation, outside its threads, up to that message.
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
    /// The values, sorted by tag.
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

    /// Inserts a value. The caller must make sure that there is no value of the same type yet.
    package mutating func insert(_ value: any ExtensionValue) {
        all.insert(value, at: all.firstIndex { $0.tag > value.tag } ?? all.count)
    }

    package static func == (a: Self, b: Self) -> Bool { a.all.elementsEqual(b.all) { $0.equals($1) } }

    func keeping(_ part: (any ExtensionValue) -> (any ExtensionValue)?) -> Self {
        var kept = self
        kept.all = all.compactMap(part)
        return kept
    }
}

/// A change to a message that belongs to one feature, such as a vote in the message's poll.
public struct ExtensionChange: Sendable, Equatable {
    package var value: any ExtensionValue

    package init(_ value: any ExtensionValue) { self.value = value }

    public static func == (a: Self, b: Self) -> Bool { a.value.equals(b.value) }
}

extension MessageDetails {
    package var movesReadMark: Bool { extensions.all.allSatisfy { $0.movesReadMark } }

    /// The bytes that count against the sender's rate limit besides the content. Each attachment counts with the
    /// largest possible preview, because the server has not filled in the attachments yet.
    package var chargedBytes: Int { attachments.count * Attachment.maxPreview + extensions.payloadBytes }

    /// Creates details that hold only the given extension values. Returns nil if there are no values.
    package init?(_ extensions: ExtensionValues) {
        guard !extensions.isEmpty else { return nil }
        self.init()
        self.extensions = extensions
    }
}
