import Testing

/// A type is as large as all its extensions.
@Suite struct SizeTests {
    @Test(arguments: ["Node", "Partition", "User", "Device", "PartitionState"])
    func typeIsSmall(_ name: String) throws {
        let opening = try Regex(#"^(package )?(actor|struct|extension) \#(name)\b(?!\.)"#)
        let files = SourceTree.sources.filter { $0.code.contains { $0.contains(opening) } }
        let blocks = files.flatMap { $0.blocks(opening) }
        let declaration = try #require(blocks.first { $0.first?.contains("extension ") == false })

        #expect(blocks.reduce(0) { $0 + $1.count } <= 1_800)
        #expect(declaration.reduce(0) { $0 + Self.storedProperties(in: $1) } <= 30)
    }

    @Test(arguments: [
        ("    var a = 0", 1), ("    private(set) var a: [Int] = [] {", 1), ("    nonisolated let a: Int", 1),
        ("    private lazy var a = A(self)", 1), ("    var (a, b) = (0, 0)", 2), ("    let a: @Sendable () -> Void", 1),
        ("    var a: Int { 0 }", 0), ("    var a: Int {", 0), ("    static let a = 0", 0), ("        var a = 0", 0),
    ])
    func storedPropertiesAreCounted(_ line: String, _ count: Int) {
        #expect(Self.storedProperties(in: line) == count)
    }

    private static func storedProperties(in line: String) -> Int {
        guard let match = line.wholeMatch(of: /\s{4}((?:[@\w()]+ )*)(?:var|let) (\([^)]*\)|\w+)([^={]*)(.*)/),
            !match.1.contains("static"), !match.4.hasPrefix("{")
        else { return 0 }
        return match.2.split(separator: ",").count
    }
}

extension SourceFile {
    /// The lines of each top-level declaration that begins with `opening`.
    fileprivate func blocks(_ opening: Regex<AnyRegexOutput>) -> [ArraySlice<String>] {
        code.indices.filter { code[$0].contains(opening) }.map { first in
            code[first].hasSuffix("}")
                ? code[first...first] : code[first...(code[first...].firstIndex(of: "}") ?? first)]
        }
    }
}
