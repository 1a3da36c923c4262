internal import ArgumentParser
internal import Foundation
internal import RoostChat
internal import RoostClient
internal import RoostHTTPClient
internal import RoostModel

/// The command `roost groups`, which lists, finds and deletes groups and channels.
struct GroupsCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "groups", abstract: "List, find and delete groups and channels.",
        subcommands: [ListGroups.self, DeleteGroup.self], defaultSubcommand: ListGroups.self)
}

private struct ListGroups: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "list", abstract: "List groups and channels, or find them by name.",
        discussion: "See also `roost groups delete`.")

    @Argument(help: "The beginnings of words of the name (default: all groups).")
    var words: [String] = []
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let groups: [JSONValue] = try await options.with { try await $0.groups(named: words.joined(separator: " ")) }
        let rows: [[String]] = groups.map { group in
            ["id", "type", "visibility"].map { group[$0]?.stringValue ?? "?" }
                + [String(group["member_count"]?.intValue ?? 0), group["name"]?.stringValue ?? "-"]
        }
        options.show(.array(groups), Console.table(["ID", "TYPE", "VISIBILITY", "MEMBERS", "NAME"], rows))
    }
}

extension AdminClient {
    /// Fetches all groups in whose name each word of `text` is the beginning of a word.
    fileprivate func groups(named text: String) async throws -> [JSONValue] {
        let search = "/admin/conversations?q=\(PercentEncoding.encode(text))"
        var groups: [JSONValue] = []
        var cursor: String? = ""
        while let next = cursor {
            let page = try await largestPage(of: "\(search)&cursor=\(next)")
            groups += page["conversations"]?.arrayValue ?? []
            cursor = page["next_cursor"]?.stringValue
        }
        return groups
    }

    /// During an upgrade, the request may reach a node that allows only pages of 100.
    private func largestPage(of target: String) async throws -> JSONValue {
        if let page = try? await get("\(target)&limit=\(GroupsRead.maxPage)") { return page }
        return try await get("\(target)&limit=100")
    }

    /// Returns the id of the group that `text` names.
    /// - Parameter text: an id, or the whole name of exactly one group that has members. Case does not matter.
    func groupID(named text: String) async throws -> String {
        if ConversationID(text) != nil { return text }
        let ids: [String] = try await groups(named: text)
            .filter { $0["name"]?.stringValue?.lowercased() == text.lowercased() && $0["member_count"]?.intValue != 0 }
            .compactMap { $0["id"]?.stringValue }
        guard let id = ids.first else { throw Failure("no group is named \"\(text)\": see `roost groups`") }
        guard ids.count == 1 else {
            throw Failure("\(ids.count) groups are named \"\(text)\": give the id of one, as `roost groups` shows it")
        }
        return id
    }
}
