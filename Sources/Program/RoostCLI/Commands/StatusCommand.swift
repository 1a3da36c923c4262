internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostPeers

struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the cluster as one of its nodes sees it.")

    @OptionGroup var options: AdminOptions

    @Flag(
        help: "Redraw the table every second, or print changes if the output is a pipe. Ctrl-C ends it.")
    var watch = false

    func run() async throws {
        if watch && options.json { throw Failure("--watch and --json cannot be combined", .usage) }
        try await options.with { client in
            if watch { return try await StatusWatch(client: client, isTerminal: isatty(1) == 1).run() }
            let view = try await StatusView.read(client)
            if options.json {
                let all: JSONValue = .object([
                    "cluster": view.cluster, "partitions": view.partitions, "links": view.links,
                ])
                Console.out(Console.json(all, isPretty: true))
            } else {
                for line in view.lines { Console.out(line) }
                // The table is of use by itself, also if the node is too old or too busy to judge the others.
                let health: JSONValue? = try? await client.get("/admin/health")
                for line in Self.problems(in: health, besides: StatusChanges.node(view)) { Console.out(line) }
            }
        }
    }

    /// A node whose disk fails looks alive to the others, so the table does not show it.
    private static func problems(in health: JSONValue?, besides asked: String) -> [String] {
        (health?["findings"]?.arrayValue ?? []).compactMap { finding in
            guard finding["level"]?.stringValue == "critical", finding["node"]?.stringValue ?? asked != asked else {
                return nil
            }
            return finding["what"]?.stringValue.map { "PROBLEM: \($0). `roost doctor` says what to do" }
        }
    }
}

/// The cluster as text.
enum StatusTable {
    static func lines(
        cluster: JSONValue, partitions: JSONValue, links: JSONValue, now: Date = Date()
    ) -> [String] {
        let asked = cluster["node_id"]?.stringValue ?? "?"
        let ring = cluster["ring"]
        let partitions = partitions.arrayValue ?? []
        var lines = [
            "cluster \(cluster["cluster"]?.stringValue ?? "?") as \(asked) sees it"
                + (ring.map { ", replication \(text($0["replication"])), ring version \(text($0["version"]))" } ?? "")
        ]
        lines.append("")
        let leaders = Dictionary(grouping: partitions.compactMap { $0["leader"]?.stringValue }) { $0 }
        let replicas = Dictionary(
            grouping: partitions.flatMap {
                ($0["replicas"]?.arrayValue ?? []).compactMap { $0["node_id"]?.stringValue }
            }
        ) { $0 }
        let listed = StatusChanges.byID(ring?["members"], "id")
        let hasZones = listed.values.contains { $0["zone"] != $0["host"] }
        lines += Console.table(
            ["NODE", "STATUS", "RING", "HOST", "EPOCH", "INCARNATION", "LEADS", "REPLICAS"]
                + (hasZones ? ["ZONE"] : []),
            (cluster["members"]?.arrayValue ?? []).map { member in
                let id = member["id"]?.stringValue ?? "?"
                let row = [
                    id, text(member["status"]), text(listed[id]?["state"]), text(member["host"]), text(member["epoch"]),
                    text(member["incarnation"]), String(leaders[id]?.count ?? 0), String(replicas[id]?.count ?? 0),
                ]
                return hasZones ? row + [text(listed[id]?["zone"])] : row
            })
        if partitions.count < ring?["partitions"]?.intValue ?? 0 {
            lines.append("LEADS and REPLICAS count only the partitions that \(asked) holds")
        }
        lines.append("")
        lines.append(summary(partitions, cluster))
        lines += (cluster["problems"]?.arrayValue ?? []).map { "PROBLEM: \(text($0))" }
        if cluster["rehearsal"] == .bool(true) {
            lines.append("REHEARSAL: this cluster was restored. If it replaces the old one, run: roost take-over")
        }
        let awaited = (cluster["awaited_nodes"]?.arrayValue ?? []).compactMap(\.stringValue)
        if !awaited.isEmpty { lines.append(RingProgress.waiting(for: awaited)) }
        if let storage = cluster["storage"] { lines.append("\(asked)'s database: \(summary(storage: storage))") }
        lines += certificates(cluster["certificates"]?.arrayValue ?? [], asked, now)
        let peers = linkRows(links, of: asked)
        if !peers.isEmpty { lines += [""] + Console.table(["LINK", "CONNECTED", "ROUND TRIP", "QUEUE"], peers) }
        return lines
    }

