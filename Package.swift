// swift-tools-version: 6.2
import PackageDescription

let upcoming: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
]

/// An app that depends on this package gets no flags of ours. Under `tools/compile`, a folder's name is a coincidence.
let isDependency: Bool =
    Context.packageDirectory.contains("/checkouts/") && Context.environment["ROOST_TOOLCHAIN"] == nil
func flags(_ flags: [String], _ condition: BuildSettingCondition) -> [SwiftSetting] {
    isDependency ? [] : [.unsafeFlags(flags, condition)]
}

// `./start` and `./test` share one release build: see docs/internals/decisions/0019-what-a-build-compiles.md.
let development: BuildSettingCondition = .when(configuration: .release, traits: ["Development"])
let noOptimisation: [String] = ["-Onone", "-assert-config", "Release", "-no-emit-module-separately-wmo"]

/// The settings of a module in which a node spends its time.
let optimised: [SwiftSetting] =
    upcoming
    // These run-time checks cost an eighth of the event loop. Debug builds keep them.
    + flags(["-enforce-exclusivity=unchecked", "-disable-dynamic-actor-isolation"], .when(configuration: .release))
    + flags(["-enable-testing"], development)
/// The settings of a module that serves no messages. Only packages optimise it, because that takes five times as long.
let cold: [SwiftSetting] = optimised + flags(noOptimisation, development)
/// The settings of the command line and the tests.
let unoptimised: [SwiftSetting] = optimised + flags(noOptimisation, .when(configuration: .release))

