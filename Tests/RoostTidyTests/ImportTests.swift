import Testing

/// Which module may import which: of ours only what stands below it, of others only what it is for.
@Suite struct ImportTests {
    private static let chat: Set = ["RoostModel", "RoostProtocol", "RoostCore", "RoostChat"]
    private static let node = chat.union(["RoostStorage", "RoostNode"])
    private static let server = chat.union(["RoostNode", "RoostServer"])
    private static let features: Set = [
        "RoostFiles", "RoostPush", "RoostPreviews", "RoostHooks", "RoostMCP", "RoostVoiceCalls", "RoostRoutes",
    ]
    private static let http: Set = ["Foundation", "NIOCore", "NIOHTTP1", "NIOConcurrencyHelpers", "Logging"]
    private static let collections: Set = ["NIOCore", "DequeModule", "OrderedCollections"]
    private static let program: Set = [
        "ArgumentParser", "NIOCore", "NIOPosix", "Logging", "Foundation", "Dispatch", "Synchronization",
        "Subprocess", "SystemPackage",
    ]

    private static let below: [(module: String, ours: Set<String>, others: Set<String>)] = [
        ("RoostBase", [], ["NIOCore", "COpenSSL", "CryptoKit"]),
        // Conversations are in `RoostModel`, so the engine cannot name one.
        ("RoostCore", ["RoostBase"], collections),
        ("RoostModel", ["RoostBase"], ["NIOCore"]),
        ("RoostProtocol", ["RoostModel"], ["NIOCore"]),
        ("RoostChat", ["RoostModel", "RoostProtocol", "RoostCore"], collections),
        ("RoostStorageAPI", chat, ["CChecksum", "NIOCore", "Foundation", "Synchronization"]),
        (
            "RoostStorage", chat.union(["RoostStorageAPI"]),
            ["Foundation", "GRDB", "GRDBSQLite", "NIOCore", "Synchronization"]
        ),
        // Neither the node nor the server knows SQL, so they need not wait for `RoostStorage` to be compiled.
        ("RoostNode", chat.union(["RoostStorageAPI"]), collections.union(["Logging", "Synchronization"])),
        ("RoostSimulation", node, collections.union(["HeapModule", "Logging", "Synchronization"])),
        ("WebFiles", [], []),
        ("RoostTLS", [], ["COpenSSL", "NIOCore", "NIOPosix", "NIOTLS", "Foundation", "Synchronization"]),
        ("RoostHTTP", ["RoostTLS"], ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOSSL", "Foundation", "Synchronization"]),
        ("RoostImport", ["RoostModel"], ["Foundation", "CEmojiNames", "CZip", "NIOCore"]),
        (
            "RoostServer", chat.union(["RoostStorageAPI", "RoostNode", "RoostTLS", "RoostHTTP"]),
            [
                "NIOCore", "NIOPosix", "NIOHTTP1", "NIOConcurrencyHelpers", "JWTKit",
                "Crypto", "CryptoExtras", "Logging", "DequeModule", "OrderedCollections", "Foundation",
                "FoundationEssentials", "Dispatch", "Synchronization", "NIOTLS", "X509", "SwiftASN1",
                "CZip",
            ]
        ),
        // The server knows none of its features. Only previews use another feature, to store their pictures.
        ("RoostFiles", server.union(["RoostStorageAPI", "RoostHTTP"]), http.union(["Crypto", "Dispatch"])),
        (
            "RoostPush", server.union(["RoostHTTP"]),
            http.union(["Crypto", "JWTKit", "NIOHTTP2", "NIOHPACK", "NIOTLS", "Synchronization"])
        ),
        ("RoostPreviews", server.union(["RoostFiles"]), http.union(["CZip"])),
        ("RoostHooks", server.union(["RoostImport"]), http),
        ("RoostMCP", server.union(["RoostFiles"]), http),
        ("RoostVoiceCalls", server.union(["RoostTLS", "RoostHTTP"]), http.union(["Crypto", "NIOPosix"])),
        ("RoostRoutes", server.union(["RoostHTTP", "RoostImport"]), http.union(["CQRCodeGen"])),
        (
            "RoostOperations", node.union(["RoostServer", "RoostHTTP"]).union(features),
            [
                "Foundation", "FoundationEssentials", "Crypto", "NIOCore", "NIOPosix", "NIOHTTP1",
                "NIOConcurrencyHelpers",
                "Logging", "WebFiles",
            ]
        ),
        // Logs, peers and reads are in `RoostCore` and `RoostChat`, so an app sees none of them.
        (
            "RoostClient", ["RoostModel", "RoostProtocol", "RoostTLS", "RoostHTTP", "CZip"],
            [
                "NIOCore", "NIOPosix", "NIOHTTP1", "NIOWebSocket", "Logging", "GRDB", "Observation",
                "Foundation", "Dispatch", "Synchronization",
            ]
        ),
        // It knows other products' formats, and nothing of a node.
        (
            "RoostCLI",
            chat.union(["RoostImport", "RoostClient", "RoostServer", "RoostOperations", "RoostNode", "RoostHTTP"])
                .union(["RoostFiles", "RoostPush", "RoostVoiceCalls", "RoostRoutes"]),
            program
        ),
        ("RoostMain", ["RoostCLI"], []),
        (
            "RoostLab",
            chat.union([
                "RoostClient", "RoostServer", "RoostOperations", "RoostNode", "RoostSimulation", "RoostCLI",
                "RoostHTTP",
            ]), program.union(["Histogram"])
        ),
    ]

    @Test func everyModuleHasItsPlace() {
        #expect(Set(SourceTree.sources.map(\.module)) == Set(Self.below.map(\.module)))
    }

    @Test(arguments: below.map(\.module))
    func importsOnlyWhatStandsBelow(_ module: String) throws {
        let row = try #require(Self.below.first { $0.module == module })
        for file in SourceTree.sources where file.module == module {
            for (line, name) in file.imports where !row.ours.contains(name) && !row.others.contains(name) {
                Issue.record("\(file.path):\(line): \(module) must not import \(name)")
            }
        }
    }

    /// What comes with the toolchain.
    private static let toolchain: Set = [
        "Foundation", "FoundationEssentials", "Dispatch", "Synchronization", "Observation", "Testing", "CryptoKit",
    ]

    /// What a target imports it declares: what another target happens to bring along may go away with it. What it
    /// declares and does not import costs everybody who builds it.
    @Test func everyTargetDeclaresWhatItImports() throws {
        let ofC: Set<String> = ["CEmojiNames", "CZip", "CAllocator", "CChecksum"]
        let targets = try Manifest.targets().filter { !ofC.contains($0.name) }
        #expect(Set(targets.map(\.name)) == Set((SourceTree.sources + SourceTree.tests).map(\.module)))
        for target in targets {
            var imported: Set<String> = []
            for file in SourceTree.sources + SourceTree.tests where file.module == target.name {
                for (line, name) in file.imports where !Self.toolchain.contains(name) {
                    imported.insert(name)
                    if target.products.contains(name) || target.targets.union(target.conditionalTargets).contains(name)
                    {
                        continue
                    }
                    Issue.record("\(file.path):\(line): Package.swift does not declare \(name) for \(target.name)")
                }
            }
            for product in target.products.subtracting(imported).sorted() {
                Issue.record("Package.swift: \(target.name) does not import \(product)")
            }
        }
    }

    @Test func theManifestIsRead() throws {
        let server = try #require(try Manifest.targets().first { $0.name == "RoostServer" })
        #expect(server.products.isSuperset(of: ["NIOCore", "NIOHTTP1", "JWTKit"]))
        #expect(server.targets.contains("RoostNode"))
    }
}
