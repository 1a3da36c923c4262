import Testing

/// Which module may import which: of ours only what stands below it, of others only what it is for.
@Suite struct ImportTests {
    private static let chat: Set = ["RoostModel", "RoostProtocol", "RoostCore", "RoostChat"]
    private static let node = chat.union(["RoostStorage", "RoostNode"])
    private static let network: Set = [
        "RoostSystem", "RoostTLS", "RoostCertificates", "RoostHTTPClient", "RoostHTTPServer",
    ]
    /// What a module of the API builds on. Neither it nor the node knows SQL.
    private static let server = chat.union(network).union(["RoostStorageAPI", "RoostNode", "RoostConfig"])
    private static let api = server.union(["RoostAPI"])
    private static let subjects: Set = [
        "RoostFiles", "RoostPush", "RoostPreviews", "RoostHooks", "RoostMCP", "RoostVoiceCalls", "RoostCluster",
    ]
    private static let sockets: Set = [
        "Foundation", "Dispatch", "Synchronization", "NIOCore", "NIOPosix", "NIOConcurrencyHelpers", "NIOTLS",
        "Logging",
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
        ("RoostSystem", ["RoostBase"], ["Foundation", "Dispatch", "NIOCore", "NIOConcurrencyHelpers"]),

        // The modules of the network know no chat.
        ("RoostTLS", [], ["COpenSSL", "NIOCore", "NIOPosix", "NIOTLS", "Foundation", "Synchronization"]),
        (
            "RoostCertificates", ["RoostSystem", "RoostTLS"],
            ["Foundation", "NIOConcurrencyHelpers", "Logging", "Crypto", "X509", "SwiftASN1"]
        ),
        (
            "RoostHTTPClient", ["RoostTLS"],
            ["NIOCore", "NIOPosix", "NIOHTTP1", "NIOSSL", "Foundation", "Synchronization"]
        ),
        ("RoostHTTPServer", network.union(["RoostBase", "RoostCore"]), sockets.union(["NIOHTTP1"])),

        ("RoostStorageAPI", chat, ["CChecksum", "NIOCore", "Foundation", "Synchronization"]),
        (
            "RoostStorage", chat.union(["RoostSystem", "RoostStorageAPI"]),
            ["Foundation", "GRDB", "GRDBSQLite", "NIOCore", "Synchronization"]
        ),
        ("RoostNode", chat.union(["RoostStorageAPI"]), collections.union(["Logging", "Synchronization"])),
        (
            "RoostPeers", chat.union(network).union(["RoostNode"]).subtracting(["RoostHTTPServer"]),
            sockets.union(["Crypto", "X509"])
        ),
        ("RoostConfig", chat.union(network).union(["RoostNode"]), ["Foundation"]),
        // It knows other products' formats, and nothing of a node.
        ("RoostImport", ["RoostModel"], ["Foundation", "CEmojiNames", "CZip", "NIOCore"]),

        // `RoostAPI` knows none of the subjects that have a module of their own.
        (
            "RoostAPI", server.union(["RoostPeers", "RoostImport"]),
            sockets.union(["NIOHTTP1", "JWTKit", "Crypto", "CryptoExtras", "CZip", "CQRCodeGen"])
        ),
        ("RoostFiles", api, http.union(["Crypto", "Dispatch"])),
        ("RoostPush", api, http.union(["Crypto", "JWTKit", "NIOHTTP2", "NIOHPACK", "NIOTLS", "Synchronization"])),
        ("RoostPreviews", api.union(["RoostFiles"]), http.union(["CZip"])),
        ("RoostHooks", api.union(["RoostImport"]), http),
        ("RoostMCP", api.union(["RoostFiles"]), http),
        ("RoostVoiceCalls", api, http.union(["Crypto", "NIOPosix"])),
        ("RoostCluster", api.union(["RoostStorage", "RoostPeers"]), http.union(["Crypto", "FoundationEssentials"])),

        ("WebFiles", [], []),
        ("RoostBackup", api.union(["RoostStorage", "RoostFiles", "RoostCluster"]), http.union(["Crypto"])),
        (
            "RoostOperations", api.union(subjects).union(["RoostStorage", "RoostPeers", "RoostBackup"]),
            http.union(["NIOPosix", "WebFiles"])
        ),
        // Logs, peers and reads are in `RoostCore` and `RoostChat`, so an app sees none of them.
        (
            "RoostClient", ["RoostModel", "RoostProtocol", "RoostTLS", "RoostHTTPClient", "CZip"],
            [
                "NIOCore", "NIOPosix", "NIOHTTP1", "NIOWebSocket", "Logging", "GRDB", "Observation",
                "Foundation", "Dispatch", "Synchronization",
            ]
        ),
        (
            "RoostCLI",
            api.union(subjects).union(["RoostPeers", "RoostImport", "RoostBackup", "RoostOperations", "RoostClient"]),
            program
        ),
        ("RoostMain", ["RoostCLI"], []),
        ("RoostSimulation", node, collections.union(["HeapModule", "Logging", "Synchronization"])),
        (
            "RoostLab", server.union(["RoostBackup", "RoostOperations", "RoostClient", "RoostCLI", "RoostSimulation"]),
            program.union(["Histogram"])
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
        "Glibc",
    ]

    /// What a target imports it declares: what another target happens to bring along may go away with it. What it
    /// declares and does not import costs everybody who builds it.
    @Test func everyTargetDeclaresWhatItImports() throws {
        let targets = try Manifest.targets()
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
        let server = try #require(try Manifest.targets().first { $0.name == "RoostAPI" })
        #expect(server.products.isSuperset(of: ["NIOCore", "NIOHTTP1", "JWTKit"]))
        #expect(server.targets.contains("RoostNode"))
    }
}
