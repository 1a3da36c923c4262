import Foundation
import RoostAPI
import RoostChat
import RoostModel
import Testing

@Suite struct QuietHoursTests {
    /// Returns the quiet stretches of the 48 hours from a midnight in UTC on, in minutes since then.
    private func stretches(_ range: QuietHours.Range, in zone: String = "Europe/Berlin", from day: String) throws
        -> [Range<Int>]
    {
        let start = Int(try Date(day + "T00:00:00Z", strategy: .iso8601).timeIntervalSince1970)
        let rule = QuietRule(hours: try QuietSettings.checked(QuietHours(zone: zone, ranges: [range])))
        let quiet = (0..<48 * 60).filter {
            rule.isQuiet(at: Int64(start + 60 * $0) * 1_000_000, offset: QuietSettings.offset)
        }
        return Array(IndexSet(quiet).rangeView)
    }

    @Test func aNightBelongsToItsFirstDayAndFollowsBothChangesOfTheClocks() throws {
        let night = QuietHours.Range(days: [.sat], from: "22:00", to: "08:00")
        #expect(try stretches(night, from: "2026-03-21") == [1_260..<1_860])
        #expect(try stretches(night, from: "2026-03-28") == [1_260..<1_800])
        #expect(try stretches(night, from: "2026-10-24") == [1_200..<1_860])
    }

    @Test func anEndInTheHourThatIsSkippedStillComes() throws {
        #expect(try stretches(.init(days: [.sun], from: "01:00", to: "02:30"), from: "2026-03-29") == [0..<60])
    }

    @Test func aWeekWrapsAround() throws {
        let night = QuietHours.Range(days: [.sun], from: "23:00", to: "06:00")
        #expect(try stretches(night, in: "Asia/Kathmandu", from: "2026-01-04") == [1_035..<1_455])
    }

    /// Browsers give these names, some of which the tz database has replaced.
    @Test(arguments: ["Asia/Calcutta", "Europe/Kiev", "Europe/Kyiv", "UTC", "Etc/GMT+5"])
    func aWholeDayHasAllItsMinutes(zone: String) throws {
        let day = QuietHours.Range(days: QuietHours.Day.allCases, from: "00:00", to: "24:00")
        #expect(try stretches(day, in: zone, from: "2026-01-04") == [0..<2_880])
    }
}
