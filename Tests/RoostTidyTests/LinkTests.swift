import Foundation
import Testing

/// The documentation is one book: every page is in its table of contents, and every link leads somewhere.
@Suite struct LinkTests {
    private static func pages(in folder: String) -> [String] {
        let path = SourceTree.root.appendingPathComponent(folder).resolvingSymlinksInPath().path
        let names = FileManager.default.enumerator(atPath: path)?.compactMap { $0 as? String } ?? []
        return names.filter { $0.hasSuffix(".md") && !$0.contains("node_modules") }.sorted()
    }

    /// The lines outside of code blocks.
    private static func prose(_ text: String) -> [Substring] {
        var isCode = false
        return text.split(separator: "\n").filter { line in
            if line.drop(while: \.isWhitespace).hasPrefix("```") { isCode.toggle() }
            return !isCode
        }
    }

    /// The anchors that GitHub gives to the headings.
    private static func anchors(in text: String) -> [String] {
        var seen: [String: Int] = [:]
        return prose(text).filter { $0.hasPrefix("#") }.map { line in
            let title = line.drop { $0 == "#" || $0 == " " }.lowercased().replacing(" ", with: "-")
            let anchor = title.filter { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
            defer { seen[anchor, default: 0] += 1 }
            return seen[anchor].map { "\(anchor)-\($0)" } ?? anchor
        }
    }

    @Test func headingsBecomeAnchors() {
        let text = "# Why, `a_b`?\n```sh\n# a comment\n```\n## Sign-in\n### Sign-in"
        #expect(Self.anchors(in: text) == ["why-a_b", "sign-in", "sign-in-1"])
    }

    @Test func linksLeadToAFileAndAHeading() throws {
        var documents = ["README.md", "CONTRIBUTING.md", "CHANGELOG.md", "SECURITY.md"]
        for folder in ["docs", "Clients", "Tests"] { documents += Self.pages(in: folder).map { "\(folder)/\($0)" } }
        #expect(documents.count > 30)
        var anchors: [String: [String]] = [:]
        for document in documents {
            let own = SourceTree.root.appendingPathComponent(document)
            let text = Self.prose(try SourceTree.text(document)).joined(separator: "\n")
            for link in text.matches(of: /\]\(([^)#\s]*)(?:#([^)]*))?\)/) where !link.1.contains("://") {
                let target = link.1.isEmpty ? own : own.deletingLastPathComponent().appending(path: link.1)
                let path = target.standardized.path
                guard FileManager.default.fileExists(atPath: path) else {
                    Issue.record("\(document): there is no \(link.1)")
                    continue
                }
                guard let anchor = link.2, path.hasSuffix(".md") else { continue }
                let known = try anchors[path] ?? Self.anchors(in: String(contentsOfFile: path, encoding: .utf8))
                anchors[path] = known
                if !known.contains(String(anchor)) { Issue.record("\(document): there is no \(link.1)#\(anchor)") }
            }
        }
    }

    /// A comment names a page by its path from the repository's root, which stays right when the source moves.
    @Test func commentsNamePagesThatExist() throws {
        var named = 0
        for file in SourceTree.sources {
            for comment in file.comments where comment.has("docs/") {
                for match in comment.matches(of: /[.\/]*docs\/[\w\/-]+\.md/) {
                    named += 1
                    let page = SourceTree.root.appending(path: match.output).path
                    if !FileManager.default.fileExists(atPath: page) {
                        Issue.record("\(file.path): there is no \(match.output)")
                    }
                }
            }
        }
        #expect(named > 30)
    }

    @Test func everyPageIsInTheContents() throws {
        let contents = try SourceTree.text("docs/README.md")
        let folder = "internals/decisions/"
        let records = try SourceTree.text("docs/\(folder)README.md").replacing("](", with: "](\(folder)")
        for page in Self.pages(in: "docs") where page != "README.md" && !(contents + records).contains("](\(page))") {
            Issue.record("docs/README.md does not list \(page)")
        }
    }
}
