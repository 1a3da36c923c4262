package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// The members who are passed over when a group needs a new owner.
package struct UnfitHeirs: Sendable, Equatable, WireRecord {
    /// The members who become the owner only if nobody else can, such as bots and disabled people.
    package var lastResort: [UserID]
    /// The members who never become the owner, so a group of only guests has none. When a team's admins remove somebody
    /// from a private group, those admins are listed here too.
    package var guests: [UserID]

    package init(lastResort: [UserID] = [], guests: [UserID] = []) {
        self.lastResort = lastResort
        self.guests = guests
    }

    package var isEmpty: Bool { lastResort.isEmpty && guests.isEmpty }

    /// Adds a guest, a bot or a disabled person to their list. Returns false for anybody else.
    mutating func addIfUnfit(_ person: Person) -> Bool {
        guard person.isGuest || person.isBot || person.isDisabled || person.isDeleted else { return false }
        if person.isGuest { guests.append(person.user) } else { lastResort.append(person.user) }
        return true
    }

    /// Both lists as one, for encoding. The guests follow a separator, which is an id that no account has.
    private var list: [UserID] { guests.isEmpty ? lastResort : lastResort + [.everybody] + guests }

    package static var fields: some WireFields<Self> {
        FieldList({ $0.list }) {
            (all: [UserID]) in
            guard let mark = all.dropLast().firstIndex(of: .everybody) else { return Self(lastResort: all) }
            return Self(lastResort: Array(all[..<mark]), guests: Array(all[(mark + 1)...]))
        }
    }
}
