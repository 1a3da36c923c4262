import RoostCore

/// A rule of the membership or presence protocol that the simulator can break on purpose, to show that its checks
/// notice.
package struct GossipRule: Sendable {
    /// The rule's name on the command line.
    package var name: String
    /// What the rule says.
    package var rule: String
    var fault: PlantedFaults

    private init(_ name: String, _ fault: PlantedFaults, _ rule: String) {
        self.name = name
        self.rule = rule
        self.fault = fault
    }

    package static let all: [GossipRule] = [
        GossipRule("denial-not-raised", .denialNotRaised, "a node that denies its death raises its incarnation"),
        GossipRule("incarnation-ignored", .incarnationIgnored, "a newer incarnation beats an older one"),
        GossipRule("deaths-not-spread", .deathsNotSpread, "suspicions and deaths are told to all"),
        GossipRule("left-forgotten", .leftForgotten, "a node that said goodbye is not dead"),
        GossipRule("death-on-trust", .deathOnTrust, "nobody takes a death on trust"),
        GossipRule("deaf-judges", .deafJudges, "a node that hears nobody judges nobody"),
        GossipRule("life-ignored", .lifeIgnored, "a higher epoch beats any rumour about a lower one"),
        GossipRule(
            "presence-gap-ignored", .presenceGapIgnored, "a delta is applied only if it continues the known version"),
        GossipRule("snapshot-torn", .snapshotTorn, "a snapshot is swapped in when it is complete"),
        GossipRule("digests-ignored", .digestsIgnored, "a node that is behind asks the owner"),
        GossipRule("dead-shown", .deadShown, "devices on a dead node are not shown"),
        GossipRule("part-outlives-life", .partOutlivesLife, "a node's presence entries end with its epoch"),
    ]

    /// Simulates the gossip of `nodes` nodes with `rule` broken, if one is given, and returns the checks that failed.
    /// The network loses one message in a hundred.
    package static func run(_ rule: GossipRule?, seed: UInt64, nodes: Int, rounds: Int) -> [String] {
        var options = GossipOptions(nodes: nodes, seed: seed, lossPerCent: 1)
        if let rule {
            options.timing.planted = rule.fault
            options.limits.planted = rule.fault
        }
        return GossipTrial.report(options, rounds: rounds).failures
    }
}
