import NIOCore
import RoostProtocol
import Testing

@Suite struct EmojiTests {
    private func isReaction(_ text: String) -> Bool {
        let frame =
            #"{"op":"react","conversation_id":"33333333-3333-4333-9333-333333333333","seq":1,"emoji":["\#(text)"]}"#
        return (try? ClientFrame(parsing: ByteBuffer(string: frame), contentLimit: 100)) != nil
    }

    @Test(arguments: ["👍", "👍🏽", "❤️", "❤", "🇩🇪", "1️⃣", "👩🏻‍❤️‍💋‍👨🏼", "\u{1faff}"])
    func oneEmojiIsAReaction(_ text: String) { #expect(isReaction(text)) }

    @Test(arguments: ["", "word", "a", "1", "字", "👍👍", "👍 ", "👍\u{301}", "a\u{20e3}", "\u{200d}"])
    func nothingElseIs(_ text: String) { #expect(!isReaction(text)) }
}
