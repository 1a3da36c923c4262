import Foundation
import Testing

/// Holds the rules that say where a route and a test belong.
@Suite struct LayoutTests {
    private static let api: String = "Sources/API"

    private static func folders(in path: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: SourceTree.root.appending(path: path).path).sorted()
    }

    @Test func everyRouteIsInTheAPI() {
        let withRoutes = SourceTree.sources.filter { $0.code.contains { $0.has(": RouteTable") } }
        #expect(withRoutes.count > 40)
        #expect(withRoutes.map(\.path).filter { !$0.hasPrefix(Self.api + "/") } == [])
    }

    /// A subject with a module of its own has no folder in `RoostAPI`, so its routes have only one place.
    @Test func aSubjectHasOnePlaceInTheAPI() throws {
        let subjects = try Self.folders(in: Self.api + "/RoostAPI")
        #expect(subjects.filter { $0.hasSuffix(".swift") } == [])
        #expect(try Set(Self.folders(in: Self.api)).isDisjoint(with: subjects.map { "Roost" + $0 }))
    }

    /// The tests of the sources, of the built program and of the fuzzer's corpus are the only ones without a module.
    @Test func aTestTargetIsNamedAfterItsModule() {
        let tested = Set(SourceTree.tests.map(\.module).filter { $0.hasSuffix("Tests") }.map { String($0.dropLast(5)) })
        #expect(tested.subtracting(SourceTree.sources.map(\.module)) == ["RoostTidy", "RoostProcess", "RoostFuzzing"])
    }
}
