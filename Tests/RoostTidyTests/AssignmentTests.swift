import Testing

/// A line has one assignment, because `(a, b) = (x, y)` makes the reader pair names with values by counting.
@Suite struct AssignmentTests {
    /// Returns the numbers of the lines that assign a tuple to a tuple, unless they swap two values.
    private func packedLines(in file: SourceFile) -> [Int] {
        file.code.indices.filter { index in
            var line = file.code[index]
            guard line.has(") =") else { return false }
            if line.hasSuffix("="), index + 1 < file.code.count { line += file.code[index + 1] }
            guard line.contains(/(^|[{;]|\b(in|let|var|case .*:|default:)) *\(.*,.*\) = +\(.*(,|$)/) else {
                return false
            }
            guard let pair = line.firstMatch(of: /\(([^,]+), ([^,]+)\) = \(([^,]+), ([^,]+)\)/) else { return true }
            return pair.1 != pair.4 || pair.2 != pair.3
        }
        .map { $0 + 1 }
    }

    @Test func onlyTheListedFilesPackAssignments() throws {
        let list = "tools/packed-assignments.txt"
        let exempt = Set(try SourceTree.text(list).split(separator: "\n").map(String.init))
        for file in SourceTree.sources where !exempt.contains(file.path) {
            for line in packedLines(in: file) { Issue.record("\(file.path):\(line): write one assignment on a line") }
        }
        for path in exempt.subtracting(SourceTree.sources.map(\.path)) where !path.hasPrefix("#") {
            Issue.record("\(list) names \(path), which does not exist")
        }
    }

    @Test(arguments: [
        ("(a, b) = (x, y)", true), ("let (a, b): (Int, Int) = (1, 2)", true), ("init() { (a, b) = (0, 0) }", true),
        ("(a, b) =\n    (x, y)", true), ("case .none: (a, b) = (\n", true), ("(a, b) = (b, a)", false),
        ("let (a, b) = pair()", false), ("let pair: (Int, Int) = (a, b)", false), ("// (a, b) = (x, y)", false),
    ])
    func findsPackedAssignments(code: String, isPacked: Bool) {
        #expect(packedLines(in: SourceFile(path: "", text: code)) == (isPacked ? [1] : []))
    }
}
