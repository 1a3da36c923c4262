internal import RoostCore

extension PushSetup {
    /// The step that makes the partitions agree after a restore or a recovery: if push is on in one partition, it is
    /// turned on in all. Nothing else would do that, because push being on in partition 0 is taken to mean that all
    /// partitions are set up.
    static var reconciliation: ReconciliationStep {
        .plan { state in
            guard let own = state.pushSetup, own.isOn else { return [] }
            let setups = state.limits.allPartitions.map { Command(Self(in: $0, key: own.key, isOn: true)) }
            // Partition 0 gets the key first, or it might create a different one. Push is turned on there last.
            let steps: [ReconciliationStep] = [
                .apply([Command(Self(in: 0, key: own.key, isOn: false))]), .apply(Array(setups.dropFirst())),
                .apply(Array(setups.prefix(1))),
            ]
            return state.partition == 0 ? steps : [.ask(PushSetupRead(), of: 0) { $0?.isOn == true ? [] : steps }]
        }
    }
}
