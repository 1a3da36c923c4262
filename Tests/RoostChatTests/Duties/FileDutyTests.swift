import RoostChat
import RoostModel
import Testing

@Suite struct FileDutyTests {
    private let file = FileID(UUID128(high: 0xf000, low: 1))
    private let use = FileUse(conversation: group(1), sender: user(1), message: message(1))

    private func driver(uses: [FileUse]) -> DutyDriver<FileDuty> {
        var driver = DutyDriver(FileDuty(unusedSeconds: 100, sweepSeconds: 10))
        let attachment = RoostModel.Attachment(file: file, name: "cat.png", size: 9)
        let upload: [FileCommand.Step] = [
            .announce(attachment, owner: user(1), cost: 0), .receive(digest: "a"), .store,
        ]
        for step in upload + uses.map({ .use($0) }) { driver.apply(Command(FileCommand(file, step))) }
        return driver
    }

    @Test func aFileThatIsNeverSentGoesInALaterSweep() {
        var driver = driver(uses: [])
        driver.advance(seconds: 99)
        let early = driver.receive(.tick)
        #expect(driver.read(early, asking: FileUsesRead.self, finding: nil).isEmpty)
        // The second step finds the end, and the sweep rests.
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 9)
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 1)
        let late = driver.receive(.tick)
        let effects = driver.read(late, asking: FileUsesRead.self, finding: nil)
        #expect(effects.map(\.command) == [Command(FileCommand(file, .release([])))])
    }

    @Test(arguments: [
        (FileUsesRead.Standing?.some(.gone), Int64(0), true), (.readable, 4_000, false), (.unsent, 3_000, false),
        (.unsent, 4_000, true), (nil, 4_000, false),
    ])
    func aUseIsReleasedIfItsMessageIsGoneOrNeverCame(standing: FileUsesRead.Standing?, age: Int64, isReleased: Bool) {
        var driver = driver(uses: [use])
        driver.advance(seconds: age)
        let questions = driver.receive(.tick)
        #expect(questions.map(\.kind) == ["read"])
        let effects = driver.read(questions, asking: FileUsesRead.self, finding: standing.map { [$0] })
        #expect(effects.compactMap(\.command) == (isReleased ? [Command(FileCommand(file, .release([use])))] : []))
    }

    @Test func aStepWaitsForTheOneBefore() {
        var driver = driver(uses: [use])
        let questions = driver.receive(.tick)
        func ticks() -> [String] {
            (1...2).flatMap { _ in
                driver.advance(seconds: 10)
                return driver.receive(.tick).map(\.kind)
            }
        }
        #expect(ticks().isEmpty)
        let release = driver.read(questions, asking: FileUsesRead.self, finding: [.gone])
        #expect(ticks().isEmpty)
        driver.answerProposals(release)
        #expect(ticks() == ["read"])
    }

    @Test func aLongSweepRestsOnTheWay() {
        var driver = DutyDriver(FileDuty(unusedSeconds: 100, sweepSeconds: 10))
        for number in UInt64(1)...600 {
            let attachment = RoostModel.Attachment(file: FileID(UUID128(high: 1, low: number)), name: "a", size: 9)
            driver.apply(Command(FileCommand(attachment.file, .announce(attachment, owner: user(1), cost: 0))))
        }
        let reviews = (1...4).map { _ in
            driver.advance(seconds: 10)
            return (1...100).reduce(0) { count, _ in
                let reads = driver.receive(.tick)
                driver.read(reads, asking: FileUsesRead.self, finding: nil)
                return count + reads.count
            }
        }
        #expect(reviews == [256, 256, 88, 256])
    }

    @Test func aSweepReachesItsEndHoweverShortTheTerms() {
        var driver = DutyDriver(FileDuty(unusedSeconds: 100, sweepSeconds: 10))
        for number in UInt64(1)...20 {
            let attachment = RoostModel.Attachment(file: FileID(UUID128(high: 1, low: number)), name: "a", size: 9)
            driver.apply(Command(FileCommand(attachment.file, .announce(attachment, owner: user(1), cost: 0))))
        }
        let reviews = (1...5).map { _ in
            driver.beginTerm(with: FileDuty(unusedSeconds: 100, sweepSeconds: 10))
            return driver.receive(.tick).count
        }
        #expect(reviews == [8, 8, 4, 0, 0])
    }
}
