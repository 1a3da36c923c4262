package import RoostNode

/// The health of a cluster, as both the dashboard and `roost doctor` show it. It is a pure function of what the nodes
/// report.
package struct Health: Codable, Sendable, Equatable {
    package enum Level: String, Codable, Sendable, CaseIterable {
        /// The problem affects users.
        case critical
        /// The cluster is not as it was set up, and stays so until an operator acts.
        case error
        case warning
        /// The finding needs no action now.
        case note
    }

    /// One problem or remark for the operator: `what` has happened, what that `means`, and what to do `first`.
    package struct Finding: Codable, Sendable, Equatable {
        package var level: Level
        package var what: String
        package var means: String
        /// The first step that the operator should take.
        package var first: String
        /// The id of the node that the finding is about.
        package var node: String?
        /// A shell command that the operator can run to solve the problem.
        package var command: String?
        /// The name by which the setting `silence_warnings` can hide the finding. It is a string rather than an enum,
        /// so that names from later versions can be decoded.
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

    /// The findings, the most severe first. The list is empty if all is well.
    package var findings: [Finding]
    /// A sentence that says how many complete copies of the partitions are on nodes that are up.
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

    /// Adds findings, except those whose `what` is already listed. Findings of equal severity keep their order.
    package mutating func add(_ more: [Finding]) {
        var said = Set<String>()
        let all = (findings + more).filter { said.insert($0.what).inserted }
        findings = Level.allCases.flatMap { level in all.filter { $0.level == level } }
    }
}

/// Formats numbers, lists and durations for people to read.
package enum Words {
    package static func several(_ number: Int, _ one: String, _ many: String? = nil) -> String {
        "\(number) \(number == 1 ? one : many ?? one + "s")"
    }

    static func copies(_ number: Int) -> String { several(number, "copy", "copies") }

    /// Joins the items as `a`, `a and b` or `a, b and c`. A long list is cut off, and says how many more items it has.
    static func list(_ items: [String]) -> String {
        let shown = items.count > 8 ? items.prefix(7) + ["\(items.count - 7) more"] : items[...]
        guard shown.count > 1, let last = shown.last else { return shown.joined() }
        return shown.dropLast().joined(separator: ", ") + " and " + last
    }

    /// Joins the items, and appends the verb in its singular (`one`) or plural (`many`) form.
    static func list(_ items: [String], _ one: String, _ many: String) -> String {
        "\(list(items)) \(items.count == 1 ? one : many)"
    }

    static func duration(_ seconds: Double) -> String {
        let units: [(seconds: Double, name: String)] = [(86_400, "days"), (3_600, "h"), (60, "min")]
        let unit = units.first { seconds >= 2 * $0.seconds } ?? (1, "s")
        return "\(Int(exactly: (seconds / unit.seconds).rounded()) ?? .max) \(unit.name)"
    }
}
