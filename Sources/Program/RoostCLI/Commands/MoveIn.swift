internal import ArgumentParser
internal import Foundation
internal import RoostAPI
internal import RoostBackup
internal import RoostConfig
internal import RoostImport
internal import RoostModel
internal import RoostNode
internal import RoostSystem

extension History.Product: ExpressibleByArgument {}
extension History.DateOrder: ExpressibleByArgument {}

/// The options and the work of `roost import --from`, which converts another product's export and imports the records
/// part by part.
struct MoveIn: ParsableArguments {
    @Option(help: "The product that FILE was exported from.")
    var from: History.Product?

    @Option(
        help: ArgumentHelp(
            "The time zone of a file that has only local times, such as Europe/Berlin.", valueName: "zone"))
    var timezone: String?

    @Option(help: "The order of day, month and year, if a WhatsApp chat leaves it open.")
    var dates: History.DateOrder?

    @Option(
        help: ArgumentHelp(
            "Give a person's history to an existing account, or without --from also to a new one; may be repeated.",
            valueName: "name=username"))
    var user: [String] = []

    @Option(
        help: ArgumentHelp(
            "A Slack username that belongs to somebody else here; may be repeated.", valueName: "username"))
    var namesake: [String] = []

    @Option(
        help: ArgumentHelp(
            "Make an account a member of the only chat, though it has not written there; may be repeated.",
            valueName: "username"))
    var member: [String] = []

    @Option(
        help: ArgumentHelp(
            "Somebody who has not left, if a notice leaves that open; or all. May be repeated.", valueName: "name"))
    var stillIn: [String] = []

    @Option(
        help: ArgumentHelp("Somebody who has left, if no notice says so clearly; may be repeated.", valueName: "name"))
    var left: [String] = []

    @Option(help: "The name of the group that a WhatsApp chat becomes.")
    var name: String?

    @Option(
        help: ArgumentHelp(
            "The imported chat that this one continues, if they share too little; or new.", valueName: "id"))
    var into: String?

    /// Whether an option is given that means nothing without `--from`.
    var hasOptions: Bool {
        timezone != nil || dates != nil || !(member + stillIn + left + namesake).isEmpty || name != nil || into != nil
    }

    func run(_ file: String, from product: History.Product, isDry: Bool, _ access: DataOptions, format: ReportFormat)
        async throws
    {
        do {
            var options = try options(for: product)
            let continued = try continued()
            let names = try await placeholderNames(for: file, isDry: isDry, access)
            options.placeholders = names.chosen
            let history = try History.read(file, from: product, options: options) {
                Console.progress("read \($0) messages")
            }
            Console.progress("")
            try refuseContested(names, in: history)
            try require(into == nil || history.chats.count <= 1, "--into needs an export with one chat")
            if let continued { history.continue(continued) }
            if into == "new" { history.separate() }
            if isDry {
                if let flaw = history.unknownUser ?? history.unknownLeaver,
                    (try? await access.with { try await continues(history, in: $0) }) != true
                {
                    throw flaw
                }
                if let flaw = history.openQuestion { throw flaw }
                return describe(
                    history, as: "checked, and nothing imported", messages: history.messageCount, format: format)
            }
            let (earlier, imported, hasTeam) = try await access.with {
                let (earlier, accounts) = try await check(history, in: $0)
                try await makeDefaultGroup(of: history, in: $0)
                let imported = try await add(history, after: earlier, accounts: accounts, to: $0)
                return (earlier, imported, try await Import.hasTeam(in: $0))
            }
            describe(
                history, as: "imported or already there", messages: imported - earlier.leftOut.messages,
                earlier: earlier, hasTeam: hasTeam, format: format)
            if !format.json { Console.out("open \(chatURL(of: history, access)) to read") }
            guard imported == history.messageCount else {
                throw Failure(
                    "messages left out: \(history.messageCount - imported), because their conversations have later "
                        + "messages or changes, such as of their members"
                        + (product != .slack && history.chats.count == 1
                            ? ". To import all of this chat as a new group, add --into new" : ""))
            }
        } catch let flaw as InputFlaw {
            throw Failure(flaw.message, ExitCode(65))
        } catch let failure as AccessFailure {
            throw Failure(failure.message, ExitCode(74))
        }
    }

