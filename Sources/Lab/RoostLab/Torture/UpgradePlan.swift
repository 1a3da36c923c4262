internal import RoostCLI

/// A rolling upgrade from another program to this one and back, one node per round.
struct UpgradePlan {
    private let rounds: [TortureRound]
    private let isOneWay: Bool
    private var done = 0
    /// The program that founds the cluster.
    let oldProgram: String

    init(from oldProgram: String, nodes: Int, isOneWay: Bool) {
        func roll(_ verb: String, to program: String) -> [TortureRound] {
            (0..<nodes).map {
                TortureRound(name: "\(verb) node-\($0 + 1)", steps: [.init(at: 500, act: .restart($0, as: program))])
            }
        }
        self.oldProgram = oldProgram
        self.isOneWay = isOneWay
        rounds = roll("upgrade", to: LabCommand.roost) + (isOneWay ? [] : roll("downgrade", to: oldProgram))
    }

    /// Nil at the end. A trip that has begun is finished even if the time is up.
    mutating func next(hasTime: Bool) -> TortureRound? {
        if done == rounds.count {
            guard hasTime, !isOneWay else { return nil }
            done = 0
        }
        done += 1
        return rounds[done - 1]
    }
}
