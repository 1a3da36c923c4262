import RoostChat
import RoostModel
import Testing

@Suite struct StateFileTests {
    private func file(_ number: UInt64) -> FileID { FileID(UUID128(high: 0xf000, low: number)) }
    private func step(_ step: FileCommand.Step, of number: UInt64 = 1) -> Command {
        Command(FileCommand(file(number), step))
    }
    private func use(_ number: UInt64, at time: Int64 = 0) -> FileUse {
        FileUse(conversation: group(1), sender: user(1), message: message(number), claimedAt: time)
    }
    private func announce(_ number: UInt64, by owner: UInt64 = 1, cost: Int64 = 0) -> Command {
        let attachment = RoostModel.Attachment(file: file(number), name: "cat.png", size: 9)
        return step(.announce(attachment, owner: user(owner), cost: cost), of: number)
    }

    private func withStoredFile() -> Machine {
        var machine = Machine()
        for command in [announce(1), step(.receive(digest: "a")), step(.store)] { machine.apply(command) }
        return machine
    }

    @Test func onlyTheFirstBytesCountAndOnlyStoredFilesAreSent() {
        var machine = Machine()
        machine.apply(announce(1))
        #expect(machine.apply(step(.store)) == .rejected(.invalid))
        #expect(machine.apply(step(.receive(digest: "a"))) == .done)
        #expect(machine.apply(step(.receive(digest: "b"))) == .rejected(.conflict))
        #expect(machine.apply(step(.use(use(1)))) == .rejected(.unknownFile))
        for late in [step(.store), announce(1), step(.receive(digest: "a"))] { #expect(machine.apply(late) == .done) }
        #expect(machine.apply(step(.use(use(1)))) == .done)
    }

    @Test func aReleaseDoesNotUndoALaterClaim() {
        var machine = withStoredFile()
        for time: Int64 in [10, 20] { machine.apply(step(.use(use(1))), stamp: time) }
        for stale in [[], [use(1, at: 10)]] { machine.apply(step(.release(stale))) }
        #expect(machine.state.files[file(1)]?.stage == .stored)
        machine.apply(step(.release([use(1, at: 20)])))
        #expect(machine.last.changes.contains(.entryStripped(index: 1, hash: 0)))
        for late in [step(.use(use(2))), step(.store)] { #expect(machine.apply(late) == .rejected(.unknownFile)) }
    }

    @Test func othersLeaveRoomForTheOwner() {
        var machine = withStoredFile()
        for number in 1...UInt64(FileRecord.maxUses) {
            machine.apply(step(.use(FileUse(conversation: group(1), sender: user(number + 1), message: message(1)))))
        }
        #expect(machine.state.files[file(1)]?.uses.count == FileRecord.maxUses / 2)
        #expect(machine.apply(step(.use(use(1)))) == .done)
    }

    @Test func usesAreBounded() {
        var machine = withStoredFile()
        for number in 1...UInt64(FileRecord.maxUses) { machine.apply(step(.use(use(number)))) }
        #expect(machine.apply(step(.use(use(0)))) == .rejected(.limitExceeded))
        #expect(machine.apply(step(.use(use(1)))) == .done)
    }

    @Test func theAllowanceSurvivesRemovalAndRestart() {
        let half = FileRecord.day / 2
        var machine = Machine()
        for number: UInt64 in [1, 2] {
            #expect(machine.apply(announce(number, cost: half)) == .done)
            for end in [FileCommand.Step.release([]), .forget] { machine.apply(step(end, of: number)) }
        }
        machine.restart()
        #expect(machine.apply(announce(3, cost: half), stamp: half - 1) == .rejected(.rateLimited))
        #expect(machine.apply(announce(4, by: 2, cost: half)) == .done)
        #expect(machine.apply(announce(3, cost: half), stamp: half) == .done)
        machine.apply(step(.forget))
        #expect(machine.state.files.rows.map(\.id) == [2, 3, 4].map(file))
    }

    @Test func aStrippedAnnouncementDecidesTheSame() throws {
        var (whole, stripped) = (Machine(), Machine())
        whole.apply(announce(1, cost: 5))
        stripped.apply(try #require(announce(1, cost: 5).stripped(hash: 0)))
        #expect(whole.state.snapshot() == stripped.state.snapshot())
    }
}
