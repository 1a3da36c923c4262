internal import RoostCore

extension PushSetup {
    /// Turns push on in all partitions if it is on in one. Nobody else would, once partition 0 says that all are done.
    static var reconciliation: ReconciliationStep {
        .plan { state in
            guard let own = state.pushSetup, own.isOn else { return [] }
            let setups: [Command] = state.limits.allPartitions.map { Command(Self(in: $0, key: own.key, isOn: true)) }
            // Partition 0 gets the key first, or it might make another. It is turned on last.
            let steps: [ReconciliationStep] = [
                .apply([Command(Self(in: 0, key: own.key, isOn: false))]), .apply(Array(setups.dropFirst())),
                .apply(Array(setups.prefix(1))),
            ]
            return state.partition == 0 ? steps : [.ask(PushSetupRead(), of: 0) { $0?.isOn == true ? [] : steps }]
        }
    }
}
