import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostNode

@Suite struct SendPipelinesTests {
    private let session = SessionID(7)

    private func conversation(_ number: Int) -> ConversationID { ConversationID(UUID128(high: 1, low: UInt64(number))) }

    /// Each with one unanswered send, whose call has the conversation's number.
    private func busy(_ count: Int) -> SendPipelines {
        var pipelines = SendPipelines()
        for number in 0..<count {
            let order = pipelines.take(in: conversation(number), session: session)
            pipelines.began(order.counter, in: conversation(number), call: UInt64(number))
        }
        return pipelines
    }

    @Test func onlyIdleConversationsMakeRoom() {
        var pipelines = busy(SendPipelines.maxPipelines)
        let new = conversation(SendPipelines.maxPipelines)
        let whileBusy = [new, conversation(0)].map { pipelines.makeRoom(for: $0, now: 0) }
        #expect(whileBusy == [false, true])
        _ = pipelines.answered(1, in: conversation(0), retry: nil)
        let afterAnswer = pipelines.makeRoom(for: new, now: 0)
        #expect(afterAnswer && !pipelines.knows(conversation(0)))
        let order = pipelines.take(in: conversation(0), session: session)
        #expect(order.run == 2, "a dropped pipeline's run is not used again")
    }

    @Test func aHaltOutlastsItsTimeUntilThePong() {
        var pipelines = SendPipelines()
        let isHalted = pipelines.halt(conversation(0), at: nil, .rateLimited, now: 0)
        pipelines.barriers.wrote(ping: 1)
        let before = (0...1).map { pipelines.refusal(of: nil, in: conversation($0), now: SendHalt.longest) }
        pipelines.barriers.pong(1)
        let after = pipelines.refusal(of: nil, in: conversation(0), now: SendHalt.longest)
        #expect(isHalted && before == [.rateLimited, nil] && after == nil)
    }

    @Test func callsAreAbandonedOnceAndInOrder() {
        var pipelines = busy(4)
        let unknown = pipelines.answered(1, in: conversation(2), retry: .unavailable)
        let rest = pipelines.abandonAll()
        #expect(unknown == [2] && rest == [0, 1, 3])
    }
}
