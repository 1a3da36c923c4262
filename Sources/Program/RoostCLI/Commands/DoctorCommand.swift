internal import ArgumentParser
internal import RoostAPI
internal import RoostClient
internal import RoostConfig
internal import RoostFiles
internal import RoostModel
internal import RoostNode
internal import RoostPush
internal import RoostSystem

struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor", abstract: "Check this machine, cluster.json and the cluster, and say what to fix.",
        discussion: """
            Run it on a node's machine as the node's user, before the first start or while the node runs. It changes \
            nothing. It exits with 1 if a check fails, and with 0 if there are only warnings.
            """)

    @Option(help: "The node to check (default: the nodes in the cluster file whose host is this machine).")
    var id: String?

    @OptionGroup var format: ReportFormat
    @OptionGroup var token: AdminToken
    @OptionGroup var config: ConfigOptions

    func run() async throws {
        let file = try config.load()
        let nodes = try file.localNodes(id: id)
        let given = try token.value()
        let endpoints = nodes.map { $0.adminURL(file.security) }.map { url in
            given.map { AdminEndpoint(url: url, token: $0) }
                ?? AdminEndpoint(url: url, in: file, fallback: file.security.adminToken)
        }
        var overview = JSONValue.null
        var cluster: [Finding]
        do {
            overview = try await AdminClient.with(endpoints, tls: config.tls()) { try await $0.get("/admin/overview") }
            cluster = Finding.cluster(overview, file: file)
        } catch let failure as Failure where failure.exitCode == .unavailable {
            cluster = [Finding("not checked: \(failure.message)").warn("Start the node, then run this command again.")]
        }

        var sections = [("this machine", [Finding.clock(isSynchronized: MachineChecks.clockIsSynchronized)])]
        sections[0].1 += file.warnings.map { Finding("configuration: \($0)").warn("Correct cluster.json.") }
        if let finding = serviceFinding(file, nodes) { sections[0].1.append(finding) }
        if let finding = await MachineChecks.caddySite() { sections[0].1.append(finding) }
        if !Release.isOptimised {
            sections[0].1.append(Finding(Release.slowBuildWarning).warn(Release.slowBuildRemedy))
        }
        for node in nodes {
            let checks = MachineChecks(config: file, node: node)
            let reports = overview["nodes"]?.arrayValue ?? []
            let metrics = reports.first { $0["node_id"]?.stringValue == node.id.name }?["metrics"]
            let openFiles = checks.openFiles(running: metrics?["process_max_fds"]?.intValue)
            sections.append((node.id.name, checks.disk() + [openFiles] + checks.certificates()))
        }
        if let s3 = file.features.files.s3 { sections.append(("files", [Finding(await BucketCheck.run(s3))])) }
        let keys = await PushKeyCheck.run(file.features.push).map {
            Finding($0.finding).warn(if: $0.remedy != nil, $0.remedy ?? "").fail(if: $0.isFailure, $0.remedy ?? "")
        }
        if !keys.isEmpty { sections.append(("push", keys)) }
        let logins = await LoginCheck.run(file).map { Finding($0.finding).fail(if: $0.remedy != nil, $0.remedy ?? "") }
        if !logins.isEmpty { sections.append(("sign-in", logins)) }
        let calls: [Finding] = await Finding.ice(file.features.calls)
        if !calls.isEmpty { sections.append(("calls", calls)) }
        sections.append(("cluster \(file.cluster)", cluster))

        let texts = sections.compactMap { title, findings in
            let lines = findings.filter { !$0.isSilenced(by: file) }.map(\.lines)
            return lines.isEmpty ? nil : ([title] + lines).joined(separator: "\n")
        }
        let checks: [[String: String]] = sections.flatMap { title, findings in
            findings.filter { !$0.isSilenced(by: file) }.map { $0.fields(in: title) }
        }
        format.show(checks, [texts.joined(separator: "\n\n")])
        if sections.flatMap(\.1).contains(where: { $0.severity == .failure }) { throw ExitCode.failure }
    }

    /// Checks `ROOST_NODE`, unless it names a node that is described by options instead of the file.
    private func serviceFinding(_ file: ClusterConfig, _ nodes: [ClusterConfig.Node]) -> Finding? {
        // The cluster file has been loaded, which has reported any fault of `roost.env`.
        let variables = (try? ConfigFile.serviceVariables(beside: config.path)) ?? [:]
        guard let name = variables["ROOST_NODE"] else { return nil }
        guard let named = file.nodes.first(where: { $0.id.name == name }) else {
            if variables["ROOST_OPTIONS"]?.contains("--peer-port") == true { return nil }
            return Finding("service: roost.env says ROOST_NODE=\(name), but cluster.json has no such node")
                .fail("Set ROOST_NODE to the id of this machine's node, with nothing else on its line.")
        }
        return .serviceNode(
            name, certified: NodeCertificates.otherOwner(than: named, in: file),
            local: id == nil ? nodes.map(\.id.name) : nil)
    }
}
