import RoostModel
import Testing

@testable import RoostChat

@Suite struct RetentionScheduleTests {
    private static let second: Int64 = 1_000_000
    private static let start = 1_000_000 * second

    /// With a retention of 600 s, and a hundred stretches that were visited at the start, when the log had 7 entries.
    private func schedule(_ survey: (UInt64) -> RetentionSurvey = { _ in RetentionSurvey() }) -> RetentionSchedule {
        var schedule = RetentionSchedule(retention: 600 * Self.second)
        for number in UInt64(1)...100 {
            #expect(schedule.next(at: Self.start, index: 7)?.stretch.after == (number > 1 ? group(number - 1) : nil))
            var found = survey(number)
            found.cut = number < 100 ? group(number) : nil
            schedule.visited(at: Self.start, index: 7, found)
        }
        return schedule
    }

    /// Visits what is due and finds nothing. Returns the ends of those stretches.
    private func visits(_ schedule: inout RetentionSchedule, after seconds: Int64, index: UInt64 = 7)
        -> [ConversationID?]
    {
        var ends: [ConversationID?] = []
        while let next = schedule.next(at: Self.start + seconds * Self.second, index: index) {
            ends.append(next.stretch.through)
            schedule.visited(at: Self.start + seconds * Self.second, index: index, RetentionSurvey())
        }
        return ends
    }

    @Test func anIdlePartitionIsNeverVisitedAgain() {
        var schedule = schedule()
        #expect(visits(&schedule, after: 1_000_000).isEmpty)
    }

    @Test func newEntriesAreLookedForWhenTheyCanBeOld() {
        var schedule = schedule()
        #expect(visits(&schedule, after: 599, index: 8).isEmpty)
        #expect(visits(&schedule, after: 600, index: 8).count == 100)
    }

    @Test func onlyWhatIsDueIsVisitedAndNotTooOften() {
        var schedule = schedule { RetentionSurvey(slack: $0 == 40 ? 1 : $0 == 20 ? 90 * Self.second : nil) }
        #expect([9, 10, 89, 90].map { visits(&schedule, after: $0) } == [[], [group(40)], [], [group(20)]])
    }

    @Test func whatIsHeldIsLeftOutUntilItIsTriedAgain() {
        var schedule = schedule { RetentionSurvey(isHeld: $0 == 100, slack: $0 == 100 ? 1 : nil) }
        let time = Self.start + 10 * Self.second
        #expect(schedule.next(at: time, index: 7)?.tried == Self.start - 600 * Self.second)
        schedule.visited(at: time, index: 7, RetentionSurvey(isHeld: true))
        #expect(visits(&schedule, after: 24).isEmpty)
        #expect(schedule.next(at: Self.start + 25 * Self.second, index: 7)?.tried == .min)
    }

    @Test func aFailedVisitIsRepeatedAndAClockThatIsSetBackDelaysNothing() {
        var schedule = schedule { RetentionSurvey(slack: $0 == 5 ? 1 : nil) }
        #expect(schedule.next(at: Self.start + 10 * Self.second, index: 7) != nil)
        schedule.visited(at: Self.start + 10 * Self.second, index: 7, nil)
        #expect([19, 20].map { visits(&schedule, after: $0) } == [[], [group(5)]])
        #expect(visits(&schedule, after: -1).count == 100)
    }
}
