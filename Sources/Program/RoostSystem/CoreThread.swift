internal import Foundation
package import NIOCore

/// Checks that a node's actors are entered only on its event loop.
package enum CoreThread {
    /// The environment variable that names a file to which a violation is written. The script `./test` sets the
    /// variable, and fails if the file exists afterwards. A crash alone could go unnoticed, because `roost up` restarts
    /// the node.
    package static let reportVariable = "ROOST_ISOLATION_REPORT"

    /// Returns a function that crashes the process unless it is called on the event loop.
    package static func check(of loop: any EventLoop) -> @Sendable () -> Void {
        {
            guard !loop.inEventLoop else { return }
            report()
            loop.preconditionInEventLoop()
        }
    }

    private static func report() {
        let text =
            (["an actor was entered from another thread than the node's event loop"] + Thread.callStackSymbols)
            .joined(separator: "\n") + "\n"
        try? FileHandle.standardError.write(contentsOf: Data(text.utf8))
        guard let path = getenv(reportVariable) else { return }
        try? text.write(toFile: String(cString: path), atomically: false, encoding: .utf8)
    }
}