    private static func summary(_ partitions: [JSONValue], _ cluster: JSONValue) -> String {
        let all = cluster["ring"]?["partitions"]?.intValue ?? partitions.count
        let conversations = partitions.compactMap { $0["conversations"]?.intValue }.reduce(0, +)
        var line = "\(partitions.count) of \(all) partitions here, \(conversations) conversation"
        if conversations != 1 { line += "s" }
        if let unsettled = cluster["unsettled_partitions"]?.intValue, unsettled > 0 {
            line += ", \(unsettled) partitions moving"
        }
        let leaderless = cluster["leaderless_partitions"]?.arrayValue ?? []
        let ids = leaderless.prefix(16).map { text($0) }.joined(separator: ", ")
        line +=
            leaderless.isEmpty
            ? ", all with a leader" : ", WITHOUT A LEADER: \(ids)" + (leaderless.count > 16 ? ", …" : "")
        if let unfilled = cluster["unfilled_replicas_everywhere"]?.intValue, unfilled > 0 {
            line += "\n\(unfilled) replicas are being filled: DO NOT LOSE ANOTHER DISK until that is done"
        }
        return line
    }

    private static func summary(storage: JSONValue) -> String {
        func number(_ key: String) -> Int { storage[key]?.intValue ?? 0 }
        var parts: [String] = []
        if storage["full"] == .bool(true) { parts.append("NO SPACE, it leads nothing") }
        if storage["stalled"] == .bool(true) { parts.append("THE DISK HANGS or is very slow") }
        if number("damaged_rows") > 0 {
            parts.append("\(number("damaged_rows")) damaged rows found, \(number("repaired_rows")) repaired")
        }
        if number("waiting_rows") > 0 { parts.append("\(number("waiting_rows")) WAIT for another replica") }
        if number("rebuilt_partitions") > 0 {
            parts.append("\(number("rebuilt_partitions")) partitions rebuilt")
        }
        let last = storage["scrub"]?["last_pass_at"]?.stringValue
        parts.append(
            "\(text(storage["scrub"]?["percent"])) % checked for damage"
                + (last.map { " in this round, and the round before ended at \($0)" } ?? ""))
        return parts.joined(separator: "; ")
    }

    /// Warnings for certificates that are invalid or expire soon.
    private static func certificates(_ all: [JSONValue], _ node: String, _ now: Date) -> [String] {
        all.compactMap { certificate in
            guard let end = certificate["expires_at"]?.doubleValue else { return nil }
            let days = Int(((end - now.timeIntervalSince1970) / 86_400).rounded(.down))
            let what = "\(node)'s certificate \"\(text(certificate["kind"]))\""
            if let begin = certificate["valid_from"]?.doubleValue, begin > now.timeIntervalSince1970 {
                return "\(what) IS NOT VALID YET: is the clock right?"
            }
            guard days < LocalAuthority.renewalDays else { return nil }
            return days < 0 ? "\(what) HAS EXPIRED" : "\(what) EXPIRES in \(days) days: renew it"
        }
    }

    /// Peer, connected, round trip, queue.
    private static func linkRows(_ links: JSONValue, of node: String) -> [[String]] {
        (links.arrayValue ?? []).map { link in
            let roundTrip = link["round_trip_us"]?.doubleValue.map { "\(($0 / 10).rounded() / 100) ms" }
            return [
                "\(node) - \(text(link["node_id"]))", connected(link), roundTrip ?? "-",
                link["queued_bytes"]?.intValue.map { "\($0) B" } ?? "-",
            ]
        }
    }

    /// For a broken link, shows the reason.
    private static func connected(_ link: JSONValue) -> String {
        guard case .bool(false)? = link["connected"], let reason = link["last_error"]?.stringValue else {
            return text(link["connected"])
        }
        return "no: \(reason)"
    }

    private static func text(_ value: JSONValue?) -> String {
        switch value {
        case .string(let text)?: text
        case .integer(let number)?: String(number)
        case .number(let number)?: String((number * 1_000).rounded() / 1_000)
        case .bool(let bool)?: bool ? "yes" : "no"
        case .array?, .object?, .null?, nil: "-"
        }
    }
}
