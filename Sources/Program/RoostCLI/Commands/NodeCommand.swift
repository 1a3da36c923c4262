internal import ArgumentParser
internal import Foundation
internal import Logging
internal import RoostModel
internal import RoostNode
internal import RoostOperations
internal import RoostSystem

struct NodeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "node", abstract: "Run one node in the foreground. On SIGTERM it drains and exits with 0.")

    @Option(help: "The id of this node.")
    var id: String

    @OptionGroup var config: ConfigOptions
    @OptionGroup var own: OwnNodeOptions
    @OptionGroup var web: WebOptions

    @Option(help: "trace, debug, info, notice, warning, error or critical.")
    var logLevel = "info"

    @Option(help: "How the log is written.")
    var logFormat = LineLogHandler.Format.text

    @Flag(help: "Drain and exit when standard input closes, because the parent process is gone.")
    var exitWithParent = false

    func run() async throws {
        guard let level = Logger.Level(rawValue: logLevel) else {
            throw Failure("--log-level: \"\(logLevel)\" is not a level", .usage)
        }
        guard DeviceID(id) != nil else {
            throw Failure("--id: must be 1 to 64 letters, digits, '.', '_' or '-'", .usage)
        }
        let handler = LineLogHandler(logLevel: level, format: logFormat, node: id)
        Console.detach { handler.line(.warning, $0) }
        let logger = Logger(label: "roost") { _ in handler }
        do {
            try await reporting { try await run(NodeID(id), logger: logger) }
        } catch let failure as Failure {
            report(failure.message, logger)
            throw failure.exitCode
        }
    }

    /// Why the process ends. A log collector must be able to read this line above all.
    private func report(_ message: String, _ logger: Logger) {
        if logFormat == .json { logger.critical("\(message)") } else { Console.error(message) }
    }

    private func run(_ node: NodeID, logger: Logger) async throws {
        let config = try own.configuration(config, node)
        let pages = try web.source()
        if exitWithParent { watchParent() }
        do {
            try await NodeRunner.run(
                config: config, node: node, join: own.join, web: pages,
                logger: logger)
        } catch {
            if error.startsAgain, Restart.isWorthwhile {
                report(error.message, logger)
                report("\(id) starts again by itself", logger)
                Outlet.flush()
                Restart.perform()
            }
            throw Failure(error.message, ExitCode(error.exitCode))
        }
    }

    private func watchParent() {
        Thread.detachNewThread {
            var byte: UInt8 = 0
            while true {
                let count = read(0, &byte, 1)
                if count == 0 || count < 0 && errno != EINTR { break }
            }
            kill(getpid(), SIGTERM)
        }
    }
}
