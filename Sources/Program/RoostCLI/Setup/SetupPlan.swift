internal import ArgumentParser
internal import RoostNode

/// The steps that `roost setup` will take on a machine, and the obstacles that would stop it. The plan follows from
/// `MachineFacts` alone, without I/O.
struct SetupPlan {
    enum Step: Equatable {
        case write(FileChange)
        case systemctl(String, unit: String)
        /// Waits until the node is ready. If other machines are still missing, the steps that need the cluster are left
        /// out.
        case awaitNode
        /// Sets up the team and its first admin if that is needed, which can only be decided once the node runs.
        case settleTeam(isPublic: Bool)
        /// Changes the Caddyfile, if there is a change, and has Caddy load the file. If loading fails, the change is
        /// undone.
        case publish(FileChange?, command: String)
        /// Makes a backup. Unless `isForced` is set, it does so only if the cluster has no backup yet.
        case backUp(isForced: Bool)
        case checkHandshakes
    }

    private(set) var steps: [Step] = []
    var obstacles: [Failure] = []
    /// What the operator should know about calls afterwards.
    private(set) var advice: [String] = []
    private let request: SetupRequest
    private let areFilesAssumed: Bool

    init(_ request: SetupRequest, _ facts: MachineFacts) {
        self.request = request
        areFilesAssumed = facts.areFilesHidden
        obstacles = Self.obstacles(to: request, on: facts) + facts.fileProblems
        guard let config = facts.config else { return }
        let relay = RelaySettings(domain: request.domain, facts, calls: config.features.calls)
        do {
            let settings = try NodeSettings(request, facts, config: config, relay: relay)
            // The relay's secret must be in its file before cluster.json refers to that.
            steps = relay.steps
            advice = relay.advice
            plan(settings, facts)
            try checkRegistration(facts, config)
        } catch {
            obstacles.append(error)
        }
    }

    /// The change to Caddy's configuration, if there is one.
    var caddyfile: FileChange? {
        for case .publish(let change, _) in steps { return change }
        return nil
    }

    private static func obstacles(to request: SetupRequest, on facts: MachineFacts) -> [Failure] {
        var found: [Failure] = []
        if !facts.hasSystemd { found.append(Failure("systemd does not run on this machine", .unavailable)) }
        if !facts.hasPackage {
            found.append(Failure("Roost's package is not installed: run apt install ./roost_*.deb", .unavailable))
        }
        if !facts.hasCaddy { found.append(Failure("Caddy is not installed: run apt install caddy", .unavailable)) }
        if facts.caddy.isReloading {
            let remedy = "correct what journalctl -u caddy shows, and run systemctl restart caddy"
            found.append(Failure("Caddy has not finished its last reload: \(remedy)", .unavailable))
        }
        if facts.resolved[request.domain] == nil { found.append(.unresolved(request.domain)) }
        if facts.caddyfile.hasOtherSite(for: request.domain) {
            found.append(
                Failure("\(SetupPaths.caddyfile) has a site for \(request.domain) already: remove it", .configuration))
        }
        let holders = Dictionary(grouping: facts.conflicts) { $0.program ?? "a program of the user \($0.userID)" }
        for (holder, listeners) in holders.sorted(by: { $0.key < $1.key }) {
            let ports = Set(listeners.map(\.port)).sorted().map(String.init)
            let subject = ports.count == 1 ? "port \(ports[0]) is" : "ports \(ports.joined(separator: " and ")) are"
            found.append(Failure("\(subject) taken by \(holder): stop it, or move it to another port", .unavailable))
        }
        return found
    }

