internal import RoostNode

/// Health findings on what a cluster needs when it serves people on other machines: a correctly configured proxy, and
/// backups.
extension ClusterPicture {
    /// The age in seconds at which a backup counts as old, the same as in the Prometheus alert. It tolerates one missed
    /// nightly backup.
    private static let maxBackupAge: Double = 2 * 86_400

    var isReachable: Bool { members.contains { $0.says?.exposure?.reachable == true } }

    var proxyFindings: [Health.Finding] {
        var found: [Health.Finding] = []
        let dropping = members.filter { $0.says?.exposure?.droppedUpgrade == true }.map(\.id)
        if !dropping.isEmpty {
            found.append(
                .init(
                    .droppedUpgrade, "A proxy does not forward WebSockets to \(Words.list(dropping))",
                    means: "Handshakes arrive without their upgrade. People can open the page, but cannot chat.",
                    first: "Make the proxy use HTTP/1.1, and pass on the headers Upgrade and Connection, as the "
                        + "example deploy/proxy/nginx.conf does."))
        }
        let proxied = members.filter { $0.says?.exposure?.untrustedProxy == true }
        if !proxied.isEmpty {
            let addresses = Set(proxied.compactMap { $0.says?.exposure?.proxyAddress }).sorted().map { "\"\($0)\"" }
            let missing = addresses.isEmpty ? "the proxy's IP address" : Words.list(addresses)
            found.append(
                .init(
                    .untrustedProxy, "The proxy in front of \(Words.list(proxied.map(\.id))) is not in trusted_proxies",
                    means: "Audit lines name the proxy instead of the client, and all clients share one count of wrong "
                        + "passwords" + (addresses.isEmpty ? ". They may share the other limits by address too." : "."),
                    first: "Add \(missing) to security.trusted_proxies in cluster.json, and restart the nodes."))
        }
        return found
    }

    /// Warnings about a missing or old backup. Only the node through which a backup was made knows of it, so there are
    /// no warnings while the report of any node is missing.
    var backupFindings: [Health.Finding] {
        let times = members.compactMap { $0.report?.metrics?.roostLastBackupTimestampSeconds }
        guard isReachable, times.count == members.count else { return [] }
        // A time far in the future comes from a wrong clock. It is ignored, because it would hide the age of all later
        // backups.
        guard let last = times.filter({ $0 > 0 && $0 < now + Self.maxBackupAge }).max() else {
            return [
                .init(
                    .noBackup, "The cluster has no backup",
                    means: "No node knows of a finished backup. Copies on other nodes do not help against a mistake.",
                    first: "Run roost backup every night. With the Debian package: systemctl enable --now "
                        + "roost-backup.timer, and systemctl start roost-backup for the first one.")
            ]
        }
        guard now - last > Self.maxBackupAge else { return [] }
        return [
            .init(
                .oldBackup, "The last backup is \(Words.duration(now - last)) old",
                means: "A restore would lose everything that was written since.",
                first: "Run your backup command by hand to see why it fails. With the Debian package, read journalctl "
                    + "-u roost-backup, and check that roost-backup.timer is enabled.")
        ]
    }
}
