import Foundation
import Testing

/// The documents say what the code says.
@Suite struct DocumentTests {
    @Test func dependenciesHaveTheirReason() throws {
        let manifest = try SourceTree.text("Package.swift")
        let document = try SourceTree.text("docs/internals/dependencies.md")
        let names = manifest.matches(of: /\.package\(url: "https:\/\/github.com\/[\w.-]+\/([\w.-]+)"/).map {
            String($0.1.replacing(/\.git$/, with: ""))
        }
        #expect(names.count > 5)
        for name in names {
            #expect(document.contains("| `\(name)` |"), "docs/internals/dependencies.md: no line for \(name)")
        }
        for row in document.matches(of: /\| `([\w.-]+)` \|/) where !names.contains(String(row.1)) {
            Issue.record("docs/internals/dependencies.md: \(row.1) is no dependency")
        }
    }

    /// Each knob of `cluster.json`: a row with its default and its range.
    @Test func knobsHaveTheirRow() throws {
        let knobs = try SourceTree.sources
            .map { try SourceTree.text($0.path) }.filter { $0.has("[ConfigKnob<") }.joined()
        let config = try [
            "Configuration/ClusterConfig", "Features/Files/FileConfig", "Features/VoiceCalls/VoiceCallConfig",
        ].map {
            try SourceTree.text("Sources/Node/RoostNode/\($0).swift")
        }.joined()
        let document = try SourceTree.text("docs/reference/configuration.md")
        let rows = document.split(separator: "\n")
        let found = knobs.matches(of: /\.init\("(\w+)", \\\.(\w+), ([\d_]+)\.\.\.([\d_]+)\)/)
        #expect(found.count > 20)
        for knob in found {
            let (key, property) = (knob.1, knob.2)
            let low = knob.3.filter { $0 != "_" }
            let high = knob.4.filter { $0 != "_" }
            guard let row = rows.first(where: { $0.hasPrefix("| `\(key)` |") }) else {
                Issue.record("docs/reference/configuration.md: no row for \(key)")
                continue
            }
            let columns = row.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
            let pattern = try Regex<(Substring, Substring)>("var \(property)(?:: Int)? = ([\\d_]+)")
            let value = try #require(config.firstMatch(of: pattern), "ClusterConfig has no default for \(property)")
            #expect(columns[1] == String(value.1).filter { $0 != "_" }, "\(key): the default")
            #expect(columns.contains("\(low) to \(high)"), "\(key): the range is \(low) to \(high)")
            #expect(columns.last?.isEmpty == false, "\(key): the reason")
        }
        for key in ["admin_host", "admin_token", "cluster", "replication", "partitions", "nodes"] {
            #expect(document.contains("| `\(key)` |"), "docs/reference/configuration.md: no row for \(key)")
        }
    }

    /// Package managers need the clients' versions spelled out.
    @Test func clientsHaveTheServersVersion() throws {
        let files = [
            "Sources/Program/RoostSystem/Release.swift", "Clients/JavaScript/package.json",
            "Clients/Python/pyproject.toml",
            "Web/reference/openapi.json", "Web/reference/asyncapi.json", "Web/reference/admin/openapi.json",
            "package.json",
        ]
        let versions = try files.map { try SourceTree.text($0).firstMatch(of: /version"? ?[:=] "([^"]+)"/)?.1 }
        let release = try #require(versions[0])
        for (file, version) in zip(files, versions) { #expect(version == release, "\(file)") }
        #expect(try SourceTree.text("CHANGELOG.md").contains("\n## \(release)"))
    }

    @Test func contributingNamesRealFiles() throws {
        let pages = try SourceTree.text("CONTRIBUTING.md") + SourceTree.text("docs/internals/recipes.md")
        let paths = pages.matches(of: /`(Roost\w+\/[\w+\/]+\.swift)`/)
        #expect(paths.count > 20)
        for path in paths {
            #expect(SourceTree.sources.contains { $0.path.hasSuffix("/\(path.1)") }, "\(path.1) does not exist")
        }
    }
}
