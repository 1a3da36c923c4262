import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct FeatureTests {
    @Test func noTwoCommandsShareATag() {
        let revised = Features.commands.flatMap { ($0 as? any RevisedCommand.Type)?.revisions.map(\.tag) ?? [] }
        let numbers = (Features.commands.map { $0.tag } + revised).map(\.number)
        #expect(Set(numbers).count == numbers.count)
        #expect(numbers.allSatisfy { SendCommand.Tag(rawValue: $0) == nil })
    }

    @Test func noTwoReadsShareATag() {
        let tags = Features.all.flatMap { $0.reads }.map { $0.tag }
        #expect(Set(tags).count == tags.count)
    }

    /// `since` is the oldest version unless a type says otherwise, and a released node stops at an entry that it cannot read.
    @Test func nothingNewClaimsAReleasedVersion() {
        let revised = Features.commands.flatMap { ($0 as? any RevisedCommand.Type)?.revisions.map(\.version) ?? [] }
        #expect((Features.commands.map { $0.since } + revised).count { $0 <= 6 } == 97)
        #expect(Features.all.flatMap { $0.reads }.count { $0.since <= 6 } == 123)
    }

    @Test func commandsOfTwoKindsDiffer() {
        let seen = Command(SeeDevicesCommand([]))
        #expect(seen == Command(SeeDevicesCommand([])) && seen != Command(ForgetDevicesCommand([])))
        #expect(seen.as(SeeDevicesCommand.self) != nil && seen.as(ForgetDevicesCommand.self) == nil)
    }

    @Test func sortedRowsWriteOnlyWhatChanges() {
        let (a, b) = (FeedCursor(name: "a", index: 1), FeedCursor(name: "b", index: 1))
        let moved = FeedCursor(name: "b", index: 2)
        var rows = SortedRows([b])
        var output = ApplyOutput()
        for row in [b, a, moved, moved] { rows.write(row, into: &output) }
        #expect(rows.rows == [a, moved])
        for _ in 0..<2 { rows.delete(a, into: &output) }
        #expect(rows.rows == [moved] && output.changes == [.write(a), .write(moved), .delete(a)])
        #expect(StateChange.coalesced(output.changes) == [.write(moved), .delete(a)])
        #expect(output.changes.map { $0.written(FeedCursor.self) } == [a, moved, nil])
    }

    @Test func aCopyOfResidentTablesIsItsOwn() {
        var tables = ResidentTables()
        var output = ApplyOutput()
        let row = ReceiptsHidden(user: user(1))
        tables[ReceiptsHidden.self].write(row, into: &output)
        let copy = tables
        tables[ReceiptsHidden.self].delete(row, into: &output)
        #expect(copy[ReceiptsHidden.self].rows == [row] && copy != tables)
        #expect(tables == ResidentTables())
    }
}
