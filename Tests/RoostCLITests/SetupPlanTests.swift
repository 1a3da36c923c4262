import ArgumentParser
import Foundation
import RoostConfig
import RoostNode
import RoostOperations
import Testing

@testable import RoostCLI

@Suite struct SetupPlanTests {
    private static let domain: String = "chat.example.com"
    private let request: SetupRequest = SetupRequest(domain: domain, admission: .team("Acme"))

    /// A machine on which the package and Caddy have just been installed.
    private func installed(cluster: String = MachineFacts.packagedClusterText) throws -> MachineFacts {
        var facts = MachineFacts(hasSystemd: true, hasPackage: true, hasCaddy: true)
        facts.caddy = UnitState(isInstalled: true, isEnabled: true, isActive: true)
        facts.files = [
            SetupPaths.cluster: cluster, SetupPaths.environment: "ROOST_NODE=node-1\nSECRET=hidden\n",
            SetupPaths.caddyfile: ":80 {\n\tfile_server\n}\n",
        ]
        facts.config = try config(cluster)
        facts.addresses = Set(["10.0.0.2"].compactMap(IPAddress.init(_:)))
        for host in ["127.0.0.1", "0.0.0.0", "::1", "10.0.0.2"] { facts.resolved[host] = IPAddress(host) }
        facts.resolved[Self.domain] = IPAddress("192.0.2.2")
        return facts
    }

