import NIOCore
import RoostChat
import RoostCore
import Testing

@testable import RoostStorage

@Suite struct ConversationIndexTests {
    /// Over several blocks, with messages that are loose and filed, edited and removed.
    @Test(arguments: 1...3 as ClosedRange<UInt64>) func findsWhatAListOfTheTextsFinds(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        func number(_ range: ClosedRange<UInt64>) -> UInt64 { UInt64.random(in: range, using: &generator) }
        let vocabulary = ["a", "ab", "abc", "b", "together", "togetherness", "togetherish", "слово", "словарь", "上海"]
        func words(_ count: ClosedRange<UInt64>) -> [String] {
            (0..<number(count)).map { _ in vocabulary[Int(number(0...9))] }
        }
        let index = SearchIndex(directory: nil)
        var texts: [UInt64: [String]] = [:]
        for _ in 0..<30 {
            var update = ConversationIndex.Update(key: 7, place: try index.read(7) { try $0.place() })
            var seqs = Set((0..<20).compactMap { _ in update.place.seq > 0 ? number(1...update.place.seq) : nil })
            for _ in 0..<number(1...120) {
                update.place.seq += number(1...12)
                seqs.insert(update.place.seq)
            }
            for seq in seqs.sorted() {
                let own = words(0...5)
                texts[seq] = own
                update.texts.append((seq, ByteBuffer(string: own.map { " " + $0 }.joined())))
            }
            try index.write([update])

            let (query, limit) = (Set(words(1...3)), Int(number(1...1_000)))
            let edges = (0..<4).map { _ in number(0...update.place.seq) }.sorted()
            let ranges = [SeqRange(after: edges[0], through: edges[1]), SeqRange(after: edges[2], through: nil)]
            let last = number(0...1) == 0 ? edges[3] : .max
            let expected = texts.filter { seq, own in
                seq <= last && ranges.contains { $0.contains(seq) }
                    && query.allSatisfy { word in own.contains { $0.utf8.starts(with: word.utf8) } }
            }
            let found = try index.read(7) { try $0.seqs(query, in: ranges, through: last, limit: limit) }
            #expect(found == Array(expected.keys.sorted(by: >).prefix(limit)), "seed \(seed)")
        }
    }
}
