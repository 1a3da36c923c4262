internal import Foundation

/// Divides the process's limit of open files, so that the links between nodes and the database always have some left.
///
/// Each port has a share, so that none can starve another. In addition, the highest descriptors are reserved, and the
/// only connections that may use them are links between nodes. The kernel always hands out the lowest free descriptor,
/// so that rule needs no bookkeeping.
package struct FileBudget: Sendable {
    let limit: Int

    /// The budget for the limit that is in force now.
    package static var current: FileBudget {
        var limit = rlimit()
        let isKnown = getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0
        return FileBudget(limit: isKnown ? Int(clamping: limit.rlim_cur) : .max)
    }

    /// The most connections from clients that the open files allow. `ConnectionGate` decides what happens beyond it.
    package var clientConnections: Int { limit - min(512, limit / 2) }
    /// The most connections to the admin port.
    package var adminConnections: Int { min(1_024, limit / 16) }
    /// The most connections to the peer port in each of the two stages of a handshake.
    package var peerHandshakes: Int { limit / 16 }
    /// The most idle connections that an HTTP client for outbound requests keeps open.
    package var idleOutboundConnections: Int { min(1_024, limit / 16) }
    /// The number of descriptors that are kept for the links, their handshakes and the database.
    var reserve: Int { min(448, limit / 4) }

    /// Whether a descriptor below the reserve is free.
    package var hasRoom: Bool {
        let lowest = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0)
        guard lowest >= 0 else { return errno != EMFILE }
        close(lowest)
        return lowest < limit - reserve
    }
}
