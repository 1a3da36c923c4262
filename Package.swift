// swift-tools-version: 6.2
import PackageDescription

let upcoming: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .enableUpcomingFeature("InferIsolatedConformances"),
]

/// An app that depends on this package gets no flags of ours. Under `dist/compile`, a folder's name is a coincidence.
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
let crypto: Target.Dependency = .product(name: "Crypto", package: "swift-crypto")
let cryptoExtras: Target.Dependency = .product(name: "CryptoExtras", package: "swift-crypto")
let deque: Target.Dependency = .product(name: "DequeModule", package: "swift-collections")
let ordered: Target.Dependency = .product(name: "OrderedCollections", package: "swift-collections")
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let nioTLS: Target.Dependency = .product(name: "NIOTLS", package: "swift-nio")
let arguments: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let histogram: Target.Dependency = .product(name: "Histogram", package: "hdrhistogram-swift")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let systemPackage: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let jwtKit: Target.Dependency = .product(name: "JWTKit", package: "jwt-kit")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
/// Apple's platforms have no OpenSSL: see docs/internals/decisions/0035-openssl.md.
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
        .target(name: "RoostBase", dependencies: [linuxSHA1, nioCore], swiftSettings: optimised),
        .target(name: "RoostModel", dependencies: ["RoostBase", nioCore], swiftSettings: optimised),
        .target(name: "RoostProtocol", dependencies: ["RoostModel", nioCore], swiftSettings: optimised),
        .target(name: "RoostCore", dependencies: ["RoostBase", nioCore, deque], swiftSettings: optimised),
        .target(
            name: "RoostChat", dependencies: ["RoostModel", "RoostProtocol", "RoostCore", nioCore, deque, ordered],
            swiftSettings: optimised),
        .target(name: "CChecksum"),
        .target(
            name: "RoostStorageAPI",
            dependencies: ["CChecksum", "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", nioCore],
            swiftSettings: optimised),
        .target(
            name: "RoostStorage",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorageAPI", nioCore,
                .product(name: "GRDB", package: "GRDB.swift"), .product(name: "GRDBSQLite", package: "GRDB.swift"),
            ], swiftSettings: optimised),
        .target(
            name: "RoostNode",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorageAPI", nioCore, deque, ordered,
                logging,
            ], swiftSettings: optimised),
        .systemLibrary(name: "COpenSSL", providers: [.apt(["libssl-dev"])]),
        .target(name: "RoostTLS", dependencies: ["COpenSSL", nioCore, nioPosix, nioTLS], swiftSettings: optimised),
        .target(
            name: "RoostHTTP", dependencies: [linuxTLS, appleTLS, nioCore, nioPosix, nioHTTP1],
            swiftSettings: optimised),
        .systemLibrary(name: "CQRCodeGen", providers: [.apt(["libqrcodegen-dev"])]),
        .target(name: "CEmojiNames"),
        .target(name: "CZip", linkerSettings: [.linkedLibrary("z")]),
        .plugin(name: "BuildWebFiles", capability: .buildTool(), path: "Web/plugin"),
        .target(name: "WebFiles", swiftSettings: unoptimised, plugins: webPlugins),
        .target(name: "CAllocator", publicHeadersPath: ".", linkerSettings: jemalloc + [.linkedLibrary("sqlite3")]),
        .target(
            name: "RoostServer",
            dependencies: [
                "CZip", "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorageAPI", "RoostNode",
                "RoostTLS", "RoostHTTP", nioCore, nioPosix, nioHTTP1, nioConcurrency, nioTLS, logging, crypto,
                cryptoExtras,
                .product(name: "X509", package: "swift-certificates"),
                .product(name: "SwiftASN1", package: "swift-asn1"), jwtKit,
            ], swiftSettings: optimised),
        .target(
            name: "RoostFiles",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostServer", "RoostStorageAPI",
                "RoostHTTP", nioCore, nioHTTP1, nioConcurrency, logging, crypto,
            ], swiftSettings: cold),
        .target(
            name: "RoostPush",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostServer", "RoostHTTP",
                nioCore, nioHTTP1, nioConcurrency, nioTLS, logging, crypto, jwtKit,
                .product(name: "NIOHTTP2", package: "swift-nio-http2"),
                .product(name: "NIOHPACK", package: "swift-nio-http2"),
            ], swiftSettings: optimised),
        .target(
            name: "RoostPreviews",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostNode", "RoostServer", "RoostFiles", "CZip", nioCore,
                nioHTTP1,
            ], swiftSettings: optimised),
        .target(
            name: "RoostHooks",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostServer", "RoostImport",
                nioCore, nioHTTP1, nioConcurrency,
            ], swiftSettings: cold),
        .target(
            name: "RoostMCP",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostServer", "RoostFiles",
                nioCore, nioHTTP1,
            ], swiftSettings: cold),
        .target(
            name: "RoostVoiceCalls",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostNode", "RoostServer", "RoostTLS", "RoostHTTP", nioCore, nioPosix,
                crypto,
            ], swiftSettings: cold),
        .target(
            name: "RoostRoutes",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostServer", "RoostHTTP",
                "RoostImport", "CQRCodeGen", nioCore, nioHTTP1, nioConcurrency, logging,
            ], swiftSettings: cold),
        .target(
            name: "RoostOperations",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorage", "RoostNode", "RoostServer",
                "RoostFiles", "RoostPush", "RoostPreviews", "RoostHooks", "RoostMCP", "RoostVoiceCalls", "RoostRoutes",
                "RoostHTTP", "WebFiles", nioCore, nioPosix, nioHTTP1, nioConcurrency, logging, crypto,
            ], swiftSettings: cold),
        .target(
            name: "RoostSimulation",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorage", "RoostNode", nioCore, logging,
                heap,
            ], swiftSettings: optimised),
        .target(
            name: "RoostClient",
            dependencies: [
                "CZip", "RoostModel", "RoostProtocol", linuxTLS, "RoostHTTP", nioCore, nioPosix, nioHTTP1, nioWebSocket,
                .product(name: "GRDB", package: "GRDB.swift"),
            ], swiftSettings: cold),
        .target(
            name: "RoostImport", dependencies: ["RoostModel", "CEmojiNames", "CZip", nioCore], swiftSettings: cold),
        .target(
            name: "RoostCLI",
            dependencies: [
                "RoostImport", "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostNode", "RoostHTTP",
                "RoostServer", "RoostFiles", "RoostPush", "RoostVoiceCalls", "RoostRoutes", "RoostOperations",
                "RoostClient", nioCore, nioPosix, logging, arguments, subprocess, systemPackage,
            ], swiftSettings: unoptimised),
        .executableTarget(name: "RoostMain", dependencies: ["RoostCLI", "CAllocator"], swiftSettings: unoptimised),
        .executableTarget(
            name: "RoostLab",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostNode", "RoostHTTP", "RoostServer", "RoostOperations",
                "RoostSimulation", "RoostClient", "RoostCLI", "CAllocator", nioCore, nioPosix, arguments, histogram,
                subprocess, systemPackage,
            ], swiftSettings: unoptimised),
        .executableTarget(
            name: "RoostPopulate",
            dependencies: [
                "RoostModel", "RoostCore", "RoostChat", "RoostStorage", "RoostNode", "RoostServer", "RoostCLI",
                "CAllocator", arguments,
            ], path: "Tests/RoostPopulate", swiftSettings: unoptimised),
        .target(name: "RoostTesting", path: "Tests/RoostTesting", swiftSettings: unoptimised),
        .testTarget(
            name: "RoostModelTests", dependencies: ["RoostModel", "RoostCore"], swiftSettings: unoptimised),
        .testTarget(
            name: "RoostProtocolTests",
            dependencies: ["RoostModel", "RoostProtocol", "RoostCore", "RoostChat", nioCore], exclude: ["Vectors"],
            swiftSettings: unoptimised),
        .testTarget(
            name: "RoostChatTests",
            dependencies: ["RoostModel", "RoostProtocol", "RoostCore", "RoostChat", nioCore],
            swiftSettings: unoptimised),
        .testTarget(
            name: "RoostCoreTests",
            dependencies: ["RoostCore", "RoostTesting", nioCore],
            exclude: ["Raft/Transcripts"], swiftSettings: unoptimised),
        .testTarget(
            name: "RoostStorageTests",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorageAPI", "RoostStorage", nioCore,
                "CAllocator", .product(name: "GRDB", package: "GRDB.swift"),
            ],
            swiftSettings: unoptimised),
        .testTarget(
            name: "RoostNodeTests",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorage", "RoostNode", nioCore,
            ], swiftSettings: unoptimised),
        .testTarget(
            name: "RoostSimulationTests",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorage", "RoostNode", "RoostSimulation",
                "RoostTesting", nioCore, logging, .product(name: "InMemoryLogging", package: "swift-log"),
            ], swiftSettings: unoptimised),
        .testTarget(
            name: "RoostServerTests",
            dependencies: [
                "RoostImport", "RoostModel", "RoostProtocol", "RoostCore", "RoostChat", "RoostStorage", "RoostNode",
                "RoostHTTP", "RoostServer", "RoostFiles", "RoostPush", "RoostPreviews", "RoostMCP", "RoostVoiceCalls",
                "RoostHooks", "RoostRoutes", "RoostOperations", "RoostTLS", "RoostTesting", nioCore, nioPosix, nioHTTP1,
                "CZip", nioConcurrency, nioTLS, logging, crypto,
                .product(name: "InMemoryLogging", package: "swift-log"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
                .product(name: "X509", package: "swift-certificates"),
                .product(name: "SwiftASN1", package: "swift-asn1"),
            ], swiftSettings: unoptimised),
        .testTarget(
            name: "RoostClientTests",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostClient", "RoostHTTP", nioCore, nioPosix, nioHTTP1, nioWebSocket,
                .product(name: "GRDB", package: "GRDB.swift"),
            ],
            swiftSettings: unoptimised),
        .testTarget(
            name: "RoostCLITests",
            dependencies: [
                "RoostModel", "RoostProtocol", "RoostNode", "RoostServer", "RoostOperations", "RoostClient", "RoostCLI",
                nioCore, nioPosix, arguments,
            ],
            swiftSettings: unoptimised),
        .testTarget(
            name: "RoostLabTests",
            dependencies: ["RoostModel", "RoostProtocol", "RoostClient", "RoostCLI", "RoostLab", nioCore, arguments],
            swiftSettings: unoptimised),
        .testTarget(name: "RoostTidyTests", swiftSettings: unoptimised),
        .testTarget(
            name: "RoostProcessTests",
            dependencies: [
                "RoostCore", "RoostModel", "RoostProtocol", "RoostClient", "RoostCLI", "RoostLab", "RoostTesting",
                "RoostHTTP", "RoostServer", nioCore, nioPosix, histogram, subprocess,
            ],
            swiftSettings: unoptimised),
    ],
    // For `#embed`.
    cLanguageStandard: .gnu2x
)
