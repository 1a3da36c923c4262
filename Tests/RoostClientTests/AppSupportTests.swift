import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

@Suite struct AppSupportTests {
    @Test func hurryingDialsAtOnceOrFindsADeadConnection() {
        var harness = MachineHarness()
        harness.open()
        #expect(harness.feed(.hurry) == [.write(ClientPing().text)])
        #expect(harness.machine.deadline == harness.now + 1_500)
        harness.feed(.heard)
        #expect(harness.machine.deadline == harness.now + 32_000)
        harness.feed(.hurry)
        harness.now += 5_000
        #expect(harness.feed(.wake) == [.hangUp(code: 1000, reason: "nothing was heard from the server")])
        #expect(harness.feed(.hurry).count == 1 && harness.machine.phase == .dialing)
    }

    @Test func aJournalIsAcknowledgedWhenItIsStored() {
        var harness = MachineHarness { ($0.ackBatch, $0.hasJournal) = (1, true) }
        harness.open()
        for seq in 1...3 as ClosedRange<UInt64> { harness.message(seq, seq: seq) }
        #expect(harness.acks.isEmpty)
        harness.feed(.stored(2))
        #expect(harness.acks == [2])
    }

    @Test func anUpdateAndARepeatedMessageAreAcknowledgedOnlyWhenTheyAreStoredThemselves() {
        var harness = MachineHarness { ($0.ackBatch, $0.hasJournal) = (1, true) }
        harness.open()
        harness.message(1, seq: 1)
        harness.feed(.stored(1))
        harness.feed(.receivedState(.updated(n: 2, .shown(MachineHarness.message(1)))))
        #expect(harness.acks.isEmpty)
        harness.message(3, seq: 1)
        #expect(harness.acks.isEmpty)
        for count in 2...3 as ClosedRange<UInt64> {
            harness.feed(.stored(count))
            #expect(harness.acks == [count])
        }
    }

    @Test func whatAnEarlierSessionBroughtAcknowledgesNothingInTheNext() {
        var harness = MachineHarness { ($0.ackBatch, $0.hasJournal) = (1, true) }
        harness.open()
        harness.message(1, seq: 1)
        harness.feed(.closed(code: nil, reason: ""))
        harness.open()
        harness.message(1, seq: 1)
        harness.feed(.stored(1))
        #expect(harness.acks.isEmpty)
        harness.feed(.stored(2))
        #expect(harness.acks == [1])
    }

    @Test func aDeviceTokenIsSpeltInHexadecimal() {
        #expect(PushAddress.apns(deviceToken: [0, 0x0a, 0xff], sandbox: true) == .apns(token: "000aff", sandbox: true))
    }

    @Test func aPageOfOneMessageIsRead() throws {
        let message = MachineHarness.message(7)
        let page = JSONText { $0.array([message]) { $0.object($1.writeFields) } }.bytes
        #expect(Message(onlyOneOf: page) == message)
        #expect(Message(onlyOneOf: ByteBuffer(string: "[]")) == nil)
        #expect(Message(onlyOneOf: ByteBuffer(string: #"{"status":503}"#)) == nil)
    }
}
