import NIOCore
package import RoostCore
package import RoostModel

/// The extra fields that make a change of a message, such as an edit or a vote, safe to repeat and safe to arrive late.
/// See docs/internals/decisions/0057-late-changes.md.
package struct ChangeTerms: Sendable, Equatable, WireRecord {
    /// Other changes of the same message that this change includes or overrides. Each counts as accepted from now on.
    package var replaced: [ChangeIdentity]
    /// The hash of the message's text as the user saw it when they made the change. The leader checks it, and leaves it
    /// out of the log entry.
    package var seenText: UInt64?
    /// How long ago the user made the change. The leader converts this to a time in `times`.
    package var ageMilliseconds: UInt64?
    /// When each user made the edit, reaction, vote or pin that the entry holds for them.
    package var times: [ChoiceTime] = []
    /// The totals of a poll before this change, which former members go on seeing.
    package var formerTotals: [UInt32]?

    package init(replaced: [ChangeIdentity] = [], seenText: UInt64? = nil) {
        self.replaced = replaced
        self.seenText = seenText
    }

    package static func hash(ofText text: String) -> UInt64 {
        ContentHash.of(type: "", content: ByteBuffer(string: text))
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.replaced, Widened($0.seenText.map(WireWord.init), $0.additions)) }) {
            var terms = Self(replaced: $0, seenText: $1.first?.value)
            terms.ageMilliseconds = $1.second?.ageMilliseconds
            terms.times = $1.second?.times ?? []
            terms.formerTotals = $1.second?.formerTotals
            return terms
        }
    }

    private var additions: Additions? {
        guard ageMilliseconds != nil || !times.isEmpty || formerTotals != nil else { return nil }
        return Additions(ageMilliseconds: ageMilliseconds, times: times, formerTotals: formerTotals)
    }

    /// Fields that a later protocol version added. They are encoded only if one of them is set, so that other terms
    /// keep their bytes.
    fileprivate struct Additions: WireRecord {
        var ageMilliseconds: UInt64?
        var times: [ChoiceTime]
        var formerTotals: [UInt32]?

        static var fields: some WireFields<Self> {
            FieldList({ ($0.ageMilliseconds, $0.times, $0.formerTotals) }, Self.init)
        }
    }
}

/// Identifies a change by its id and a hash of its content, which tells a repeated change from another change that
/// reuses the id.
package struct ChangeIdentity: Sendable, Equatable, WireRecord {
    package struct Key: Sendable, Hashable {
        package var user: UserID
        package var id: MessageID
    }

    package var key: Key
    package var contentHash: UInt64

    package init(user: UserID, id: MessageID, contentHash: UInt64) {
        key = Key(user: user, id: id)
        self.contentHash = contentHash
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

extension ChangeTerms.Additions {
    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self = try Self.fields.read(from: &buffer)
        guard ageMilliseconds != nil || !times.isEmpty || formerTotals != nil else { throw .invalid("terms") }
    }
}

extension SendCommand {
    /// Modifies the terms, and sets them to nil if they are empty afterwards.
    package mutating func changeTerms(_ change: (inout ChangeTerms) -> Void) {
        var changed = terms ?? ChangeTerms()
        change(&changed)
        terms = changed == ChangeTerms() ? nil : changed
    }
}
