import Testing

/// Planted faults are declared in several modules, and nothing but these tests sees them all.
@Suite struct PlantedFaultTests {
    private let faults = SourceTree.sources.flatMap(\.code).filter { $0.has("Self(bit:") }.compactMap { line in
        line.firstMatch(of: /static let (\w+) = Self\(bit: (\d+)\)/).map { (name: String($0.1), bit: Int($0.2) ?? 128) }
    }

    @Test func eachHasABitOfItsOwn() {
        #expect(faults.count > 50)
        #expect(Set(faults.map(\.bit).filter { $0 < 128 }).count == faults.count)
    }

    /// `./test --planted` runs the rules and these tests.
    @Test func eachIsPlantedByARuleOrATest() {
        let simulator = SourceTree.sources.filter { $0.module == "RoostSimulation" }.flatMap(\.code)
            .joined(separator: "\n")
        let tests = SourceTree.tests.filter { ["RoostSimulationTests", "RoostChatTests"].contains($0.module) }.flatMap(
            \.code
        )
        .filter { $0.has("planted") }
        for (name, _) in faults {
            let hasRule = simulator.has(", .\(name),")
            let hasTest = tests.contains { $0.has(".\(name)") }
            #expect(hasRule || hasTest, "nothing plants \(name)")
        }
    }
}
