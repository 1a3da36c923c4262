import Testing

/// The Swift SDK is built on Linux only. `tools/check-apple` type-checks it for Apple's platforms, but with the C library and
/// the Foundation of Linux, so these tests look for what only Linux has.
@Suite struct PortabilityTests {
    /// Each of these says in its manifest or its documentation that it runs on Apple's platforms.
    private static let everywhere: Set = [
        "Foundation", "Dispatch", "Synchronization", "Observation", "CryptoKit", "GRDB", "NIOCore", "NIOPosix",
        "NIOHTTP1", "NIOWebSocket", "NIOSSL",
    ]
    /// Calls that only Linux has, and those that an app may not make.
    private static let foreign =
        #"\b(Glibc|epoll_\w+|eventfd|inotify_\w+|prctl|accept4|pipe2|fdatasync|fallocate|posix_fadvise|getrandom"#
        + #"|malloc_trim|sched_\w+|MSG_NOSIGNAL|O_DIRECT|CLOCK_BOOTTIME|SOCK_\w+\.rawValue|Process|fork"#
        + #"|homeDirectoryForCurrentUser)\b"#

    @Test func theManifestNamesThePlatforms() throws {
        let manifest = try SourceTree.text("Package.swift")
        #expect(manifest.contains("platforms: [.iOS(") && manifest.contains(".macOS("))
    }

    @Test func theClientUsesNothingThatOnlyLinuxHas() throws {
        let targets = try Manifest.targets()
        var linked: Set = ["RoostClient"]
        for _ in targets { linked.formUnion(targets.filter { linked.contains($0.name) }.flatMap(\.targets)) }
        #expect(linked == ["RoostClient", "RoostHTTPClient", "RoostProtocol", "RoostModel", "RoostBase", "CZip"])
        for target in targets where linked.contains(target.name) {
            #expect(target.products.isSubset(of: Self.everywhere), "\(target.name)")
        }
        for file in SourceTree.sources where linked.contains(file.module) {
            let guarded = Self.linesForLinux(file.code)
            for (line, name) in file.imports where !guarded.contains(line) {
                #expect(Self.everywhere.union(linked).contains(name), "\(file.path):\(line): only under #if os(Linux)")
            }
            for place in try file.places(Self.foreign) where !guarded.contains(place.line) {
                Issue.record("\(place): an iPhone does not have this")
            }
        }
    }

    @Test func conditionsAreRead() {
        let code = ["a", "#if os(Linux)", "b", "  #if X", "c", "  #else", "d", "  #endif", "#else", "e", "#endif", "f"]
        #expect(Self.linesForLinux(code) == Set(2...8))
        #expect(Self.linesForLinux(["#if !os(Linux)", "a", "#endif"]).isEmpty)
    }

    private static func linesForLinux(_ code: [String]) -> Set<Int> {
        var (open, lines) = ([Bool](), Set<Int>())
        for (index, line) in code.enumerated() {
            let words = line.split(separator: " ")
            if words.first == "#endif" || words.first?.hasPrefix("#else") == true { _ = open.popLast() }
            if words.first == "#if" || words.first?.hasPrefix("#else") == true {
                open.append(words == ["#if", "os(Linux)"])
            }
            if open.contains(true) { lines.insert(index + 1) }
        }
        return lines
    }
}
