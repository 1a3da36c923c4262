internal import Foundation
internal import RoostClient
internal import RoostCluster
internal import RoostNode
internal import RoostPeers
internal import RoostSystem

/// One result of `roost doctor`. It judges only this machine, from measurements: `Health` judges the cluster.
struct Finding: Equatable {
    enum Severity: String {
        case ok = "ok  "
        case note = "note"
        case warning = "WARN"
        case failure = "FAIL"
    }

    private static let indent = "\n      "

    let text: String
    private(set) var severity = Severity.ok
    private(set) var remedy: String?
    /// Set for a warning about this machine that the operator can silence.
    private var standing: StandingWarning?

    init(_ text: String) { self.text = text }

    var lines: String { "\(severity.rawValue)  \(text)" + (remedy.map { Self.indent + $0 } ?? "") }

    /// The finding as `--json` shows it.
    func fields(in section: String) -> [String: String] {
        ["section": section, "level": "\(severity)", "text": text, "remedy": remedy].compactMapValues(\.self)
    }

    func warn(if condition: Bool = true, _ remedy: String) -> Finding { condition ? with(.warning, remedy) : self }
    func fail(if condition: Bool = true, _ remedy: String) -> Finding { condition ? with(.failure, remedy) : self }

    func warn(_ warning: StandingWarning, if condition: Bool = true, _ remedy: String) -> Finding {
        guard condition else { return self }
        var finding = with(.warning, "\(remedy) \(warning.howToSilence)")
        finding.standing = warning
        return finding
    }

    func isSilenced(by config: ClusterConfig) -> Bool { standing.map(config.silencedWarnings.contains) == true }

    private func with(_ severity: Severity, _ remedy: String) -> Finding {
        var finding = self
        finding.severity = severity
        finding.remedy = remedy
        finding.standing = nil
        return finding
    }
}

// MARK: A machine

extension Finding {
    static func clock(isSynchronized: Bool) -> Finding {
        Finding("clock: \(isSynchronized ? "" : "not known to be ")synchronized")
            .warn(
                .clockSync, if: !isSynchronized,
                "Run an NTP client on this machine, such as systemd-timesyncd or chrony.")
    }

    /// Compares the node that the service would start with what this machine has. Nil if nothing contradicts it.
    /// - Parameters:
    ///   - named: the value of `ROOST_NODE`.
    ///   - certified: the node whose certificate is here, if that is another one.
    ///   - local: the nodes whose host is this machine, if that is known.
    static func serviceNode(_ named: String, certified: String?, local: [String]?) -> Finding? {
        let says = "service: roost.env says ROOST_NODE=\(named), but"
        if let certified {
            return Finding("\(says) the certificate here is \(certified)'s")
                .fail("Set ROOST_NODE=\(certified). If this machine really is \(named), it was given the wrong files.")
        }
        guard let local, let first = local.first, !local.contains(named) else { return nil }
        return Finding("\(says) this machine has the address of \(first)")
            .fail("Set ROOST_NODE=\(first), or correct the hosts in cluster.json.")
    }

    static func sync(milliseconds: Double, electionMilliseconds: Int) -> Finding {
        Finding("disk: a sync takes \(String(format: "%.1f", milliseconds)) ms")
            .warn(.slowSync, if: milliseconds > 20, "Every message waits for a sync. Put data_dir on a local SSD.")
            .fail(
                if: milliseconds > Double(electionMilliseconds) / 2,
                "Elections wait for syncs and may time out. Use a faster disk, or raise timing.election_ms.")
    }

    static func unwritable(_ directory: String, errno code: CInt) -> Finding {
        let remedy =
            switch code {
            case EACCES, EPERM: "Run this command as the node's user, who must be able to write to data_dir."
            case ENOSPC: "Free some space or enlarge the disk. The node then continues by itself."
            case EDQUOT: "Raise the disk quota of the node's user. The node then continues by itself."
            case EROFS: "Mount it read-write. If dmesg shows errors, stop the node and repair the file system first."
            default: "Check that data_dir is a directory, and look for disk errors with dmesg."
            }
        return Finding("disk: \(directory) cannot be written: \(String(cString: strerror(code)))").fail(remedy)
    }

