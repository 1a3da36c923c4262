package import RoostNode

/// The one judgement of a cluster, which the dashboard and `roost doctor` both show. It is a pure function of what the
/// nodes report.
package struct Health: Codable, Sendable, Equatable {
    package enum Level: String, Codable, Sendable, CaseIterable {
        /// Users feel it.
        case critical
        /// The cluster is not as it was set up, and stays so until an operator acts.
        case error
        case warning
        /// It needs no action now.
        case note
    }

    package struct Finding: Codable, Sendable, Equatable {
        package var level: Level
        package var what: String
        package var means: String
        /// What to do first.
        package var first: String
        /// The member that it is about.
        package var node: String?
        package var command: String?
        /// The name by which `silence_warnings` can hide it. It is text, so that names of later versions can be read.
        package var name: String?

        init(_ level: Level, _ what: String, means: String = "", first: String, node: String? = nil, run: String? = nil)
        {
            self.level = level
            self.what = what
            self.means = means
            self.first = first
            self.node = node
            command = run
        }

        init(_ warning: StandingWarning, _ what: String, means: String, first: String, run: String? = nil) {
            self.init(.warning, what, means: means, first: "\(first) \(warning.howToSilence)", run: run)
            name = warning.rawValue
        }
    }

    /// The gravest first. Empty if all is well.
    package var findings: [Finding]
    /// One sentence on how many complete copies are on nodes that are up.
    package var copies: String

    package init(_ picture: ClusterPicture) {
        var found = picture.startFindings
        if picture.isFounded {
            found += picture.leaderFindings + picture.nodeFindings + picture.copyFindings + picture.linkFindings
            found += picture.setupFindings
        }
        found += picture.members.flatMap { $0.machineFindings(in: picture) }
        if picture.isFounded { found += picture.proxyFindings + picture.backupFindings }
        findings = []
        copies = picture.copies
        add(found)
    }

    package mutating func silence(_ warnings: Set<StandingWarning>) {
        findings.removeAll { $0.name.flatMap(StandingWarning.init).map(warnings.contains) == true }
    }

    /// Leaves out what has been said already. Equally grave findings keep their order.
    package mutating func add(_ more: [Finding]) {
        var said = Set<String>()
        let all = (findings + more).filter { said.insert($0.what).inserted }
        findings = Level.allCases.flatMap { level in all.filter { $0.level == level } }
    }
}

/// Numbers and lists as people read them.
package enum Words {
    package static func several(_ number: Int, _ one: String, _ many: String? = nil) -> String {
        "\(number) \(number == 1 ? one : many ?? one + "s")"
    }

    static func copies(_ number: Int) -> String { several(number, "copy", "copies") }

    /// `a`, `a and b`, `a, b and c`. Of a long list, only the beginning.
    static func list(_ items: [String]) -> String {
        let shown = items.count > 8 ? items.prefix(7) + ["\(items.count - 7) more"] : items[...]
        guard shown.count > 1, let last = shown.last else { return shown.joined() }
        return shown.dropLast().joined(separator: ", ") + " and " + last
    }

    /// A list with the verb that agrees with it.
    static func list(_ items: [String], _ one: String, _ many: String) -> String {
        "\(list(items)) \(items.count == 1 ? one : many)"
    }

    static func duration(_ seconds: Double) -> String {
        let units: [(seconds: Double, name: String)] = [(86_400, "days"), (3_600, "h"), (60, "min")]
        let unit = units.first { seconds >= 2 * $0.seconds } ?? (1, "s")
        return "\(Int(exactly: (seconds / unit.seconds).rounded()) ?? .max) \(unit.name)"
    }
}
