internal import Foundation
internal import RoostClient
internal import RoostServer

/// One result of `roost doctor`. The functions here judge measurements and take none themselves.
struct Finding: Equatable {
    enum Severity: String {
        case ok = "ok  "
        case warning = "WARN"
        case failure = "FAIL"
    }

    let text: String
    private(set) var severity = Severity.ok
    private(set) var remedy: String?

    init(_ text: String) { self.text = text }

    var lines: String { "\(severity.rawValue)  \(text)" + (remedy.map { "\n      \($0)" } ?? "") }

    func warn(if condition: Bool = true, _ remedy: String) -> Finding { condition ? with(.warning, remedy) : self }
    func fail(if condition: Bool = true, _ remedy: String) -> Finding { condition ? with(.failure, remedy) : self }

    private func with(_ severity: Severity, _ remedy: String) -> Finding {
        var finding = self
        finding.severity = severity
        finding.remedy = remedy
        return finding
    }
}

// MARK: A machine

extension Finding {
    static func clock(isSynchronized: Bool) -> Finding {
        Finding("clock: \(isSynchronized ? "" : "not known to be ")synchronized")
            .warn(if: !isSynchronized, "Run an NTP client on this machine, such as systemd-timesyncd or chrony.")
    }

    static func sync(milliseconds: Double, electionMilliseconds: Int) -> Finding {
        Finding("disk: a sync takes \(String(format: "%.1f", milliseconds)) ms")
            .warn(if: milliseconds > 20, "Every message waits for a sync. Put data_dir on a local SSD.")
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
                if: limit < needed,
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
    /// - Parameter nodes: those of `/admin/overview`.
    static func cluster(_ nodes: [JSONValue]) -> [Finding] {
        let versions = Set(nodes.compactMap { $0["cluster"]?["version"]?.stringValue })
        let running = versions.sorted().joined(separator: " and ")
        let answering = nodes.filter { $0["cluster"] != nil }
        let isMinority = 2 * answering.count <= nodes.count
        let links = answering.flatMap { $0["links"]?.arrayValue ?? [] }
        let states = nodes.map { node in
            node["cluster"].map { state(of: node, view: $0) } ?? silence(of: node, links: links, isMinority: isMinority)
        }
        return states + [
            Finding("versions: this program is \(Release.version), the nodes run \(running)")
                .warn(
                    if: versions != [Release.version],
                    "Install the same version everywhere, and restart the nodes one at a time.")
        ]
    }

    /// - Parameter isMinority: most nodes are silent, so the fault may well lie with the one that was asked.
    private static func silence(of node: JSONValue, links: [JSONValue], isMinority: Bool) -> Finding {
        let name = node["node_id"]?.stringValue ?? "?"
        let reason = links.first { $0["node_id"]?.stringValue == name }?["last_error"]?.stringValue
        return Finding("\(name): does not answer" + (reason.map { " (\($0))" } ?? ""))
            .fail("Start it, or open its peer_port to the others. If it is gone for good: roost remove \(name)")
            .fail(
                if: isMinority,
                "Start it. If it is running, this node is cut off: check the clock, certificate and network here.")
    }

    private static func state(of node: JSONValue, view: JSONValue) -> Finding {
        let name = node["node_id"]?.stringValue ?? "?"
        let problems = (view["problems"]?.arrayValue ?? []).compactMap(\.stringValue)
        let status = view["status"]?.stringValue ?? "?"
        let skew = abs(node["metrics"]?["roost_clock_skew_seconds"]?.doubleValue ?? 0)
        // The last one that applies is shown, so the gravest comes last.
        return Finding("\(name): \(status)")
            .warn(
                if: view["unfilled_replicas"]?.intValue ?? 0 > 0,
                "Its replicas are being filled. Stop no other node until that is done."
            )
            .warn(if: skew > 1, String(format: "Its clock is %.0f s off the others'. Run an NTP client there.", skew))
            .fail(
                if: view["leaderless_partitions"]?.arrayValue?.isEmpty == false,
                "It has partitions without a leader. Start the nodes that are down."
            )
            .fail(
                if: view["storage"]?["full"] == .bool(true), "Its disk is full or read-only. Make room, or repair it."
            )
            .fail(if: status != "serving", view["waiting_for"]?.stringValue ?? "It takes no clients. See its log.")
            .fail(if: !problems.isEmpty, problems.joined(separator: "; "))
    }
}