    private mutating func plan(_ settings: NodeSettings, _ facts: MachineFacts) {
        steps += settings.changes.map(Step.write)
        if !facts.node.isEnabled { steps.append(.systemctl("enable", unit: "roost")) }
        // An interrupted run may have left the node with its former settings.
        let isStale = facts.cluster.map { $0.clientURL != "https://\(request.domain)" } ?? false
        if settings.needsRestart || isStale || !facts.node.isActive {
            steps.append(.systemctl("restart", unit: "roost"))
        }
        steps += [.awaitNode, .settleTeam(isPublic: facts.caddyfile.hasOwnSite(for: request.domain))]

        let text = facts.caddyfile.serving(
            request.domain, from: settings.upstream, needsLogFilter: facts.caddyNeedsLogFilter)
        let change =
            text == facts.files[SetupPaths.caddyfile] ? nil : FileChange(path: SetupPaths.caddyfile, text: text)
        // A reload also makes Caddy ask again for a certificate that it could not get.
        if change != nil || !(facts.siteWorks || facts.hasCaddyJustLoaded) {
            let canReload = facts.caddyfile.canReload && !facts.isCaddyAdminOff
            steps.append(.publish(change, command: canReload ? "reload-or-restart" : "restart"))
        }
        if !facts.caddy.isEnabled { steps.append(.systemctl("enable", unit: "caddy")) }

        let isScheduled = facts.backupTimer.isEnabled && facts.backupTimer.isActive
        if !isScheduled { steps.append(.systemctl("enable --now", unit: "roost-backup.timer")) }
        if !isScheduled || facts.cluster?.hasBackup != true { steps.append(.backUp(isForced: !isScheduled)) }
        steps.append(.checkHandshakes)
    }

    /// Throws before anything is changed if the facts already show that the step `settleTeam` would fail because
    /// anybody could sign up.
    private func checkRegistration(_ facts: MachineFacts, _ config: ClusterConfig) throws(Failure) {
        guard config.auth.isRegistrationOpen else { return }
        if facts.cluster == nil, facts.usedDataDirectory != nil, request.admission == .unstated {
            throw Failure(
                "the node does not respond, so it is unknown whether registration is closed: start it, or add --team "
                    + "NAME or --open-registration", .usage)
        }
        let state = facts.cluster ?? ClusterState(isRegistrationOpen: !config.auth.registrationNeedsTeam)
        _ = try TeamDecision(request.admission, state, isPublic: facts.caddyfile.hasOwnSite(for: request.domain))
    }
}

// MARK: A dry run

extension SetupPlan {
    var preview: [String] {
        var lines: [String] = []
        if areFilesAssumed {
            lines += ["Only root can read \(SetupPaths.directory), so this assumes a new package.", ""]
        }
        let written = steps.compactMap { if case .write(let change) = $0 { change } else { nil } }
        for change in written + [caddyfile].compactMap(\.self) where change.access == .everybody {
            // The preview shows only the `ROOST_NODE` line of roost.env, because its other lines may hold secrets.
            let isEnvironment = change.path == SetupPaths.environment
            let shown = change.text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
                .filter { !isEnvironment || $0.hasPrefix("ROOST_NODE=") }
            lines += ["==> \(change.path) <==", shown.joined(separator: "\n") + (isEnvironment ? "\n" : "")]
        }
        if !steps.isEmpty { lines += ["The steps:"] + steps.compactMap(describe).map { "  - \($0)" } + [""] }
        if !advice.isEmpty { lines += advice + [""] }
        return lines + obstacles.preview
    }

    private func describe(_ step: Step) -> String? {
        switch step {
        case .write(let change): return "write \(change.path)"
        case .systemctl(let command, let unit): return "systemctl \(command) \(unit)"
        case .awaitNode: return "wait until the node is ready"
        case .settleTeam:
            guard case .team(let name) = request.admission else { return nil }
            return "set up the team \(name), and print a link for its first admin, unless there is one"
        case .publish(let change, let command):
            return (change.map { "write \($0.path), and " } ?? "") + "systemctl \(command) caddy"
        case .backUp: return "make the first backup"
        case .checkHandshakes: return "open a WebSocket through \(request.urls.joined(separator: ", "))"
        }
    }
}

extension Failure {
    static func unresolved(_ domain: String) -> Failure {
        Failure("\(domain) does not resolve: add a DNS record with its machine's public address", .unavailable)
    }
}
