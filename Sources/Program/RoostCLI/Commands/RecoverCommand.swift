internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostConfig
internal import RoostCore
internal import RoostNode
internal import RoostOperations
internal import RoostSystem

struct RecoverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Last resort: continue with the surviving nodes when a majority of the disks is lost for good.",
        discussion: """
            Stop every node first. Without --unsafe, the command only says what it would do and what may be lost. \
            Name every survivor: each partition continues from the newest log, as far as it is undamaged. Afterwards \
            start the survivors. The other nodes join with blank data directories and are filled.

            If survivors are on several machines, run --save on each, copy the files to all of them, and then run the \
            command on each with the same --with options.
            """)

    @Option(help: "A surviving node whose data directory is on this machine; may be repeated.")
    var from: [String]

    @Option(
        help: "The survey of a survivor on another machine; may be repeated.")
    var with: [String] = []

    @Option(help: "Only write the survey of each --from to this directory, as {node}.json.")
    var save: String?

    @Flag(
        name: .customLong("prefer-set-aside"),
        help: "Where the survivors have two histories, continue the one that was set aside.")
    var prefersSetAside: Bool = false

    @Flag(name: .customLong("unsafe"), help: "Make the changes.")
    var isConfirmed = false

    @OptionGroup var config: ConfigOptions

    func run() async throws {
        let config = try config.loadAsOwner()
        let here = from.map { NodeID($0) }
        if save != nil && isConfirmed { throw Failure("--save and --unsafe cannot be combined", .usage) }
        try LocalPath.check(save, for: "--save")
        if let save {
            for path in try RecoveryRunner.save(config: config, from: here, to: save) { Console.out(path) }
            return
        }
        let runner = try RecoveryRunner(config: config, from: here, with: with, prefersSetAside: prefersSetAside)
        if isConfirmed {
            try await requireStopped(config.nodes.filter { !runner.plan.survivors.contains($0.id) }, config)
        }
        for line in Self.lines(runner.plan, losses: runner.losses, done: isConfirmed) { Console.out(line) }
        guard isConfirmed else { return }
        try runner.apply()
        let survivors = runner.plan.survivors
        let elsewhere = survivors.filter { !here.contains($0) }
        if !runner.done.isEmpty { Console.out("\(Self.list(runner.done)): already done, left unchanged") }
        Console.out("done: start \(Self.list(here)) now")
        if !elsewhere.isEmpty {
            Console.out(
                "  \(Self.list(elsewhere)): run the same on its machine, with the same surveys, before you start it")
        }
        for node in config.nodes where !survivors.contains(node.id) {
            Console.out(
                "  \(node.id): move \(node.dataDirectory) away if it holds data of the former cluster, then start it")
        }
    }

    /// A recovery beside nodes that still serve would make a second cluster. Only their admin ports can tell.
    private func requireStopped(_ nodes: [ClusterConfig.Node], _ config: ClusterConfig) async throws {
        for url in Set(nodes.map { $0.adminURL(config.security) }).sorted() {
            let endpoint = AdminEndpoint(url: url, in: config, fallback: config.security.adminToken)
            let view = try? await AdminClient.with([endpoint]) { try await $0.get("/admin/cluster") }
            guard let name = view?["node_id"]?.stringValue, view?["status"]?.stringValue == "serving",
                view?["cluster"]?.stringValue == config.cluster, nodes.contains(where: { $0.id.name == name })
            else { continue }
            throw Failure(
                "\(name) is still serving, so its data is not lost: check with roost doctor whether a recovery is "
                    + "needed. If it is, stop every node and name \(name) as a survivor")
        }
    }

    private static func list(_ nodes: [NodeID]) -> String { nodes.map(\.name).joined(separator: ", ") }

    static func lines(_ plan: UnsafeRecovery, losses: [String], done: Bool) -> [String] {
        let alone = plan.choices.filter { $0.voter != nil }
        let entries = plan.choices.reduce(0) { $0 + $1.newest.lastIndex }
        var lines = [
            "cluster \(plan.former.cluster) (\(plan.former.clusterID)): \(list(plan.survivors)) "
                + "\(plan.survivors.count == 1 ? "holds" : "hold") \(plan.choices.count) partitions, \(entries) log entries"
        ]
        lines += losses.map { "\($0)" }
        if alone.isEmpty {
            lines.append("a majority of every partition survives: nothing is lost, and it is enough to start the nodes")
        } else {
            let open = alone.reduce(0) { $0 + $1.open }
            lines += [
                "may be lost: messages, cursors and memberships that others had accepted and the survivor had not "
                    + "received yet. Nobody can tell how many",
                "may appear: up to \(open) entries that it had received but that may never have been accepted",
                "by partition:",
            ]
            lines += alone.map { line(of: $0) }
        }
        let whole = plan.choices.count - alone.count
        if whole > 0 && !alone.isEmpty { lines.append("  \(whole) others: a majority survives and nothing is lost") }
        lines.append("this is final: nodes with data of the former cluster are refused, and can only join blank")
        if !done { lines.append("nothing was changed; add --unsafe to do it") }
        return lines
    }

    private static func line(of choice: UnsafeRecovery.Choice) -> String {
        let newest = choice.newest
        var line =
            "  partition \(choice.partition): continues from \(choice.voter?.node.name ?? "?") with \(newest.wholeIndex) "
            + "entries, \(choice.open) of which may never have been accepted; may lack what \(list(choice.lost)) confirmed"
        if !newest.isWhole {
            line += "; A ROW IS DAMAGED: IT LOSES \(newest.lastIndex - newest.wholeIndex) ENTRIES from there on"
        }
        if !choice.damaged.isEmpty {
            line +=
                "; rows are damaged or missing on \(list(choice.damaged.map(\.node))): it is filled again, and what only it had is lost"
        }
        if newest.isSetAside { line += "; this is the history that was set aside" }
        if !choice.overruled.isEmpty {
            line += "; THE OTHER HISTORY, ON \(list(choice.overruled.map(\.node))), IS DELETED"
        }
        return line
    }
}
