package import RoostCore
internal import RoostModel

/// The members who are passed over when a group needs a new owner.
package struct UnfitHeirs: Sendable, Equatable, WireRecord {
    /// These inherit only if nobody else can.
    package var lastResort: [UserID]
    /// These never inherit, so a group of only guests has no owner. `Succession` adds the admins who must not.
    package var guests: [UserID]

    package init(lastResort: [UserID] = [], guests: [UserID] = []) {
        self.lastResort = lastResort
        self.guests = guests
    }

    package var isEmpty: Bool { lastResort.isEmpty && guests.isEmpty }

    /// It is encoded as one list, in which the guests follow an id that no account has.
    private var list: [UserID] { guests.isEmpty ? lastResort : lastResort + [.everybody] + guests }

    package static var fields: some WireFields<Self> {
        FieldList({ $0.list }) {
            (all: [UserID]) in
            guard let mark = all.dropLast().firstIndex(of: .everybody) else { return Self(lastResort: all) }
            return Self(lastResort: Array(all[..<mark]), guests: Array(all[(mark + 1)...]))
        }
    }
}
