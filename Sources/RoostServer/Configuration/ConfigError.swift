/// Why a `cluster.json` can't be used: one line that names the key. The process ends with EX_CONFIG.
package struct ConfigError: Error, Equatable, CustomStringConvertible {

    /// The key path (`nodes[1].peer_port`), or the file where no key is to blame.
    package var path: String
    package var reason: String
    /// The value stands for something that cannot be had in this process.
    var isUnresolved = false

    package var description: String { "\(path): \(reason)" }
}