    private func options(for product: History.Product) throws -> History.Options {
        try require(
            product == .whatsapp || dates == nil && name == nil, "--dates and --name are only for WhatsApp")
        try require(
            product != .slack || into == nil && (stillIn + left).isEmpty,
            "--into, --still-in and --left are only for WhatsApp and Telegram")
        try require(product == .slack || namesake.isEmpty, "--namesake is only for Slack")
        var options = History.Options()
        options.dates = dates
        options.name = name
        options.members = member
        options.stillIn = stillIn
        options.left = left
        if let timezone {
            let known = TimeZone.knownTimeZoneIdentifiers.first { $0.lowercased() == timezone.lowercased() }
            options.zone = TimeZone(identifier: known ?? timezone)
            try require(
                options.zone != nil, "--timezone: \(timezone) is unknown: use a name such as Europe/Berlin or UTC")
        }
        options.accounts = try accounts()
        return options
    }

    /// Returns the usernames that `--user` gives, by the names in the file.
    func accounts() throws -> [String: String] {
        var accounts: [String: String] = [:]
        var spellings: [UserID: String] = [:]
        for pair in user {
            let sender = String(pair[..<(pair.lastIndex(of: "=") ?? pair.startIndex)])
            let account = pair.dropFirst(sender.count + 1).trimmingCharacters(in: .whitespaces)
            guard !sender.isEmpty, let id = UsernameRules.userID(named: account) else {
                throw Failure(
                    "--user must be a sender and a username, as in --user 'Anna Berg=anna', not \(pair)", .usage)
            }
            // Usernames are compared by the ids that they map to, so that two spellings of a name count as one account.
            let spelling = spellings[id] ?? account
            spellings[id] = spelling
            try require(accounts.updateValue(spelling, forKey: sender) == nil, "--user names \(sender) twice")
        }
        return accounts
    }

    private func continued() throws -> ConversationID? {
        guard let into, let from, into != "new" else { return nil }
        guard let id = ConversationID(into), id.importedProduct == from else {
            throw Failure(
                "--into must be the id of a chat imported from \(from), which ends its address, or new", .usage)
        }
        return id
    }

    // MARK: Importing

    private func continues(_ history: History, in client: DataClient) async throws -> Bool {
        var earlier = EarlierImports(history: history, client: client)
        if into == nil { try await earlier.findContinued() }
        return try await earlier.continuesAny()
    }

    /// Checks the export against the cluster before anything is written. Returns the comparison with earlier imports,
    /// and the usernames of those of the export's accounts that already exist.
    private func check(_ history: History, in client: DataClient) async throws -> (EarlierImports, Set<String>) {
        var earlier = EarlierImports(history: history, client: client)
        if into == nil { try await earlier.findContinued() }
        if let flaw = history.unknownUser, try await !earlier.continuesAny() { throw flaw }
        try await earlier.findBots()
        let accounts = try await Import.checkAccounts(
            chosen: history.people.compactMap(\.account),
            placeholders: history.people.filter { $0.account == nil }.map(history.username), in: client)
        for (index, person) in history.people.enumerated() where person.isGuest {
            if try await Import.isMember(history.username(of: person), in: client) { history.keepAsMember(index) }
        }
        if let id = try continued(), try await StoredConversation(id, in: client) == nil {
            throw InputFlaw("--into: there is no conversation \(id): copy the id from the end of the chat's address")
        }
        try await earlier.check()
        if let flaw = history.unknownLeaver ?? history.openQuestion { throw flaw }
        return (earlier, accounts)
    }

