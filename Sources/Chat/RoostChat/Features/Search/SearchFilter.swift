package import RoostCore
internal import RoostModel

/// The conditions that a message must meet in a search, besides containing the search words.
package struct SearchFilter: Sendable, Equatable, WireRecord {
    package enum Part: UInt8, Sendable, NamedCase, WireTag {
        case file = 1
        case link = 2
        case poll = 3
    }

    package var sender: UserID?
    package var part: Part?
    /// If this is set, the message must be from somebody else, and must mention this user or everybody.
    package var mentioned: UserID?
    /// The message must have been sent at this time or later, in microseconds since 1970.
    package var after: Int64

    package init(sender: UserID? = nil, part: Part? = nil, mentioned: UserID? = nil, after: Int64 = 0) {
        self.sender = sender
        self.part = part
        self.mentioned = mentioned
        self.after = after
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.sender, $0.part, $0.mentioned, $0.after) }, Self.init)
    }
}
