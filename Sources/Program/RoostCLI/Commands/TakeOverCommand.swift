internal import ArgumentParser
internal import RoostClient

/// The command that ends a restored cluster's rehearsal, after showing the credentials that will work again.
struct TakeOverCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "take-over",
        abstract: "Let a restored cluster replace the old one.",
        discussion: """
            A restored cluster is a rehearsal until then. Stop the old cluster for good first, because the restored one \
            begins to send webhooks and pushes, and to delete files in the bucket.

            Its API keys, incoming webhooks and invite links work again, even those that were revoked after the backup. \
            The command lists them before it asks.
            """)

    /// An API key, an incoming webhook or a group's invite link.
    private struct Credential {
        var kind: String
        var id: String
        var description: String
        /// The admin route with which it is revoked.
        var path: String
    }

    @Option(help: "The id of a listed key, webhook or link to revoke at once, before the question. It may be repeated.")
    var revoke: [String] = []
    @Flag(help: "Take over without asking.")
    var yes: Bool = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await options.with { client in
            let isRehearsal = try await client.get("/admin/cluster")["rehearsal"] == .bool(true)
            try require(isRehearsal || revoke.isEmpty, "the cluster is not a rehearsal, so nothing was revoked")
            if isRehearsal {
                list(try await revokeChosen(among: credentials(client), client))
                try confirm()
            }
            let outcome = isRehearsal ? "the cluster has taken over" : "the cluster is not a rehearsal: nothing to do"
            options.show(try await client.post("/admin/take-over", [:]), [outcome])
        }
    }

    private func credentials(_ client: AdminClient) async throws -> [Credential] {
        var found: [Credential] = []
        for key in try await client.get("/admin/apikeys").arrayValue ?? [] {
            let id = key.text("id")
            found.append(
                Credential(kind: "API key", id: id, description: key.text("name"), path: "/admin/apikeys/\(id)"))
        }
        for hook in try await client.get("/admin/incoming-hooks")["hooks"]?.arrayValue ?? [] {
            let group = "/admin/conversations/\(hook.text("conversation_id"))"
            let groupName = try await client.get(group).text("name")
            let description = "\(hook.text("name")), in \(groupName)"
            let path = "\(group)/incoming-hooks/\(hook.text("id"))"
            found.append(
                Credential(kind: "incoming webhook", id: hook.text("id"), description: description, path: path))
        }
        var query: String? = ""
        while let next = query {
            let page = try await client.get("/admin/group-invites\(next)")
            for link in page["invites"]?.arrayValue ?? [] {
                let description = "to \(link.text("conversation_name")), made \(link.time("created_at") ?? "?")"
                let path = "/admin/conversations/\(link.text("conversation_id"))/invites/\(link.text("id"))"
                found.append(Credential(kind: "invite link", id: link.text("id"), description: description, path: path))
            }
            query = page["next_cursor"]?.stringValue.map { "?cursor=\($0)" }
        }
        return found
    }

    /// Revokes the credentials that `--revoke` names, and returns the others.
    private func revokeChosen(among all: [Credential], _ client: AdminClient) async throws -> [Credential] {
        let chosen = Set(revoke)
        if let unknown = chosen.subtracting(all.map(\.id)).min() {
            throw Failure("--revoke \(unknown): give an ID that `roost take-over` lists; nothing was changed", .usage)
        }
        for credential in all where chosen.contains(credential.id) {
            _ = try await client.delete(credential.path)
            Console.note("revoked the \(credential.kind) \(credential.id)")
        }
        return all.filter { !chosen.contains($0.id) }
    }

    private func list(_ credentials: [Credential]) {
        guard !credentials.isEmpty else { return Console.note("The cluster has no API key, webhook or invite link.") }
        Console.note("These will work again, even if they were revoked after the backup. To end one, add --revoke ID.")
        let rows = credentials.map { [$0.kind, $0.id, $0.description] }
        for line in Console.table(["KIND", "ID", "NAME"], rows) {
            if options.json { Console.note(line) } else { Console.out(line) }
        }
    }

    private func confirm() throws {
        guard !yes else { return }
        Console.note("The old cluster must be stopped for good: this one will send pushes and delete files.")
        try require(Console.isInteractive, "the cluster is still a rehearsal: confirm at a terminal, or add --yes")
        guard ["y", "yes"].contains(try Console.ask("Take over? [y/N]").lowercased()) else {
            throw Failure("the cluster is still a rehearsal")
        }
    }
}

extension JSONValue {
    fileprivate func text(_ key: String) -> String { self[key]?.stringValue ?? "?" }
}
