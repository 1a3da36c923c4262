import RoostModel
import RoostSimulation
import Testing

/// The checker of buttons notices a doctored history.
@Suite struct PressRecordTests {
    private static func press(_ number: UInt64) -> Buttons.Pressed {
        .init("yes", by: UserID(UUID128(high: 1, low: number)))
    }

    private func event(_ number: UInt64, seq: UInt64) -> PressRecord.Event {
        .init(id: MessageID(UUID128(high: 2, low: number)), seq: seq, press: Self.press(number))
    }

    private func flaw(after doctor: (inout PressRecord) -> Void) -> String? {
        var record = PressRecord(isOnce: true)
        (record.accepted, record.delivered) = ([event(1, seq: 2)], [event(1, seq: 2), event(1, seq: 2)])
        record.shown = Buttons([.init("Deploy", id: "yes")], isOnce: true)
        record.shown?.pressed = Self.press(1)
        doctor(&record)
        return record.flaw
    }

    @Test func eachBreachIsNamed() {
        #expect(flaw { _ in } == nil)
        #expect(flaw { $0.delivered.append(event(1, seq: 3)) } == "a press counts twice")
        #expect(flaw { $0.accepted.append(event(2, seq: 3)) } == "2 presses have won")
        #expect(flaw { $0.shown?.pressed = Self.press(2) } == "it does not show the press that has won")
        #expect(flaw { $0.delivered = [] } == "its sender lacks an accepted press")
    }
}