    static func space(freeBytes: Double, totalBytes: Double) -> Finding {
        let remedy = "Enlarge the disk, or set durability.retention_seconds."
        return Finding(String(format: "disk: %.1f of %.1f GB are free", freeBytes / 1e9, totalBytes / 1e9))
            .warn(if: freeBytes < totalBytes / 10, remedy)
            .fail(if: freeBytes < 100e6, remedy)
    }

    static func openFiles(limit: Int, of process: String, maxConnections: Int) -> Finding {
        let needed = maxConnections + 512
        return Finding("limits: \(process) may open \(limit) files")
            .warn(
                .openFiles, if: limit < needed,
                "limits.max_connections needs \(needed). Raise LimitNOFILE (systemd) or ulimit -Hn.")
    }

    static func certificate(_ file: String, starts: Date, expires: Date, now: Date) -> Finding {
        let renew = "Renew it (\"roost certs renew\" if Roost issued it). The node needs no restart."
        return Finding("certificate: \(file) expires at \(expires.formatted(.iso8601))")
            .warn(if: expires < now + Double(LocalAuthority.renewalDays) * 86_400, renew)
            .fail(if: expires <= now, "It has expired. \(renew)")
            .fail(if: starts > now, "It is not valid before \(starts.formatted(.iso8601)). Check the clock.")
    }
}

// MARK: The cluster

extension Finding {
    init(_ found: Health.Finding) {
        text = found.what
        severity =
            switch found.level {
            case .critical, .error: .failure
            case .warning: .warning
            case .note: .note
            }
        let advice = [found.means, found.first, found.command.map { "$ \($0)" } ?? ""]
        remedy = advice.filter { !$0.isEmpty }.joined(separator: Self.indent)
    }

    /// Shows the node's own judgement, and how the file on this machine differs from what runs.
    /// - Parameter overview: the answer of `/admin/overview`.
    static func cluster(_ overview: JSONValue, file: ClusterConfig) -> [Finding] {
        func data(_ value: JSONValue) -> Data { Data(Console.json(value).utf8) }
        let nodes = overview["nodes"]?.arrayValue ?? []
        guard let picture = ClusterPicture(overview: overview),
            var health = overview["health"].flatMap({ try? JSONDecoder().decode(Health.self, from: data($0)) })
        else {
            return [Finding("the node's answer cannot be read").fail("Check admin_port and the node's version.")]
        }
        health.add(picture.differences(to: file))
        health.silence(file.silencedWarnings)

        let troubled = Set(health.findings.filter { [.critical, .error].contains($0.level) }.compactMap(\.node))
        let well = nodes.compactMap { node -> Finding? in
            guard let id = node["node_id"]?.stringValue, !troubled.contains(id),
                let status = node["cluster"]?["status"]?.stringValue
            else { return nil }
            return Finding("\(id): \(status)")
        }
        let versions = Set(nodes.compactMap { $0["cluster"]?["version"]?.stringValue }).sorted()
        let program = Finding(
            "versions: this program is \(Release.version), the nodes run \(versions.joined(separator: " and "))"
        ).warn(if: !versions.contains(Release.version), "Install the same version everywhere, and restart the nodes.")
        var copies = Finding(health.copies)
        if health.findings.contains(where: { $0.level != .note }) { copies.severity = .note }
        return well + health.findings.map { Finding($0) } + [copies, program]
    }
}

extension ClusterPicture {
    /// From the answer of `/admin/overview`.
    init?(overview: JSONValue) {
        guard let asked = overview["node_id"]?.stringValue, let now = overview["at"]?.doubleValue else { return nil }
        let reports = (overview["nodes"]?.arrayValue ?? []).map { Data(Console.json($0).utf8) }
        self.init(asked: asked, at: now, reports: reports)
    }
}
