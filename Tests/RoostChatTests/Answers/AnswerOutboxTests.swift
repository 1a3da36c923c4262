import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostChat

/// Senders whose pieces arrive at a leader, which checks that they have no gaps.
private struct Writers {
    var outbox = AnswerOutbox()
    var now: UInt64 = 0
    private(set) var written: [UInt64: String] = [:]
    private(set) var arrived: [UInt64: String] = [:]
    private(set) var signals = 0

    static func answer(_ seq: UInt64) -> OpenAnswer { OpenAnswer(id: AnswerID(group(1), seq), sender: user(1)) }

    mutating func write(_ text: String, to seq: UInt64) {
        let piece = TextPiece(seq: seq, offset: UInt32(written[seq]?.utf8.count ?? 0), text: text)
        written[seq, default: ""] += text
        receive(outbox.add(piece, to: Self.answer(seq), now: now))
    }

    mutating func round(late: UInt64 = 0) {
        guard let due = outbox.due else { return }
        now = due + late
        receive(outbox.round(now: now))
    }

    mutating func receive(_ sent: [UserSignal]) {
        for case .append(let piece) in sent.map(\.signal.kind) {
            #expect(piece.offset == arrived[piece.seq]?.utf8.count ?? 0)
            arrived[piece.seq, default: ""] += piece.text
            signals += 1
        }
    }

    /// Before each of 100 rounds, one of 50 answers has not written, and the others have written two pieces.
    mutating func stream(late: UInt64) {
        for turn in 0..<UInt64(100) {
            round(late: late)
            for seq in 1...UInt64(50) where seq != 1 + turn % 50 { for text in ["語", " "] { write(text, to: seq) } }
        }
    }
}

@Suite struct AnswerOutboxTests {
    @Test func aPieceAfterAPauseGoesAtOnce() {
        var writers = Writers()
        for count in 1...3 {
            writers.write("word ", to: 1)
            #expect(writers.signals == count)
            writers.round()
            #expect(writers.outbox.due == nil)
        }
    }

    @Test func thePiecesOfAFewAnswersStayApart() {
        var writers = Writers()
        for _ in 1...20 {
            for _ in 1...300 { writers.write("a", to: 1) }
            writers.round(late: 50_000_000)
        }
        #expect(writers.signals == 6_000 && writers.arrived == writers.written && writers.outbox.pause == 0)
    }

    @Test func onlyANodeThatIsLatePausesAndJoinsPieces() {
        var (punctual, late) = (Writers(), Writers())
        punctual.stream(late: 0)
        punctual.round()
        #expect(punctual.signals == 9_800 && punctual.arrived == punctual.written && punctual.outbox.pause == 0)
        late.stream(late: 3_000_000)
        late.round(late: 3_000_000)
        #expect(late.signals < 5_000 && late.arrived == late.written && late.outbox.pause == 250_000_000)
        for _ in 1...250 { late.round() }
        #expect(late.outbox.pause == 0 && late.outbox.due == nil)
    }

    @Test func theEndLetsOutWhatWaits() {
        var writers = Writers()
        writers.stream(late: 3_000_000)
        for seq in 1...UInt64(50) {
            writers.receive(writers.outbox.end(Writers.answer(seq)))
            #expect(writers.arrived[seq] == writers.written[seq])
        }
        #expect(writers.outbox.rest(of: Writers.answer(1), from: 0) == nil)
    }

    @Test func itRepeatsOnlyWhatItHas() {
        var outbox = AnswerOutbox()
        let answer = Writers.answer(1)
        func rest(_ offset: UInt32) -> ClientSignal.Kind? { outbox.rest(of: answer, from: offset)?.signal.kind }
        _ = outbox.add(TextPiece(seq: 1, offset: 4, text: "世"), to: answer, now: 0)
        _ = outbox.add(TextPiece(seq: 1, offset: 4, text: "世界"), to: answer, now: 0)
        #expect(rest(7) == .append(TextPiece(seq: 1, offset: 7, text: "界")))
        #expect([0, 5, 10, 11].compactMap(rest).isEmpty)
        outbox.prune(now: 59_000_000_000)
        #expect(rest(4) != nil)
        outbox.prune(now: 61_000_000_000)
        #expect(rest(4) == nil)
    }

    @Test func beyondItsRoomPiecesPassWithoutBeingKept() {
        var writers = Writers()
        for seq in 1...UInt64(17) { writers.write(String(repeating: "a", count: 1 << 20), to: seq) }
        writers.write("b", to: 17)
        writers.write("b", to: 1)
        #expect(writers.arrived == writers.written)
        #expect(writers.outbox.rest(of: Writers.answer(17), from: 0) == nil)
    }
}
