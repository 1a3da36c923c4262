/// A warning about a state that an operator may have chosen on purpose. The setting `silence_warnings` lists the
/// warnings that are not shown.
package enum StandingWarning: String, Sendable, CaseIterable {
    case openRegistration = "open_registration"
    case untrustedProxy = "untrusted_proxy"
    case droppedUpgrade = "dropped_upgrade"
    case noBackup = "no_backup"
    case oldBackup = "old_backup"
    case clockSync = "clock_sync"
    case slowSync = "slow_sync"
    case openFiles = "open_files"
    case plainPeers = "plain_peers"

    /// The sentence that ends the warning's advice.
    package var howToSilence: String {
        "If this is intended, add \"\(rawValue)\" to silence_warnings in cluster.json."
    }
}
