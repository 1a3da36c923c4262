import Testing

@testable import RoostAPI
@testable import RoostServerTesting

@Suite struct SealedTextTests {
    private let keys = [FakeNode.key("a", createdAt: 1), FakeNode.key("b", createdAt: 2)]

    @Test func isReadByTheClusterAlone() throws {
        let bytes = Array("how far the logs are".utf8)
        let text = try #require(SealedText.seal(bytes, by: keys))
        #expect(SealedText.open(text, by: keys) == bytes)
        #expect(try #require(SealedText.seal(bytes, by: keys)) != text, "it does not show that it is the same")
        // Sealed by the key that signs; the other one can't open it, nor can anybody change it.
        #expect(SealedText.open(text, by: [keys[0]]) == nil)
        let changed = (text.hasPrefix("A") ? "B" : "A") + text.dropFirst()
        #expect(SealedText.open(changed, by: keys) == nil)
        for wrong in ["", "zzz", "?", String(text.dropLast(4))] { #expect(SealedText.open(wrong, by: keys) == nil) }
        #expect(SealedText.seal(bytes, by: []) == nil)
    }
}
