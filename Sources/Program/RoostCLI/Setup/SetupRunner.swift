internal import ArgumentParser
internal import RoostClient

/// Performs the steps that `roost setup` has planned for this machine, and prints what it has done.
struct SetupRunner {
    /// How long the node may take to start, and Caddy to get a certificate.
    private static let startTimeout: Duration = .seconds(90)
    private static let reloadSeconds: Int = 30

    let request: SetupRequest
    let node: InstalledNode

    func perform(_ plan: SetupPlan) async throws {
        var missing: [SetupBundle.Machine] = []
        var conclusion: [String] = []
        for step in plan.steps {
            switch step {
            case .write(let change): report(change, copy: try change.write())
            case .systemctl(let command, let unit): try await systemctl(command, unit)
            case .awaitNode: missing = try await awaitNode()
            case .publish(let change, let command): try await publish(change, command)
            case .settleTeam(let isPublic) where missing.isEmpty: conclusion = try await settleTeam(isPublic: isPublic)
            case .backUp(let isForced) where missing.isEmpty: try await backUp(isForced: isForced)
            case .checkHandshakes where missing.isEmpty: try await checkHandshakes()
            case .settleTeam, .backUp, .checkHandshakes: conclusion = waiting(for: missing)
            }
        }
        for lines in [plan.advice, conclusion] where !lines.isEmpty {
            for line in [""] + lines { Console.out(line) }
        }
    }

    private func report(_ change: FileChange, copy: String?) {
        Console.out("wrote \(change.path)" + (copy.map { ", and kept the former one as \($0)" } ?? ""))
    }

    private func systemctl(_ command: String, _ unit: String) async throws {
        try await Systemd.run(command, unit)
        Console.out("ran systemctl \(command) \(unit)")
    }

    /// Waits until the cluster is ready, and then returns an empty list. If other machines' nodes do not run yet, it
    /// returns those machines instead.
    private func awaitNode() async throws -> [SetupBundle.Machine] {
        var missing: [SetupBundle.Machine] = []
        let problem = try await Self.retry {
            guard let problem = await node.readinessProblem() else { return nil }
            guard await !Systemd.state(of: "roost").hasFailed else {
                throw Failure("the node has stopped: see journalctl -u roost", .unavailable)
            }
            missing = await missingMachines()
            return missing.isEmpty ? problem : nil
        }
        guard let problem else { return missing }
        throw Failure("the node is not ready (\(problem)): see journalctl -u roost, and run this again", .unavailable)
    }

    /// Returns the other machines whose nodes do not listen yet. They are tried only after this machine's node listens.
    /// If setup runs on all machines at once, at least one of the runs therefore finds all nodes.
    private func missingMachines() async -> [SetupBundle.Machine] {
        guard let bundle = request.bundle, await listens(bundle.machine) else { return [] }
        var missing: [SetupBundle.Machine] = []
        for machine in bundle.others where await !listens(machine) { missing.append(machine) }
        return missing
    }

    private func listens(_ machine: SetupBundle.Machine) async -> Bool {
        await InstalledNode.acceptsConnections(host: machine.address, port: SetupBundle.peerPort)
    }

    private func waiting(for missing: [SetupBundle.Machine]) -> [String] {
        [
            "This machine is set up. The cluster waits for: \(missing.map(\.domain).joined(separator: ", "))",
            "Install each missing bundle. The last one finishes the setup.",
            "If they are installed, open port \(SetupBundle.peerPort) between the machines, and run this again.",
        ]
    }

    /// Sets up the team and its first admin if that is needed. Returns the last lines of the command's output.
    private func settleTeam(isPublic: Bool) async throws -> [String] {
        let state = try await node.state()
        let url = "https://\(request.domain)"
        switch try TeamDecision(request.admission, state, isPublic: isPublic) {
        case .leaveAlone where state.team == nil && !state.isRegistrationOpen:
            return [
                "The chat is at \(url), and registration is closed.",
                "To let people in, run this again with --team NAME, or create accounts with roost users create.",
            ]
        case .leaveAlone:
            return ["The chat is at \(url), and registration is \(state.isRegistrationOpen ? "open" : "closed")."]
        case .adopt(let team, let admin):
            _ = try await node.withClient { try await $0.post("/admin/team", ["name": team, "username": admin]) }
            return ["The chat is at \(url). The team \(team) is set up for its admins, and registration is closed."]
        case .inviteAdmin(let team):
            let response = try await node.withClient { try await $0.post("/admin/team", ["name": team]) }
            guard let code = response["code"]?.stringValue else { throw Failure("the node has returned no link") }
            Console.makeOutputPrivate()
            return [
                "The team \(team) is set up, and registration is closed. Open this link to become its first admin:",
                "", "  \(url)/#invite=\(code)", "", "It works once, for a day. Running this again replaces it.",
            ]
        }
    }

    private func publish(_ change: FileChange?, _ command: String) async throws {
        let copy = try change?.write()
        do {
            // The command needs a timeout: if Caddy 2.6 refuses a reload, it never tells systemd that the reload is
            // over.
            Console.progress("waiting for Caddy")
            defer { Console.progress("") }
            try await Systemd.run(command, "caddy", timeoutSeconds: Self.reloadSeconds)
        } catch var failure as Failure {
            guard let change else { throw failure }
            try change.restore(from: copy)
            // A failed reload leaves the other sites running, but a failed restart does not.
            if command == "restart" { try? await Systemd.run("start", "caddy") }
            failure.message += ". \(change.path) is as it was"
            throw failure
        }
        if let change { report(change, copy: copy) }
        Console.out("ran systemctl \(command) caddy")
    }

    private func backUp(isForced: Bool) async throws {
        if !isForced, try await node.state().hasBackup { return }
        try await Systemd.run("start", "roost-backup.service")
        Console.out("made a backup in /var/backups/roost/nightly")
    }

    private func checkHandshakes() async throws {
        for url in request.urls {
            Console.progress("waiting for \(url) and its certificate")
            let problem = try await Self.retry { await node.handshakeProblem(at: url) }
            Console.progress("")
            if let problem {
                let address = IPAddress(resolving: String(url.trimmingPrefix("https://")))?.text ?? "no address"
                throw Failure(
                    "no WebSocket can be opened through \(url) (\(problem)). The name leads to \(address). Check that "
                        + "all its A and AAAA records are those of its machine, "
                        + "and that ports 80 and 443 are open, see journalctl -u caddy there, and run this again. "
                        + "Caddy keeps asking for the certificate by itself. Do not restart it, because Let's Encrypt "
                        + "allows only five failures an hour. If the site works from elsewhere, roost team setup "
                        + "prints the first admin's link", .unavailable)
            }
            Console.out("opened a WebSocket through \(url)")
        }
    }

    /// Repeats the attempt until it returns no problem. Returns the last problem if the time runs out.
    private static func retry(_ attempt: () async throws -> String?) async throws -> String? {
        let deadline = ContinuousClock.now + startTimeout
        while let problem = try await attempt() {
            guard ContinuousClock.now < deadline else { return problem }
            try await Task.sleep(for: .milliseconds(500))
        }
        return nil
    }
}
