package import RoostCore
internal import RoostModel

/// What a message must be like besides having the words of a search.
package struct SearchFilter: Sendable, Equatable, WireRecord {
    package enum Part: UInt8, Sendable, NamedCase, WireTag {
        case file = 1
        case link = 2
        case poll = 3
    }

    package var sender: UserID?
    package var part: Part?
    /// Somebody else mentions this user, or everybody.
    package var mentioned: UserID?
    /// It was sent at this time or later, in microseconds since 1970.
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
