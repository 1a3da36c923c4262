/// Why a `cluster.json` can't be used: one line that names the key. The process ends with EX_CONFIG.
package struct ConfigError: Error, Equatable, CustomStringConvertible {

    /// The key path (`nodes[1].peer_port`), or the file where no key is to blame.
    package var path: String
    package var reason: String
    /// The value stands for something that cannot be had in this process.
    var isUnresolved: Bool

    package init(path: String, reason: String, isUnresolved: Bool = false) {
        self.path = path
        self.reason = reason
        self.isUnresolved = isUnresolved
    }

    package var description: String { "\(path): \(reason)" }
}