    private func config(_ text: String?) throws -> ClusterConfig {
        try ConfigFile.parse(Array(try #require(text).utf8), name: "cluster.json", directory: SetupPaths.directory)
    }

    /// Returns the machine as it is once the request has been carried out.
    private func after(_ request: SetupRequest, on former: MachineFacts) throws -> MachineFacts {
        let plan = SetupPlan(request, former)
        #expect(plan.obstacles.map(\.message) == [])
        var facts = former
        for case .write(let change) in plan.steps { facts.files[change.path] = change.text }
        if let change = plan.caddyfile { facts.files[change.path] = change.text }
        facts.config = try config(facts.files[SetupPaths.cluster])
        facts.node = facts.caddy
        facts.backupTimer = facts.caddy
        facts.siteWorks = true
        facts.usedDataDirectory = SetupPaths.data
        facts.certificateExpires = request.bundle?.credentials.expires
        facts.cluster = ClusterState(
            clientURL: "https://\(request.domain)", team: "Acme", isRegistrationOpen: false, hasBackup: true)
        return facts
    }

    private func bundle(authority: String = "CA", days: Double = 365) throws -> SetupRequest {
        let machines = try SetupBundle.Machine.parse([
            "a.example.com=10.0.0.1", "\(Self.domain)=10.0.0.2", "c.example.com=10.0.0.3",
        ])
        let credentials = NodeCredentials(
            authority: authority, certificate: "for \(days) days", key: "private key",
            expires: Date(timeIntervalSince1970: days * 86_400))
        return SetupRequest(
            SetupBundle(machine: machines[1], machines: machines, admission: .team("Acme"), credentials: credentials))
    }

    private func expectOneObstacle(_ request: SetupRequest, _ facts: MachineFacts, _ words: String) {
        let messages = SetupPlan(request, facts).obstacles.map(\.message)
        #expect(messages.count == 1 && messages.allSatisfy { $0.contains(words) }, "\(messages)")
    }

    @Test func theAssumedFileIsThePackages() throws {
        let path = URL(fileURLWithPath: #filePath + "/../../../dist/debian/cluster.json").standardized
        #expect(try String(contentsOf: path, encoding: .utf8) == MachineFacts.packagedClusterText)
    }

    @Test func oneMachineGetsItsSettingsAndASite() throws {
        let facts = try after(request, on: installed())
        #expect(facts.config?.nodes.first?.clientURL == "https://chat.example.com")
        #expect(facts.config?.security.trustedProxies == ["127.0.0.1"])
        #expect(facts.config?.limits.passwordMin == 8)
        let caddyfile = try #require(facts.files[SetupPaths.caddyfile])
        #expect(caddyfile.hasPrefix(":80 {\n\tfile_server\n}\n"))
        #expect(caddyfile.contains("\nchat.example.com {\n\treverse_proxy 127.0.0.1:8001 {\n"))
    }

    @Test func theTeamComesBeforeTheSite() throws {
        let steps = SetupPlan(request, try installed()).steps
        let team = try #require(steps.firstIndex(of: .settleTeam(isPublic: false)))
        let site = try #require(steps.firstIndex { if case .publish = $0 { true } else { false } })
        #expect(team < site)
        #expect(steps.suffix(2) == [.backUp(isForced: true), .checkHandshakes])
    }

    @Test(arguments: [false, true]) func aSecondRunOnlyChecks(isBundle: Bool) throws {
        let request = isBundle ? try bundle() : request
        let plan = SetupPlan(request, try after(request, on: installed()))
        #expect(plan.steps == [.awaitNode, .settleTeam(isPublic: true), .checkHandshakes])
        #expect(plan.obstacles.isEmpty)
    }

    @Test func anInterruptedRunIsFinished() throws {
        var facts = try after(request, on: installed())
        facts.cluster = ClusterState(clientURL: "http://127.0.0.1:8001")
        facts.siteWorks = false
        #expect(
            SetupPlan(request, facts).steps == [
                .systemctl("restart", unit: "roost"), .awaitNode, .settleTeam(isPublic: true),
                .publish(nil, command: "reload-or-restart"), .backUp(isForced: false), .checkHandshakes,
            ])
    }

    /// The times are minutes before the run. Each load of the file uses up some of the failures that the CA allows.
    @Test(arguments: [(3, 2, false), (29, 29, false), (40, 31, true), (2, 3, true)])
    func caddyIsNotMadeToAskForACertificateTooOften(written: Int, loaded: Int, isReloaded: Bool) throws {
        var facts = try after(request, on: installed())
        facts.siteWorks = false
        facts.caddyfileChangedAt = facts.now - Double(written * 60)
        facts.caddy.changedAt = facts.now - Double(loaded * 60)
        let reload = SetupPlan.Step.publish(nil, command: "reload-or-restart")
        #expect(SetupPlan(request, facts).steps.contains(reload) == isReloaded)
        facts.caddy.isActive = false
        #expect(SetupPlan(request, facts).steps.contains(reload))
    }

    @Test(arguments: [
        ("0.0.0.0", "127.0.0.1:81", "127.0.0.1"), ("::1", "[::1]:81", "::1"), ("10.0.0.2", "10.0.0.2:81", "10.0.0.2"),
    ])
    func theOperatorsSettingsStay(host: String, upstream: String, proxy: String) throws {
        let cluster = """
            {"security": {"trusted_proxies": ["10.9.0.0/16"]}, "limits": {"password_min": 12}, "cluster": "c", "replication": 1,
             "nodes": [{"id": "a", "host": "\(host)", "client_port": 81, "peer_port": 82, "admin_port": 83, "data_dir": "/d"}]}
            """
        let facts = try after(request, on: installed(cluster: cluster))
        #expect(facts.config?.security.trustedProxies == ["10.9.0.0/16", proxy])
        #expect(facts.config?.limits.passwordMin == 12)
        #expect(facts.files[SetupPaths.caddyfile]?.contains("reverse_proxy \(upstream) {\n") == true)
        #expect(facts.files[SetupPaths.environment] == "ROOST_NODE=a\nSECRET=hidden\n")
    }

    @Test func eachProblemIsOneObstacle() throws {
        let nginx = [80, 80, 443].map { Listener(port: $0, userID: 0, processID: 7, program: "nginx") }
        let problems: [(words: String, cause: (inout MachineFacts) -> Void)] = [
            ("apt install caddy", { $0.hasCaddy = false }),
            ("package is not installed", { $0.hasPackage = false }),
            ("systemctl restart caddy", { $0.caddy.isReloading = true }),
            ("systemd", { $0.hasSystemd = false }),
            ("chat.example.com does not resolve", { $0.resolved[Self.domain] = nil }),
            ("ports 80 and 443 are taken by nginx", { $0.conflicts = nginx }),
            ("has a site", { $0.files[SetupPaths.caddyfile] = "a.example, https://Chat.example.com:443 {\n}" }),
            ("serves TLS itself", { $0.config?.security.clientCertificate = "/a.pem" }),
        ]
        for problem in problems {
            var facts = try installed()
            problem.cause(&facts)
            expectOneObstacle(request, facts, problem.words)
        }
        expectOneObstacle(request, try after(bundle(), on: installed()), "use --bundle")
    }

    @Test func withoutATeamRegistrationMustBeClosed() throws {
        let plain = SetupRequest(domain: Self.domain, admission: .unstated)
        #expect(SetupPlan(plain, try installed()).obstacles.isEmpty)
        let opened = try after(SetupRequest(domain: Self.domain, admission: .open), on: installed())
        #expect(opened.config?.auth.registrationNeedsTeam == false)
        var facts = try installed()
        facts.config?.auth.registrationNeedsTeam = false
        expectOneObstacle(plain, facts, "anybody could sign up")
        #expect(SetupPlan(SetupRequest(domain: Self.domain, admission: .open), facts).obstacles.isEmpty)
        facts.usedDataDirectory = SetupPaths.data
        expectOneObstacle(plain, facts, "it is unknown")
        facts.config?.auth.isRegistrationOpen = false
        #expect(SetupPlan(plain, facts).obstacles.isEmpty)
        #expect(SetupPlan(plain, try after(request, on: installed())).obstacles.isEmpty)
    }

    @Test func anAdminsTeamIsLeftAlone() throws {
        func decide(_ state: ClusterState, isPublic: Bool = false) -> TeamDecision? {
            try? TeamDecision(.team("New"), state, isPublic: isPublic)
        }
        #expect(decide(ClusterState()) == .inviteAdmin(team: "New"))
        #expect(decide(ClusterState(admin: "ann")) == .adopt(team: "New", admin: "ann"))
        #expect(decide(ClusterState(team: "Old", isRegistrationOpen: false, admin: "ann")) == .leaveAlone)
        #expect(decide(ClusterState(team: "Old", admin: "ann"), isPublic: true) == .leaveAlone)
        #expect(decide(ClusterState(team: "Old", admin: "ann")) == nil)
    }

    @Test func aBundleMakesAMemberOfThree() throws {
        let facts = try after(bundle(), on: installed())
        let config = try #require(facts.config)
        #expect(config.replication == 3)
        #expect(config.nodes.map(\.clientURL) == ["a", "chat", "c"].map { "https://\($0).example.com" })
        #expect(config.security.trustedProxies == config.nodes.map(\.host))
        #expect(config.auth.registrationNeedsTeam)
        #expect(facts.files[SetupPaths.environment] == "ROOST_NODE=node-2\nSECRET=hidden\n")
        #expect(facts.files["/etc/roost/tls/node-2.key"] == "private key")
        #expect(facts.files[SetupPaths.caddyfile]?.contains("reverse_proxy 10.0.0.2:8001") == true)
    }

    @Test func aBundleRefusesOtherDataAndOtherMachines() throws {
        expectOneObstacle(try bundle(), try after(request, on: installed()), "has data")
        expectOneObstacle(try bundle(authority: "another"), try after(bundle(), on: installed()), "has data")
        expectOneObstacle(try bundle(days: -1), try installed(), "has expired")
        var elsewhere = try installed()
        elsewhere.addresses = []
        expectOneObstacle(try bundle(), elsewhere, "10.0.0.2 is not one of this machine")
    }

    @Test func onlyANewerCertificateReplacesTheInstalledOne() throws {
        let member = try after(bundle(), on: installed())
        let checks = SetupPlan(try bundle(), member).steps
        #expect(SetupPlan(try bundle(days: 30), member).steps == checks)
        let renewal = FileChange(path: "/etc/roost/tls/node-2.pem", text: "for 700.0 days", access: .node)
        #expect(SetupPlan(try bundle(days: 700), member).steps == [.write(renewal)] + checks)
    }

    @Test func aDryRunShowsNoKeyAndNoVariable() throws {
        let preview = SetupPlan(try bundle(), try installed()).preview.joined(separator: "\n")
        #expect(preview.contains("ROOST_NODE=node-2") && preview.contains("write /etc/roost/tls/node-2.key"))
        #expect(!preview.contains("private key") && !preview.contains("hidden"))
    }
}
