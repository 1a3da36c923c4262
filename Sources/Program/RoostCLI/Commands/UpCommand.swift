internal import ArgumentParser
internal import Foundation
internal import RoostConfig
internal import RoostNode

struct UpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "up", abstract: "Start every node in the cluster file on this machine.",
        discussion:
            "Restarts nodes that die. Ctrl-C or SIGTERM drains and stops all nodes; a second one kills them.")

    @OptionGroup var config: ConfigOptions
    @OptionGroup var web: WebOptions

    @Option(help: "The nodes' log level: trace, debug, info, notice, warning, error or critical.")
    var logLevel = "info"

    func run() async throws {
        Console.detach { "roost: \($0)" }
        let loaded = try config.loadAsOwner()
        let path = URL(fileURLWithPath: config.path).standardizedFileURL.path
        let security = loaded.security
        // With TLS between nodes their certificates prove what the secret would.
        let secret = security.peerTLS ? security.clusterSecretFile : try UpSecret.path(for: loaded)
        var options = ["--config", path, "--log-level", logLevel, "--exit-with-parent"]
        if let secret { options += ["--cluster-secret-file", secret] }
        if security.peerTLS, let authority = ConfigFile.authorityDirectory(of: loaded.nodes) {
            options += ["--certificate-authority", authority]
        }
        if let pages = try web.directory() { options += ["--web-dir", pages] }
        // The program is named as it was started, because it need not be on the PATH.
        let program = CommandLine.arguments.first ?? "roost"
        let dashboard = "\(program) dashboard" + (config.config.map { " --config \($0)" } ?? "")
        let code = await UpRunner(config: loaded, options: options, dashboardCommand: dashboard).run()
        if code != 0 { throw ExitCode(code) }
    }
}
