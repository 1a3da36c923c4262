internal import ArgumentParser
internal import RoostClient
internal import RoostCluster
internal import RoostNode

/// The command that changes the number of replicas of each partition, and waits until the cluster has reached it.
struct ReplicationCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "replication",
        abstract: "Change how many copies the cluster keeps of everything. Waits until it has them.",
        discussion: """
            The cluster serves meanwhile. More copies protect you once this command says that they are there, and \
            fewer count at once. Interrupting the command does not stop the change: run it again to go on waiting.
            """)

    private struct Request: Encodable {
        var replication: Int
        var force: Bool
    }

    @Argument(help: "The number of copies: 3 survives the loss of any one node.")
    var copies: Int
    @Flag(help: "Raise it even if the nodes are in too few zones, such as all on one machine.")
    var force = false
    @Flag(help: "Return at once instead of waiting.")
    var noWait = false
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let request = Request(replication: copies, force: force)
        let ring = try? await options.with { try await $0.get("/admin/cluster")["ring"] }
        if let present = ring?["replication"]?.intValue, (1..<max(present, 1)).contains(copies) {
            try confirmation.ask("This deletes copies, so that \(copies) of the \(present) remain.")
        }
        let answer = try await options.with { try await $0.post("/admin/replication", encoding: request) }
        options.show(answer, [])
        options.remark(ClusterConfig.durabilityWarning(replication: copies) ?? "replication is \(copies)")
        options.remark("put \"replication\": \(copies) into every cluster.json; the nodes need no restart")
        guard !noWait else { return }
        var hasBegun = false
        try await RingProgress.follow(options) {
            let overview = try await options.with { try await $0.get("/admin/overview") }
            guard let picture = ClusterPicture(overview: overview) else { return ("waiting for the cluster", false) }
            // The first responses may still show the replication from before the change.
            guard picture.replication == copies || !hasBegun else {
                throw Failure("somebody has set replication to \(picture.replication) meanwhile")
            }
            hasBegun = picture.replication == copies
            if let remaining = picture.remaining(until: copies) { return (remaining, false) }
            return ("every partition has \(copies) \(copies == 1 ? "copy" : "copies")", true)
        }
    }
}
