import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostNode

@Suite struct CallTableTests {
    private func call(
        _ partition: PartitionID, deadline: UInt64 = 100, remade: (@Sendable (Command) -> Command?)? = nil
    ) -> CallTable.Call {
        var buffer = ByteBuffer()
        ProposedCommand(Command(AdvanceCursorsCommand([]))).encode(into: &buffer)
        return CallTable.Call(partition: partition, body: .propose(buffer), deadline: deadline, remade: remade) { _ in }
    }

    @Test func idsOfOneLifeAreNotThoseOfTheNext() {
        var first = CallTable(epoch: 1_700_000_000)
        var second = CallTable(epoch: 1_700_000_001)
        let early = (0..<3).map { _ in first.add(call(0)) }
        let late = (0..<3).map { _ in second.add(call(0)) }
        #expect(Set(early).isDisjoint(with: late) && early == early.sorted())
        #expect((late.first ?? 0) > (early.last ?? 0))
    }

    private let server = CallTable.Server(node: "node-1", epoch: 7)

    /// One that may still be taken elsewhere can't be said to be refused.
    @Test func aCallIsScatteredOverLives() {
        var table = CallTable(epoch: 1)
        let id = table.add(call(0))
        for _ in 0..<3 { table.sent(id, at: 5, to: server) }
        #expect(table[id]?.isScattered == false)
        table.sent(id, at: 6, to: CallTable.Server(node: "node-1", epoch: 8))
        #expect(table[id]?.isScattered == true)
        table.sent(id, at: 7, to: CallTable.Server(node: "node-1", epoch: 8))
        #expect(table[id]?.isScattered == true)
    }

    @Test func refusalsAreRememberedUpToABound() {
        var refusals = RecentRefusals(limit: 2)
        func origin(_ id: UInt64) -> ProposalOrigin { .init(node: "node-1", id: id) }
        for id in 1...3 as ClosedRange<UInt64> { refusals.note(.rejected(.notMember), to: origin(id)) }
        refusals.note(.rejected(.outOfOrder), to: origin(4))
        refusals.note(.done, to: origin(5))
        #expect(refusals[origin(1)] == nil)
        #expect(refusals[origin(2)] == .rejected(.notMember) && refusals[origin(3)] == .rejected(.notMember))
        #expect(refusals[origin(4)] == nil && refusals[origin(5)] == nil)
    }

    @Test func whatWaitsGoesInOrder() {
        var table = CallTable(epoch: 1)
        let ids = (0..<6).map { table.add(call(PartitionID(UInt16($0 % 2)))) }
        #expect(table.ids(of: 0) == [ids[0], ids[2], ids[4]])
        for id in ids { table.sent(id, at: 50, to: server) }
        #expect(table.waiting(since: 49).isEmpty)
        #expect(table.waiting(since: 50) == [0, 1])
        table.unsent(ids[3])
        #expect(table.waiting(since: 10) == [1])
        _ = table.remove(ids[3])
        #expect(table.waiting(since: 10).isEmpty && table.count == 5)
    }

    @Test func callsExpireOldestFirst() {
        var table = CallTable(epoch: 1)
        let ids = [100, 50, 75].map { table.add(call(0, deadline: $0)) }
        #expect(table.expired(at: 49).isEmpty)
        #expect(table.expired(at: 75) == [ids[1], ids[2]])
        #expect(table.expired(at: 100) == ids)
    }

    @Test func outOfOrderIsMadeAnewAFewTimes() throws {
        var table = CallTable(epoch: 1)
        let again = Command(ChangeAccountCommand(UserID(foldedUsername: "ada"), .disabled(true)))
        let id = table.add(call(0, remade: { _ in again }))
        table.sent(id, at: 5, to: server)
        let first = table.outOfOrder(id)
        #expect(first != nil && first?.sentAt == nil)
        guard case .propose(var body)? = first?.body else {
            Issue.record("not a proposal")
            return
        }
        #expect(try ProposedCommand(decoding: &body).command == again)
        var rounds = 1
        while rounds < 100, table.outOfOrder(id) != nil { rounds += 1 }
        #expect(rounds == 10)
        let unknown = table.outOfOrder(99)
        #expect(unknown == nil)
    }
}