    /// Imports the accounts and then the messages. Returns how many of the export's messages the cluster has
    /// afterwards.
    private func add(_ history: History, after earlier: EarlierImports, accounts: Set<String>, to client: DataClient)
        async throws -> Int
    {
        let moves = try await earlier.changeMembers()
        _ = try await Import(ImportFile(Data(history.users(without: accounts))), to: client, as: .lastPart).run()
        let scratch = NSTemporaryDirectory() + "/roost-import-\(UUID())"
        let watch = SignalWatch {
            try? FileManager.default.removeItem(atPath: scratch)
            Console.note("interrupted: run the same command again to import the rest")
            _exit(130)
        }
        defer { withExtendedLifetime(watch) { try? FileManager.default.removeItem(atPath: scratch) } }
        var mark = History.Bookmark()
        var notes = 0
        var number = 0
        var imported = 0
        let latestEdit = history.lastMessageTime
        func prepare(after previous: Import?) throws -> (job: Import, part: History.Part, folder: String)? {
            guard let part = try history.part(at: &mark) else { return nil }
            number += 1
            let folder = "\(scratch)/\(number)"
            do {
                try FileManager.default.createDirectory(
                    atPath: folder, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            } catch { throw Failure("cannot create \(folder): set TMPDIR to a directory with room", .cantCreate) }
            try history.unpackAttachments(of: part, into: folder)
            let file = try ImportFile(Data(part.records), filesDirectory: folder)
            var job = Import(
                file, to: client, as: part.goesOn ? .earlierPart : .lastPart, after: previous, moves: moves)
            job.latestEdit = latestEdit
            for (id, stored) in part.continued {
                guard var continuation = earlier.continuations[id] else { continue }
                continuation.start = max(continuation.start, stored.start)
                continuation.seqs = stored.seqs
                job.continuations[id] = continuation
            }
            return (job, part, folder)
        }
        var next = try prepare(after: nil)
        while let (job, part, folder) = next {
            async let count = job.run()
            next = try prepare(after: job)
            imported += max(0, try await count - part.repeats) + part.skipped
            try? FileManager.default.removeItem(atPath: folder)
            for line in job.report.losses.prefix(max(0, 20 - notes)) {
                Console.note(line)
                notes += 1
            }
            Console.progress("imported \(imported) of \(history.messageCount) messages")
        }
        Console.progress("")
        for (conversation, messages) in earlier.deletions { try await conversation.delete(messages) }
        return imported
    }

    // MARK: The summary

    private func describe(
        _ history: History, as outcome: String, messages: Int, earlier: EarlierImports? = nil, hasTeam: Bool = false,
        format: ReportFormat
    ) {
        // With --json, the tables and notes go to standard error.
        func say(_ line: String) { if format.json { Console.note(line) } else { Console.out(line) } }
        let zone = timezone.flatMap { _ in try? options(for: history.product).zone } ?? .gmt
        func shown(_ time: Int64?) -> String {
            let style = Date.ISO8601FormatStyle(dateTimeSeparator: .space, timeZone: zone).year().month().day()
            return time.map {
                Date(timeIntervalSince1970: Double($0 / 1_000_000)).formatted(
                    style.time(includingFractionalSeconds: false))
            } ?? "-"
        }
        let people: [[String]] = history.people.map { person in
            let marks = [
                person.standing == .bot ? "bot" : "placeholder", person.isGuest ? "guest" : nil,
                person.standing == .deactivated ? "disabled" : nil,
            ]
            let placeholder = " (\(marks.compactMap(\.self).joined(separator: ", ")))"
            let account = history.username(of: person) + (person.account == nil ? placeholder : "")
            return [person.name, account, "\(person.messages)"]
        }
        let chats = history.chats.map {
            [$0.name, "\($0.count)", shown($0.times?.lowerBound), shown($0.times?.upperBound)]
        }
        for (header, rows) in [
            (["PERSON", "ACCOUNT", "MESSAGES"], people),
            (["CONVERSATION", "MESSAGES", "FIRST", "LAST (\(timezone ?? "UTC"))"], chats),
        ] where !rows.isEmpty {
            Console.table(header, rows.map { $0.map { Console.harmless($0, inOneLine: true) } }).forEach(say)
            say("")
        }
        (history.notes + (earlier?.lines ?? [])).forEach(say)
        if history.people.contains(where: { $0.account == nil }) {
            say(
                "nobody can sign in to a placeholder until they get its link from "
                    + (hasTeam ? "Manage team in the chat, or from: " : "the command: ")
                    + "roost users placeholder-links")
        }
        let files = history.fileCount - (earlier?.leftOut.attachments ?? 0)
        let counts = "users: \(people.count), conversations: \(chats.count), messages: \(messages)"
        format.show(
            ["users": people.count, "conversations": chats.count, "messages": messages, "attachments": files],
            ["\(outcome): \(counts), attachments: \(files)"])
    }

    private func chatURL(of history: History, _ access: DataOptions) -> String {
        let config = try? access.admin.config.loadIfPresent(for: .caller)
        let isOwn = access.admin.admin.isEmpty || access.admin.admin.contains { config?.adminURLs.contains($0) == true }
        let node = (isOwn ? config?.nodes.first?.clientURL ?? config?.clientURLs.first : nil) ?? "<a node's address>"
        return node + (node.hasSuffix("/") ? "" : "/") + (history.onlyGroup.map { "#\($0)" } ?? "")
    }
}
