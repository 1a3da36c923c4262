import NIOCore
import RoostChat
import RoostModel
import Testing

@testable import RoostNode

@Suite struct ScreeningQueueTests {
    private let conversation = ConversationID(UUID128(high: 1, low: 1))

    private func send(_ number: UInt64) -> SendCommand {
        SendCommand(
            conversation: conversation, peer: nil, sender: UserID(.zero), device: DeviceID(validated: "phone"),
            id: MessageID(UUID128(high: 2, low: number)), type: "text", content: ByteBuffer(string: "1"), order: .none)
    }

    private func takeDecided(_ queue: inout ScreeningQueue) -> [UInt64] {
        var tickets: [UInt64] = []
        while let (item, _) = queue.takeDecided(in: conversation) { tickets.append(item.ticket) }
        return tickets
    }

    @Test func sendsGoOnInTheirOrderWhateverThatOfTheVerdicts() {
        var queue = ScreeningQueue()
        for number in UInt64(1)...3 { queue.add(send(number), given: nil, isScreened: number != 3) }
        queue.note(.accept(send(2)), for: 2, in: conversation)
        #expect(takeDecided(&queue).isEmpty)
        queue.note(.settled(.done), for: 1, in: conversation)
        #expect(takeDecided(&queue) == [1, 2, 3])
        #expect(!queue.hasWaiting(in: conversation))
    }

    @Test func sixteenAreScreenedAtOnce() {
        var queue = ScreeningQueue()
        for number in UInt64(1)...20 { queue.add(send(number), given: nil, isScreened: true) }
        func ask() -> [UInt64] { (1...20).compactMap { _ in queue.takeUnasked(in: conversation)?.ticket } }
        #expect(ask() == Array(1...16))
        queue.note(.accept(send(1)), for: 1, in: conversation)
        #expect(takeDecided(&queue) == [1])
        #expect(ask() == [17])
        queue.note(.accept(send(9)), for: 9, in: conversation)
        #expect(ask() == [18])
    }
}