let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioHTTP1: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let nioConcurrency: Target.Dependency = .product(name: "NIOConcurrencyHelpers", package: "swift-nio")
let nioWebSocket: Target.Dependency = .product(name: "NIOWebSocket", package: "swift-nio")
let nioTLS: Target.Dependency = .product(name: "NIOTLS", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let nioHTTP2: Target.Dependency = .product(name: "NIOHTTP2", package: "swift-nio-http2")
let nioHPACK: Target.Dependency = .product(name: "NIOHPACK", package: "swift-nio-http2")
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let cryptoExtras: Target.Dependency = .product(name: "CryptoExtras", package: "swift-crypto")
let x509: Target.Dependency = .product(name: "X509", package: "swift-certificates")
let asn1: Target.Dependency = .product(name: "SwiftASN1", package: "swift-asn1")
let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let ordered: Target.Dependency = .product(name: "OrderedCollections", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let grdb: Target.Dependency = .product(name: "GRDB", package: "GRDB.swift")
let sqlite: Target.Dependency = .product(name: "GRDBSQLite", package: "GRDB.swift")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let systemPackage: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let jwtKit: Target.Dependency = .product(name: "JWTKit", package: "jwt-kit")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let memoryLogging: Target.Dependency = .product(name: "InMemoryLogging", package: "swift-log")
/// Apple's platforms have no OpenSSL, so the SDK uses swift-nio-ssl there. `TLSHandler` says why Linux does not.
let linuxTLS: Target.Dependency = .targetItem(name: "RoostTLS", condition: .when(platforms: [.linux]))
let linuxSHA1: Target.Dependency = .targetItem(name: "COpenSSL", condition: .when(platforms: [.linux]))
#if arch(x86_64)
let jemalloc: [LinkerSetting] = [.linkedLibrary("jemalloc")]
#else
// jemalloc is built for one page size, and other processors have several.
let jemalloc: [LinkerSetting] = []
#endif
#if os(Linux)
let webPlugins: [Target.PluginUsage] = ["BuildWebFiles"]
#else
// Only the server has web pages, and Xcode would ask the developer of an app to trust the plugin.
let webPlugins: [Target.PluginUsage] = []
#endif
let apple: [Platform] = [.iOS, .macOS, .macCatalyst, .tvOS, .visionOS]
let appleTLS: Target.Dependency = .product(name: "NIOSSL", package: "swift-nio-ssl", condition: .when(platforms: apple))

// A target has the name of its folder.

func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }

func module(
    _ path: String, _ settings: [SwiftSetting], _ dependencies: [Target.Dependency], plugins: [Target.PluginUsage] = []
) -> Target {
    .target(name: name(of: path), dependencies: dependencies, path: path, swiftSettings: settings, plugins: plugins)
}

func program(_ path: String, _ dependencies: [Target.Dependency], linking: [LinkerSetting] = []) -> Target {
    .executableTarget(
        name: name(of: path), dependencies: dependencies, path: path, swiftSettings: unoptimised,
        linkerSettings: linking)
}

func tests(_ path: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(
        name: name(of: path), dependencies: dependencies, path: path, exclude: exclude, swiftSettings: unoptimised)
}

let package = Package(
    name: "roost",
    // For `RoostClient`. The server runs on Linux only.
    platforms: [.iOS(.v18), .macOS(.v15), .tvOS(.v18), .visionOS(.v2)],
    products: [
        .executable(name: "roost", targets: ["RoostMain"]),
        .executable(name: "roost-lab", targets: ["RoostLab"]),
        .library(name: "RoostClient", targets: ["RoostClient"]),
    ],
    traits: [
        .trait(name: "Development", description: "Builds the planted faults, and lets tests use a release build."),
        .default(enabledTraits: ["Development"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-http2", from: "1.46.0"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", from: "1.0.2"),
        .package(url: "https://github.com/apple/swift-system.git", from: "1.5.0"),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
        .package(url: "https://github.com/vapor/jwt-kit", from: "5.7.1"),
        .package(url: "https://github.com/HdrHistogram/hdrhistogram-swift", from: "0.2.0"),
    ],
    targets: [
        module("Sources/Engine/RoostBase", optimised, [linuxSHA1, nioCore]),
        module("Sources/Engine/RoostCore", optimised, ["RoostBase", nioCore, deque]),

        module("Sources/Chat/RoostModel", optimised, ["RoostBase", nioCore]),
        module("Sources/Chat/RoostProtocol", optimised, ["RoostModel", nioCore]),
        module(
            "Sources/Chat/RoostChat", optimised, ["RoostCore", "RoostModel", "RoostProtocol", nioCore, deque, ordered]),

        module(
            "Sources/Node/RoostStorageAPI", optimised,
            ["RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "CChecksum", nioCore]),
        module(
            "Sources/Node/RoostStorage", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorageAPI", nioCore,
                grdb, sqlite,
            ]),
        module(
            "Sources/Node/RoostNode", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostStorageAPI", nioCore, deque, ordered,
                logging,
            ]),
        module(
            "Sources/Node/RoostPeers", optimised,
            [
                "RoostCore", "RoostChat", "RoostSystem", "RoostNode", "RoostTLS", "RoostCertificates",
                "RoostHTTPClient", nioCore, nioPosix, nioTLS, crypto, x509, logging,
            ]),

        module("Sources/Network/RoostTLS", optimised, ["COpenSSL", nioCore, nioPosix, nioTLS]),
        module(
            "Sources/Network/RoostCertificates", cold,
            ["RoostSystem", "RoostTLS", nioConcurrency, crypto, x509, asn1, logging]),
        module("Sources/Network/RoostHTTPClient", optimised, [linuxTLS, nioCore, nioPosix, nioHTTP1, appleTLS]),
        module(
            "Sources/Network/RoostHTTPServer", optimised,
            [
                "RoostBase", "RoostCore", "RoostSystem", "RoostTLS", "RoostCertificates", "RoostHTTPClient", nioCore,
                nioPosix, nioHTTP1, nioConcurrency, logging,
            ]),

        module(
            "Sources/API/RoostAPI", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorageAPI", "RoostNode",
                "RoostPeers", "RoostCertificates", "RoostHTTPClient", "RoostHTTPServer", "RoostConfig", "RoostImport",
                "CQRCodeGen", "CZip", nioCore, nioPosix, nioHTTP1, nioConcurrency, crypto, cryptoExtras, jwtKit,
                logging,
            ]),
        module(
            "Sources/API/RoostFiles", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorageAPI", "RoostNode",
                "RoostHTTPClient", "RoostHTTPServer", "RoostConfig", "RoostAPI", nioCore, nioHTTP1, nioConcurrency,
                crypto, logging,
            ]),
        module(
            "Sources/API/RoostPush", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostHTTPClient",
                "RoostHTTPServer", "RoostConfig", "RoostAPI", nioCore, nioHTTP1, nioConcurrency, nioTLS, nioHTTP2,
                nioHPACK, crypto, jwtKit, logging,
            ]),
        module(
            "Sources/API/RoostPreviews", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostSystem", "RoostNode", "RoostHTTPServer",
                "RoostConfig", "RoostAPI", "RoostFiles", "CZip", nioCore, nioHTTP1,
            ]),
        module(
            "Sources/API/RoostHooks", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostHTTPServer",
                "RoostConfig", "RoostImport", "RoostAPI", nioCore, nioHTTP1, nioConcurrency,
            ]),
        module(
            "Sources/API/RoostMCP", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostHTTPServer",
                "RoostConfig", "RoostAPI", "RoostFiles", nioCore, nioHTTP1,
            ]),
        module(
            "Sources/API/RoostVoiceCalls", cold,
            [
                "RoostModel", "RoostProtocol", "RoostSystem", "RoostNode", "RoostTLS", "RoostHTTPClient",
                "RoostHTTPServer", "RoostConfig", "RoostAPI", nioCore, nioPosix, crypto,
            ]),
        module(
            "Sources/API/RoostCluster", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorage", "RoostNode",
                "RoostPeers", "RoostCertificates", "RoostHTTPServer", "RoostConfig", "RoostAPI", nioCore, nioHTTP1,
                nioConcurrency, crypto,
            ]),

        module("Sources/Program/RoostSystem", optimised, ["RoostBase", nioCore, nioConcurrency]),
        module(
            "Sources/Program/RoostConfig", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostSystem", "RoostNode", "RoostHTTPClient",
                "RoostHTTPServer",
            ]),
        module("Sources/Program/RoostImport", cold, ["RoostModel", "CEmojiNames", "CZip", nioCore]),
        module(
            "Sources/Program/RoostBackup", cold,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorage", "RoostNode",
                "RoostHTTPClient", "RoostHTTPServer", "RoostAPI", "RoostFiles", "RoostCluster", nioCore, nioConcurrency,
                crypto,
            ]),
        module(
            "Sources/Program/RoostOperations", cold,
            [
                "RoostCore", "RoostModel", "RoostChat", "RoostSystem", "RoostStorage", "RoostNode", "RoostPeers",
                "RoostCertificates", "RoostHTTPServer", "RoostConfig", "RoostAPI", "RoostFiles", "RoostPush",
                "RoostPreviews", "RoostHooks", "RoostMCP", "RoostVoiceCalls", "RoostCluster", "RoostBackup", "WebFiles",
                nioCore, nioPosix, nioConcurrency, logging,
            ]),
        module(
            "Sources/Program/RoostCLI", unoptimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostPeers",
                "RoostCertificates", "RoostHTTPClient", "RoostHTTPServer", "RoostConfig", "RoostImport", "RoostAPI",
                "RoostFiles", "RoostPush", "RoostVoiceCalls", "RoostCluster", "RoostBackup", "RoostOperations",
                "RoostClient", nioCore, nioPosix, logging, arguments, subprocess, systemPackage,
            ]),
        program("Sources/Program/RoostMain", ["RoostCLI", "CAllocator"]),
        .plugin(name: "BuildWebFiles", capability: .buildTool(), path: "Web/plugin"),
        module("Sources/Program/WebFiles", unoptimised, [], plugins: webPlugins),

        module(
            "Sources/Lab/RoostSimulation", optimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostStorage", "RoostNode", nioCore, heap,
                logging,
            ]),
        program(
            "Sources/Lab/RoostLab",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostSystem", "RoostNode", "RoostHTTPClient",
                "RoostConfig", "RoostBackup", "RoostOperations", "RoostClient", "RoostCLI", "RoostSimulation",
                "CAllocator", nioCore, nioPosix, arguments, histogram, subprocess, systemPackage,
            ]),

        module(
            "Clients/Swift/RoostClient", cold,
            [
                "RoostModel", "RoostProtocol", linuxTLS, "RoostHTTPClient", "CZip", nioCore, nioPosix, nioHTTP1,
                nioWebSocket, grdb,
            ]),

        .target(
            name: "CAllocator", path: "Sources/C/CAllocator", publicHeadersPath: ".",
            linkerSettings: jemalloc + [.linkedLibrary("sqlite3")]),
        .target(name: "CChecksum", path: "Sources/C/CChecksum"),
        .target(name: "CEmojiNames", path: "Sources/C/CEmojiNames"),
        .systemLibrary(name: "COpenSSL", path: "Sources/C/COpenSSL", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CQRCodeGen", path: "Sources/C/CQRCodeGen", providers: [.apt(["libqrcodegen-dev"])]),
        .target(name: "CZip", path: "Sources/C/CZip", linkerSettings: [.linkedLibrary("z")]),

        // Several test targets share these.
        module("Tests/RoostTesting", unoptimised, []),
        tests("Tests/RoostSamples", ["RoostCore", "RoostModel", "RoostProtocol", "RoostChat", nioCore]),
        tests(
            "Tests/RoostServerTesting",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostPeers",
                "RoostTLS", "RoostCertificates", "RoostHTTPServer", "RoostConfig", "RoostAPI", "RoostOperations",
                nioCore, nioPosix, nioHTTP1, nioConcurrency, nioTLS, nioEmbedded, crypto, logging,
            ]),

        tests("Tests/RoostBaseTests", ["RoostBase", "RoostCore", "RoostModel"]),
        tests(
            "Tests/RoostCoreTests", ["RoostCore", "RoostModel", "RoostChat", "RoostTesting", "RoostSamples", nioCore],
            exclude: ["Raft/Transcripts"]),
        tests("Tests/RoostModelTests", ["RoostModel"]),
        tests(
            "Tests/RoostProtocolTests",
            ["RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSamples", nioCore]),
        tests(
            "Tests/RoostChatTests", ["RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSamples", nioCore],
            exclude: ["Formats/Vectors"]),
        tests("Tests/RoostSystemTests", ["RoostSystem", nioCore, nioPosix]),
        tests(
            "Tests/RoostStorageTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostStorageAPI", "RoostStorage",
                "CAllocator", nioCore, grdb,
            ]),
        tests(
            "Tests/RoostNodeTests",
            ["RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostStorage", "RoostNode", nioCore]),
        tests(
            "Tests/RoostPeersTests",
            [
                "RoostCore", "RoostModel", "RoostChat", "RoostNode", "RoostPeers", "RoostCertificates", "RoostConfig",
                "RoostServerTesting", nioCore, nioPosix, nioConcurrency, nioEmbedded, logging,
            ]),
        tests(
            "Tests/RoostTLSTests",
            [
                "RoostNode", "RoostPeers", "RoostTLS", "RoostCertificates", "RoostHTTPServer", "RoostAPI",
                "RoostServerTesting", nioCore, nioPosix, nioHTTP1, nioEmbedded, crypto, x509, asn1,
            ]),
        tests(
            "Tests/RoostHTTPClientTests",
            [
                "RoostPeers", "RoostTLS", "RoostHTTPClient", "RoostHTTPServer", "RoostAPI", "RoostClient",
                "RoostServerTesting", nioCore, nioPosix, nioHTTP1,
            ]),
        tests(
            "Tests/RoostHTTPServerTests",
            [
                "RoostModel", "RoostSystem", "RoostNode", "RoostPeers", "RoostTLS", "RoostCertificates",
                "RoostHTTPServer", "RoostTesting", "RoostServerTesting", nioCore, nioPosix, nioHTTP1, nioConcurrency,
                nioEmbedded,
            ]),
        tests(
            "Tests/RoostConfigTests",
            ["RoostModel", "RoostNode", "RoostConfig", "RoostOperations", "RoostClient", "RoostCLI", arguments]),
        tests(
            "Tests/RoostImportTests",
            [
                "RoostModel", "RoostProtocol", "RoostChat", "RoostImport", "RoostAPI", "RoostBackup", "RoostFuzzing",
                nioCore,
            ]),
        tests(
            "Tests/RoostAPITests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostPeers",
                "RoostHTTPClient", "RoostHTTPServer", "RoostConfig", "RoostAPI", "RoostFiles", "RoostPush",
                "RoostOperations", "RoostServerTesting", nioCore, nioPosix, nioHTTP1, nioConcurrency, nioEmbedded,
                crypto, logging,
            ]),
        tests(
            "Tests/RoostFilesTests",
            [
                "RoostCore", "RoostModel", "RoostChat", "RoostSystem", "RoostNode", "RoostHTTPServer", "RoostAPI",
                "RoostFiles", "RoostServerTesting", nioCore, nioPosix, nioHTTP1, nioConcurrency, logging, memoryLogging,
            ]),
        tests(
            "Tests/RoostPushTests",
            [
                "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostNode", "RoostConfig", "RoostAPI",
                "RoostPush", "RoostOperations", "RoostServerTesting", nioCore, nioHTTP1, nioConcurrency, crypto,
            ]),
        tests(
            "Tests/RoostPreviewsTests",
            [
                "RoostModel", "RoostNode", "RoostHTTPServer", "RoostConfig", "RoostAPI", "RoostPreviews",
                "RoostOperations", "RoostServerTesting", "CZip", nioCore, nioPosix, nioHTTP1, nioConcurrency,
            ]),
        tests(
            "Tests/RoostHooksTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostNode", "RoostHTTPServer", "RoostConfig",
                "RoostAPI", "RoostHooks", "RoostOperations", "RoostServerTesting", nioCore, nioPosix, nioHTTP1,
                nioConcurrency,
            ]),
        tests(
            "Tests/RoostVoiceCallsTests",
            [
                "RoostModel", "RoostNode", "RoostConfig", "RoostVoiceCalls", "RoostOperations", "RoostServerTesting",
                nioCore,
            ]),
        tests(
            "Tests/RoostClusterTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostNode", "RoostPeers", "RoostHTTPServer",
                "RoostConfig", "RoostAPI", "RoostCluster", "RoostOperations", "RoostServerTesting", nioCore,
                nioConcurrency,
            ]),
        tests(
            "Tests/RoostBackupTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostSystem", "RoostStorage", "RoostNode",
                "RoostAPI", "RoostCluster", "RoostBackup", nioCore, nioConcurrency, crypto,
            ]),
        tests(
            "Tests/RoostClientTests",
            ["RoostModel", "RoostProtocol", "RoostClient", nioCore, nioPosix, nioHTTP1, nioWebSocket, grdb]),
        tests(
            "Tests/RoostCLITests",
            [
                "RoostModel", "RoostProtocol", "RoostSystem", "RoostNode", "RoostCertificates", "RoostHTTPServer",
                "RoostConfig", "RoostOperations", "RoostClient", "RoostCLI", nioCore, nioPosix, arguments,
            ]),
        tests(
            "Tests/RoostSimulationTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostStorage", "RoostNode", "RoostSimulation",
                "RoostTesting", nioCore, logging, memoryLogging,
            ]),
        tests(
            "Tests/RoostLabTests",
            ["RoostModel", "RoostProtocol", "RoostClient", "RoostCLI", "RoostLab", nioCore]),
        tests("Tests/RoostTidyTests", []),

        program(
            "Tests/System/RoostPopulate",
            ["RoostCore", "RoostModel", "RoostChat", "RoostStorage", "RoostNode", "RoostCLI", "CAllocator", arguments]),
        tests(
            "Tests/System/RoostProcessTests",
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostSystem", "RoostHTTPClient", "RoostClient", "RoostCLI",
                "RoostLab", "RoostTesting", nioCore, nioPosix, histogram, subprocess,
            ]),
        module(
            "Tests/Fuzz/RoostFuzzing", unoptimised,
            [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostChat", "RoostNode", "RoostPeers", "RoostImport",
                "RoostAPI", "RoostPreviews", "RoostMCP", nioCore, nioHTTP1, nioConcurrency, nioEmbedded, logging,
            ]),
        tests("Tests/Fuzz/RoostFuzzingTests", ["RoostFuzzing"]),
    ],
    // For `#embed`.
    cLanguageStandard: .gnu2x
)

// The fuzzer links only with the flags that `tools/compile fuzz` adds.
if Context.environment["ROOST_PRODUCT"] == "fuzz" {
    let libFuzzer: LinkerSetting = .unsafeFlags(["-sanitize=fuzzer", "-use-ld=lld"])
    package.targets.append(program("Tests/Fuzz/RoostFuzzMain", ["RoostFuzzing"], linking: [libFuzzer]))
    package.products.append(.executable(name: "roost-fuzz", targets: ["RoostFuzzMain"]))
}
