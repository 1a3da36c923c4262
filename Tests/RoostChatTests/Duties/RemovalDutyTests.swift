import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

/// Everything is in one partition, so the test can play the whole cluster. User 1 removes user 2.
@Suite struct RemovalDutyTests {
    private var driver = DutyDriver(Self.duty, Machine(limits: StateLimits(partitions: 1)))
    private static var duty: RemovalDuty { RemovalDuty(proposalTimeoutMilliseconds: 5_000, seed: 1) }
    private var state: PartitionState { driver.machine.state }

    init() { for number: UInt64 in 1...4 { driver.apply(Command(account(number))) } }

    private mutating func remove(keepingHooks: Bool = false) -> RemovalDuty.Effects {
        driver.apply(
            Command(RemovePersonCommand(TeamRemoval(of: user(2), by: user(1), keepsHooks: keepingHooks), step: .begin)))
    }

    private mutating func enable() -> CommandResult? {
        driver.machine.apply(Command(ChangeAccountCommand(user(2), .disabled(false))))
    }

    /// Carries out the effects and those that follow from them, but at most `limit`.
    private mutating func run(_ first: RemovalDuty.Effects, limit: Int = 10_000) {
        var effects = first[...]
        for _ in 0..<limit {
            switch effects.popFirst() {
            case .decide(let command, _, let then)?:
                let result = driver.machine.apply(command, stamp: driver.now.cluster) ?? .rejected(.unavailable)
                effects += driver.answer(then(result).map { [$0] } ?? [])
            case .call(let request, _, let then)?: effects += driver.answer([then(answer(request))])
            case .wake(_, let answer)?: effects += driver.answer([answer])
            default: return
            }
        }
    }

    private func answer(_ request: ReadRequest) -> ReadAnswer {
        let replica = ReplicaView(
            state: state, known: driver.machine.tables, node: "n1", time: driver.now.cluster, generation: nil,
            isGone: false, group: RaftConfiguration(voters: []), persistedIndex: 0, searches: false, duties: [])
        var step = request.answer(in: replica)
        while true {
            switch step {
            case .answer(let bytes): return .success(bytes)
            case .load(_, let next): step = next(replica)
            case .ask(let other, let next): step = next(answer(other))(replica)
            default: return .failure(.unavailable)
            }
        }
    }

    private mutating func addHook() {
        driver.machine.create(group(1), by: user(2), with: [user(3)])
        driver.apply(
            Command(IncomingHook(in: group(1), id: InviteID(.zero), user: user(4), creator: user(2), createdAt: 0)))
    }

    @Test mutating func theAdminInheritsOnlyOpenGroups() {
        for number: UInt64 in 1...3 { driver.machine.create(group(number), by: user(2), with: [user(1)]) }
        driver.machine.change(group(1), .add, [user(3)], by: user(2))
        driver.apply(Command(ChangeConversationCommand(group(3), by: user(2), rules: RulesChange(visibility: .open))))
        run(remove())
        #expect(driver.machine.role(user(3), in: group(1)) == .owner)
        #expect((1...3).map { driver.machine.role(user(1), in: group($0)) } == [.member, .member, .owner])
        #expect((1...3).allSatisfy { driver.machine.role(user(2), in: group($0)) == nil })
    }

    @Test mutating func goesThroughMoreGroupsThanAPageHolds() {
        for number: UInt64 in 1...70 { driver.machine.create(group(number), by: user(3), with: [user(2)]) }
        run(remove())
        #expect((1...70).allSatisfy { driver.machine.role(user(2), in: group($0)) == nil })
    }

    @Test(arguments: [false, true]) mutating func revokesHooksUnlessTheyAreKept(keepsHooks: Bool) {
        addHook()
        run(remove(keepingHooks: keepsHooks))
        #expect(state.incomingHooks.count == (keepsHooks ? 1 : 0))
    }

    @Test mutating func theSecondPassCatchesWhatWasUnderWayAndEnablingWaitsForIt() {
        run(remove())
        driver.machine.create(group(1), by: user(2), with: [user(3)])
        driver.advance(seconds: 9)
        #expect(driver.receive(.tick).isEmpty)
        #expect(enable() == .rejected(.conflict))
        driver.advance(seconds: 1)
        run(driver.receive(.tick))
        #expect(driver.machine.role(user(3), in: group(1)) == .owner)
        #expect(enable() == .done)
        #expect(state.account(user(2))?.isRemoved == false && state.unfinishedRemovals.isEmpty)
    }

    @Test(arguments: 0..<16) mutating func aNewLeaderFinishesWhereverTheFormerStopped(effects: Int) {
        addHook()
        run(remove(), limit: effects)
        driver.machine.restart()
        driver.duty = Self.duty
        driver.advance(seconds: 10)
        run(driver.receive(.tick))
        #expect(state.incomingHooks.isEmpty && state.unfinishedRemovals.isEmpty)
        #expect(driver.machine.role(user(3), in: group(1)) == .owner)
        // The hook's last message and the leaving have taken one seq each.
        #expect(state.conversation(group(1))?.lastSeq == 2)
    }

    @Test mutating func goesOnAfterTheAccountIsDeleted() {
        addHook()
        let effects = remove()
        driver.machine.apply(Command(ChangeAccountCommand(user(2), .deleted(.keepMessages))))
        run(effects)
        driver.advance(seconds: 10)
        run(driver.receive(.tick))
        #expect(state.incomingHooks.isEmpty && state.unfinishedRemovals.isEmpty)
        #expect(state.account(user(2))?.security == AccountSecurity())
    }

    @Test mutating func aReconciliationResumesItOnlyWhileTheAccountIsRemoved() throws {
        run(remove())
        driver.advance(seconds: 10)
        run(driver.receive(.tick))
        let resume = try Command(RemovePersonCommand(#require(state.account(user(2))?.security.removal), step: .resume))
        driver.machine.create(group(1), by: user(3), with: [user(2)])
        driver.apply(resume)
        run(driver.receive(.tick))
        #expect(driver.machine.role(user(2), in: group(1)) == nil)
        #expect(enable() == .done)
        driver.apply(resume)
        #expect(state.unfinishedRemovals.isEmpty && state.account(user(2))?.disabled == false)
    }
}
