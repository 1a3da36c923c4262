internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostCluster

struct LeaveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "leave",
        abstract: "Take a node out of the cluster after others have its replicas. Waits until it has left.",
        discussion:
            "The node's process then exits with 0. Interrupting this command does not stop the node from leaving.")

    @Argument(help: "The node's id.")
    var node: String
    @Flag(help: "Return at once instead of waiting.")
    var noWait = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with { try await $0.post("/admin/leave", ["node_id": node]) }
        options.show(answer, ["\(node) is leaving: its replicas move to the other nodes"])
        if let line = try? await options.with({ try await RingProgress.copies($0) }) { options.remark(line) }
        if !noWait { try await RingProgress.wait(for: node, options) }
    }
}

struct RemoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Remove a node that is gone for good. The others fill new replicas to replace its own.",
        discussion:
            """
            Refused while the node is alive: let it leave instead. Also refused while a partition needs it for a \
            majority, or replicas of another removed node are not replaced yet. A removed node never comes back with its data.
            """)

    @Argument(help: "The node's id.")
    var node: String
    @Flag(help: "Remove it even if it is alive, or partitions have no leader, as long as they can do without it.")
    var force = false
    @Flag(help: "Return at once instead of waiting.")
    var noWait = false
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try confirmation.ask("This removes \(node) for good. It can never come back with its data.")
        let answer = try await options.with {
            try await $0.post("/admin/remove", ["node_id": node, "force": "\(force)"])
        }
        options.show(answer, ["\(node) is removed: other nodes get its replicas"])
        if !noWait { try await RingProgress.wait(for: node, options) }
    }
}

/// What the operator sees while replicas move.
enum RingProgress {
    private static let beat = Duration.milliseconds(500)
    private static let beatsUntilStuck = 60

    /// Until the node is out of the ring and every partition is where it should be, as far as those asked know.
    static func wait(for node: String, _ options: AdminOptions) async throws {
        try await follow(options) { try await look(at: node, options) }
    }

    /// Shows each line as progress, and prints the last. A line that lasts is printed too, because it says what the
    /// change is waiting for.
    static func follow(_ options: AdminOptions, _ look: () async throws -> (line: String, isDone: Bool)) async throws {
        var shown = ""
        var repeats = 0
        while true {
            let (line, isDone) = try await look()
            if isDone { return options.remark(line) }
            repeats = line == shown ? repeats + 1 : 0
            shown = line
            if repeats == beatsUntilStuck { Console.note(line) }
            if repeats < beatsUntilStuck { Console.progress(line) }
            try await Task.sleep(for: beat)
        }
    }

    /// Nil if there are as many copies as there should be.
    static func copies(_ client: AdminClient) async throws -> String? {
        let ring = try await client.get("/admin/cluster")["ring"]
        let nodes = (ring?["members"]?.arrayValue ?? []).count { $0["state"]?.stringValue == "active" }
        guard let wanted = ring?["replication"]?.intValue, nodes < wanted else { return nil }
        return
            "too few nodes remain: there will be \(nodes) instead of \(wanted) copies of everything. "
            + "To stay that small, run \"roost replication \(nodes)\""
    }

    static func waiting(for nodes: [String]) -> String {
        "replicas wait for \(nodes.joined(separator: ", ")): start them, or \"roost remove\" those that are gone for good"
    }

    private static func look(at node: String, _ options: AdminOptions) async throws -> (String, Bool) {
        var answers: [(cluster: JSONValue, partitions: JSONValue)] = []
        // Each leader knows of its own partitions only; the node that goes may be gone.
        for endpoint in try options.admin.endpoints() {
            let answer = try? await AdminClient.with([endpoint], tls: options.admin.config.tls()) { client in
                // A node whose token the command lacks still says how many partitions move.
                (try await client.get("/admin/cluster"), (try? await client.get("/admin/partitions")) ?? .null)
            }
            if let answer { answers.append(answer) }
        }
        return progress(of: node, in: answers)
    }

    static func progress(of node: String, in answers: [(cluster: JSONValue, partitions: JSONValue)]) -> (
        line: String, isDone: Bool
    ) {
        var states: [String] = []
        var awaited: Set<String> = []
        // Nobody reports on a partition without a leader. The node that goes may know no leaders at all.
        var moving = answers.map { $0.cluster["leaderless_partitions"]?.arrayValue?.count ?? 0 }.min() ?? 0
        var replicas = 0
        for (cluster, partitions) in answers {
            let members = cluster["ring"]?["members"]?.arrayValue ?? []
            let own = members.first { $0["id"]?.stringValue == node }
            states.append(own?["state"]?.stringValue ?? "removed")
            moving += cluster["unsettled_partitions"]?.intValue ?? 0
            awaited.formUnion((cluster["awaited_nodes"]?.arrayValue ?? []).compactMap(\.stringValue))
            let asked = cluster["node_id"]?.stringValue
            for partition in partitions.arrayValue ?? [] where partition["leader"]?.stringValue == asked {
                replicas += (partition["replicas"]?.arrayValue ?? []).count { $0["node_id"]?.stringValue == node }
            }
        }
        guard !states.isEmpty else { return ("\(node): no admin endpoint answers", true) }
        if states.contains("removed"), replicas == 0, moving == 0 { return ("\(node) is out of the cluster", true) }
        let line =
            "\(node): \(Words.several(replicas, "replica")) left there, \(Words.several(moving, "partition")) moving"
        return (awaited.isEmpty ? line : "\(line); \(waiting(for: awaited.sorted()))", false)
    }
}
