internal import ArgumentParser
internal import Foundation
internal import RoostCertificates
internal import RoostConfig
internal import RoostNode
internal import RoostPeers
internal import RoostSystem

struct CertsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "certs", abstract: "Manage the certificates with which nodes identify themselves.",
        discussion: """
            You don't need this command for `roost up`, or if all nodes are on loopback: they create a CA beside the \
            nodes' data, and their certificates.
            """,
        subcommands: [Init.self, Issue.self, Renew.self, Show.self])
    private static let validDays = 1...36_500

    /// Where the CA is.
    struct Options: ParsableArguments {
        @Option(help: "The CA's directory (default: ca next to the nodes' data directories, or else ./ca).")
        var ca: String?
        @OptionGroup var config: ConfigOptions

        /// - Parameter isNew: certificates are made here, to be copied to the nodes. The package's file has no say in that.
        func authority(isNew: Bool = false) throws -> (local: LocalAuthority, file: ClusterConfig?) {
            let file = isNew && config.isInstalled ? nil : try config.loadIfPresent(for: .caller)
            let isHere = config.isInstalled && FileManager.default.fileExists(atPath: "ca")
            let standard = file.flatMap { isHere ? nil : ConfigFile.authorityDirectory(of: $0.nodes) } ?? "ca"
            return (LocalAuthority(directory: Self.absolute(ca ?? standard)), file)
        }

        static func absolute(_ path: String) -> String { URL(fileURLWithPath: path).standardizedFileURL.path }
    }

    struct Init: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a CA. Do this once per cluster, on a machine that keeps its key safe.")

        @Option(help: "Days of validity.")
        var days = CertificateAuthority.lifetimeDays
        @OptionGroup var options: Options

        func run() async throws {
            try LocalPath.check(options.ca, for: "--ca")
            try require("--days", days, in: validDays)
            let (local, file) = try options.authority(isNew: true)
            try local.make(name: file?.cluster ?? "roost", days: days)
            Console.out("\(local.certificate): copy it to every node")
            Console.out("\(local.key): keep it here; whoever has it can create nodes")
        }
    }

    struct Issue: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Create a key and a certificate for a node.",
            discussion: """
                Copy the three files to the node's machine, into security.certificates or tls in its data directory.

                With a separate CA (--ca) you can also create certificates for the client and admin ports. --id is \
                then the name or address that clients use.
                """)

        @Option(help: "The node's id, a host name or an IP address; may be repeated.")
        var id: [String]
        @Option(help: "The directory to write to (default: where the configured node looks for them, or else certs).")
        var out: String?
        @Option(help: "Days of validity.")
        var days = CertificateAuthority.nodeLifetimeDays
        @OptionGroup var options: Options

        func run() async throws {
            try LocalPath.check(out, for: "--out")
            try require("--days", days, in: validDays)
            let (local, file) = try options.authority(isNew: true)
            let all = try id.map(CertsCommand.name).map {
                files($0, out: out, file) ?? .init(directory: Options.absolute("certs"), name: $0)
            }
            for files in all where files.isThere {
                throw Failure(
                    "\(files.certificate) exists already: use \"roost certs renew\" to replace it", .cantCreate)
            }
            for files in all { try CertsCommand.issue(files, local, days: days) }
        }
    }

    struct Renew: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Replace the keys and certificates that are here with new ones.",
            discussion: """
                Running nodes pick them up within security.certificate_check_seconds. If the CA is not valid now, or \
                would expire before the new certificates, it gets new dates first and keeps its key.
                """)

        @Option(help: "The node's id; may be repeated (default: every configured node with a certificate here).")
        var id: [String] = []
        @Option(help: "The directory they are in (default: where the configured nodes look for them).")
        var out: String?
        @Option(help: "Days of validity.")
        var days = CertificateAuthority.nodeLifetimeDays
        @OptionGroup var options: Options

        func run() async throws {
            try require("--days", days, in: validDays)
            let (local, file) = try options.authority()
            let all = try CertsCommand.present(id, out: out, file)
            for files in all { try options.config.requireOwner(of: files.key) }
            if local.isThere, try local.renew(for: days) {
                Console.out(
                    "\(local.certificate): the CA has new dates; every node needs this file, or a new certificate")
            }
            for files in all { try CertsCommand.issue(files, local, days: days) }
        }
    }

    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the certificates that are here, and when they expire.")

        @Option(help: "The node's id; may be repeated (default: every configured node with a certificate here).")
        var id: [String] = []
        @Option(help: "The directory they are in (default: where the configured nodes look for them).")
        var out: String?
        @OptionGroup var format: ReportFormat
        @OptionGroup var options: Options

        func run() async throws {
            let (local, file) = try options.authority()
            var shown = try CertsCommand.present(id, out: out, file).map { (name: $0.name, path: $0.certificate) }
            if FileManager.default.fileExists(atPath: local.certificate) {
                shown.insert(("CA", local.certificate), at: 0)
            }
            let rows = try shown.map { name, path in
                let leaf = try LeafCertificate.read(path)
                let days = Int((leaf.expires.timeIntervalSinceNow / 86_400).rounded(.down))
                let (from, to) = (leaf.starts.formatted(.iso8601), leaf.expires.formatted(.iso8601))
                return [leaf.names.first ?? name, from, to, "\(days)", path]
            }
            let fields = rows.map { ["name": $0[0], "valid_from": $0[1], "valid_to": $0[2], "file": $0[4]] }
            format.show(fields, Console.table(["NAME", "VALID FROM", "TO", "DAYS", "FILE"], rows))
        }
    }

    // MARK: Files

    /// What a certificate and its files are called. An IPv6 address may be given in brackets.
    private static func name(_ id: String) throws -> String {
        if ConfigFile.isName(id) { return id }
        var address: in6_addr = in6_addr()
        guard let host = ConfigFile.host(from: id), !host.contains(":") || inet_pton(AF_INET6, host, &address) == 1
        else {
            throw Failure("--id: \"\(id)\" \(ConfigFile.nameRule), or else a host name or an IP address", .usage)
        }
        return host
    }

    private static func files(_ id: String, out: String?, _ file: ClusterConfig?) -> CertificateFiles? {
        if let out { return CertificateFiles(directory: Options.absolute(out), name: id) }
        guard let file, let node = file.nodes.first(where: { "\($0.id)" == id }) else { return nil }
        return CertificateFiles(directory: node.certificates(file.security), name: id)
    }

    /// The certificates of the named nodes, which must exist, or all that exist for the file's nodes.
    private static func present(_ ids: [String], out: String?, _ file: ClusterConfig?) throws -> [CertificateFiles] {
        guard ids.isEmpty else {
            return try ids.map(name).map { id in
                guard let files = files(id, out: out, file), files.isThere else {
                    let advice: String =
                        out.map { "in \($0); put it there, or make one with roost certs issue" }
                        ?? "here; use --out to say where it is"
                    throw Failure("--id: there is no certificate for \(id) \(advice)", .usage)
                }
                return files
            }
        }
        return (file?.nodes ?? []).compactMap { files("\($0.id)", out: out, file) }.filter(\.isThere)
    }

    private static func issue(_ files: CertificateFiles, _ local: LocalAuthority, days: Int) throws {
        guard local.isThere else {
            throw Failure(
                "\(local.key) is missing: put it back, or name its directory with --ca. For a new cluster, run \"roost certs init\"",
                .configuration)
        }
        try local.issue(files, days: days)
        for path in [files.authority, files.certificate, files.key] { Console.out(path) }
    }
}
