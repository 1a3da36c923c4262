internal import ArgumentParser
internal import Foundation
internal import RoostAPI
internal import RoostChat
internal import RoostSystem

/// The command `roost setup`, which configures the Debian package's node and puts it behind the Caddy web server.
struct SetupCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "setup", abstract: "Put the Debian package's node on the internet, behind Caddy with HTTPS.",
        discussion: """
            Run it as root. It configures the node and Caddy, starts both, turns on the nightly backup, and prints a \
            link for the team's first admin. If coturn is installed, it becomes the relay for calls. The command \
            checks before it changes anything, and can be run again.

            For one machine, use --domain. For three, run it once with a --machine for each, which writes their \
            bundles. Then run it on each machine with --bundle.
            """)

    @Option(help: ArgumentHelp("This machine's public name, such as chat.example.com.", valueName: "name"))
    var domain: String?
    @Option(help: ArgumentHelp("Set up a team of this name, which closes registration.", valueName: "name"))
    var team: String?
    @Flag(help: "Let anybody sign up, without a team.")
    var openRegistration: Bool = false
    @Flag(help: "Print the files, the steps and what would stop them, and change nothing. Needs no root.")
    var dryRun: Bool = false
    @Option(
        help: ArgumentHelp(
            "A machine's public name and private IP address. Repeat it for each machine.", valueName: "name=address"))
    var machine: [String] = []
    @Option(help: ArgumentHelp("Where --machine writes (default: roost-bundles).", valueName: "directory"))
    var out: String?
    @Option(
        help: ArgumentHelp("Install this machine's bundle. With -, read it from standard input.", valueName: "file"))
    var bundle: String?
    @Option(help: "PEM file with more CAs to trust for the public URL (default: $ROOST_CA_FILE).")
    var caFile: String?

    func run() async throws {
        try require(
            [domain != nil, !machine.isEmpty, bundle != nil].count { $0 } == 1,
            "give one of --domain (for one machine), --machine (to write bundles) and --bundle (to install one)")
        try require(out == nil || !machine.isEmpty, "--out needs --machine")
        let admission = try admission()
        if let domain {
            try await setUp(SetupRequest(domain: DomainName.parse(domain, of: "--domain"), admission: admission))
        } else if let bundle {
            try require(
                admission == .unstated, "the bundle says who may sign up: leave out --team and --open-registration")
            try await setUp(SetupRequest(SetupBundle.read(bundle)))
        } else {
            try LocalPath.check(out, for: "--out")
            let writer = try BundleWriter(
                machines: SetupBundle.Machine.parse(machine), admission: admission, directory: out ?? "roost-bundles")
            try writer.run(isDryRun: dryRun)
        }
    }

    private func admission() throws -> Admission {
        guard let team else { return openRegistration ? .open : .unstated }
        try require(
            !openRegistration,
            "--team closes registration, so leave out --open-registration. The team's admins can open it in the chat")
        guard let name = Team.cleaned(name: team) else { throw Failure("--team: the \(Team.nameRule)", .usage) }
        return .team(name)
    }

    private func setUp(_ request: SetupRequest) async throws {
        guard dryRun || geteuid() == 0 else {
            throw Failure("run this as root, or add --dry-run to see what it would do", .noPermission)
        }
        let node = try InstalledNode(caFile: caFile)
        let facts = await MachineFacts.observe(for: request, node: node)
        var plan = SetupPlan(request, facts)
        if let caddyfile = plan.caddyfile, facts.hasCaddy, let reason = await Caddy.objection(to: caddyfile.text) {
            plan.obstacles.append(
                Failure(
                    "Caddy refuses \(caddyfile.path) with the new site. Correct the file: \(reason)", .configuration))
        }
        if dryRun {
            for line in plan.preview { Console.out(line) }
            return
        }
        try plan.obstacles.refuse()
        try await SetupRunner(request: request, node: node).perform(plan)
    }
}

extension [Failure] {
    /// Ends the command with an error line for each of these failures. It does nothing if the array is empty.
    func refuse() throws {
        guard var last else { return }
        for obstacle in dropLast() { Console.error(obstacle.message) }
        last.message += ". Nothing was changed"
        throw last
    }

    /// The last lines of a dry run's output, which say what would stop the setup.
    var preview: [String] {
        isEmpty ? ["Nothing would stop it."] : ["It would stop, and change nothing:"] + map { "  - \($0.message)" }
    }
}
