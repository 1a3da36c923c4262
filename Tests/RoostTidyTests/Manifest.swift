import Foundation

/// The targets of `Package.swift` with what they declare, read as text: whatever form it takes, the tests that use it fail
/// where a target is not found.
enum Manifest {
    struct Target {
        var name: String
        /// Of other packages; their modules have the same names.
        var products: Set<String>
        /// Of this package.
        var targets: Set<String>
        /// Of this package, on some platforms only.
        var conditionalTargets: Set<String> = []
    }

    static func targets() throws -> [Target] {
        let text = try SourceTree.text("Package.swift")
        var variables: [String: String] = [:]
        for match in text.matches(of: /let (\w+): Target\.Dependency = \.product\(name: "(\w+)"/) {
            variables[String(match.1)] = String(match.2)
        }
        var conditional: [String: String] = [:]
        for match in text.matches(of: /let (\w+): Target\.Dependency = \.targetItem\(name: "(\w+)"/) {
            conditional[String(match.1)] = String(match.2)
        }
        let starts = text.matches(of: /\b(module|program|tests)\(\s*"[\w\/]*\/(\w+)"/)
        return starts.enumerated().map { number, start in
            let end = number + 1 < starts.count ? starts[number + 1].range.lowerBound : text.endIndex
            let body = text[start.range.upperBound..<end].firstMatch(of: /\[([^\]]*)\]/)?.1 ?? ""
            var target = Target(name: String(start.2), products: [], targets: [])
            for match in body.matches(of: /"(\w+)"/) { target.targets.insert(String(match.1)) }
            for word in body.split(whereSeparator: { !$0.isLetter && !$0.isNumber }) {
                if let product = variables[String(word)] { target.products.insert(product) }
                if let name = conditional[String(word)] { target.conditionalTargets.insert(name) }
            }
            return target
        }
    }
}
