import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct AnswerProgressTests {
    private let room = ConversationID(UUID128(high: 1, low: 1))

    @Test(arguments: [0, 6] as [UInt32]) func aPieceAfterTheEndDoesNotStartTheTextAgain(offset: UInt32) {
        var progress = AnswerProgress()
        let first = TextPiece(seq: 1, offset: 0, text: "答")
        #expect(progress.take(first, in: room, hasRoom: true, now: 0) == .write(first))
        progress.noteEnd(of: AnswerID(room, 1), now: 1)
        let late = TextPiece(seq: 1, offset: offset, text: "答案")
        #expect(progress.take(late, in: room, hasRoom: true, now: 2) == .nothing)
    }

    @Test func aBacklogOfEndedAnswersLeavesRoomForANewOne() {
        var progress = AnswerProgress()
        for seq in UInt64(1)...1_024 { progress.noteEnd(of: AnswerID(room, seq), now: 0) }
        let piece = TextPiece(seq: 2_000, offset: 0, text: "答")
        #expect(progress.take(piece, in: room, hasRoom: true, now: 0) == .write(piece))
    }
}
