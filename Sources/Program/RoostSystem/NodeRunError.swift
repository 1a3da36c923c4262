internal import Foundation
internal import NIOCore
internal import RoostBase

/// Why a node could not start or continue: one line for the operator, and the process's exit code (sysexits.h).
package struct NodeRunError: Error, Sendable, Equatable, CustomStringConvertible {
    package var message: String
    package var exitCode: Int32
    /// Restarting will fix the problem, or wait until it is fixed.
    package var startsAgain = false
    package var description: String { message }

    package init(_ code: Code, _ message: String) {
        self.message = message
        exitCode = code.rawValue
    }

    package enum Code: Int32 {
        case usage = 64
        case damaged = 65
        case noInput = 66
        case unavailable = 69
        case software = 70
        case cannotCreate = 73
        case inputOutput = 74
        case configuration = 78
    }

    /// A port could not be listened on. `key` is the one of `cluster.json` to look at.
    package static func binding(_ host: String, _ port: Int, key: String, _ error: any Error) -> NodeRunError {
        let reason: String
        if let error = error as? IOError {
            reason =
                switch error.errnoCode {
                case EADDRINUSE: "the port is in use by another process"
                case EADDRNOTAVAIL where key != "admin_port":
                    "this machine does not have that address; behind NAT or in a container, set listen_host"
                default: SystemError.words(error.errnoCode)
                }
        } else if error is SocketAddressError.UnknownHost {
            reason = "this machine cannot resolve that name"
        } else {
            reason = "\(error)"
        }
        let address = authority(host: host, port: port)
        return NodeRunError(.unavailable, "cannot listen on \(address) (\(key)): \(reason)")
    }
}
