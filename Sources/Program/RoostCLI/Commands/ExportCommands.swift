internal import ArgumentParser
internal import Foundation
internal import RoostAPI
internal import RoostBackup
internal import RoostModel
internal import RoostSystem

struct ExportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Write users, conversations and messages to standard output, as JSON Lines.")

    @Option(
        name: [.long, .customLong("username")], help: "Only this user (a username or an id), and what they can read.")
    var user: String?

    @Option(help: "Only the conversation with this id.")
    var conversation: String?

    @Option(help: "Save attachments and photos in this directory, each under its file_id.")
    var files: String?

    @Flag(help: "Include second factors and the hashes of passwords and agents' tokens, to work after an import.")
    var passwords = false

    @OptionGroup var options: DataOptions

    func run() async throws {
        try LocalPath.check(files, for: "--files")
        let scope = try scope()
        Console.makeOutputPrivate()
        // An export that scrolls by on the terminal shows its own progress.
        try await options.with(onlyReads: true, showing: isatty(STDOUT_FILENO) == 1 ? nil : "exporting") { client in
            var export = Export(from: client, withPasswords: passwords, filesDirectory: files) { line in
                guard Console.write(line, to: STDOUT_FILENO) else {
                    throw Failure("the export is incomplete: \(String(cString: strerror(errno)))", .cantCreate)
                }
            }
            try await export.write(scope)
            let counts = ["user", "conversation", "message"].map { "\($0)s: \(export.counts[$0] ?? 0)" }
            Console.note("exported " + counts.joined(separator: ", "))
            if !export.omissions.isEmpty { Console.note("not exported: " + export.omissions.joined(separator: ", ")) }
            if let user, let linked = try? await Import.accountLinked(to: user, in: client) {
                Console.note(
                    "\(user) is linked to \(linked), which is not in this export: repeat it with --user \(linked)")
            }
            if let failure = Failure("the export", lacks: export.unreadable, losses: export.losses) { throw failure }
        }
    }

    private func scope() throws -> Export.Scope {
        switch (user, conversation) {
        case (nil, nil): return .cluster
        case (let name?, nil):
            guard let id = UsernameRules.userID(named: name) else {
                throw Failure("--user must be a username or an id", .usage)
            }
            return .user(id)
        case (nil, let text?):
            guard let id = ConversationID(text) else { throw Failure("--conversation must be a UUID", .usage) }
            return .conversation(id)
        default: throw Failure("--user and --conversation cannot be combined", .usage)
        }
    }
}

struct ImportCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract:
            "Add an export of Roost, WhatsApp, Telegram or Slack to a running cluster, with its times and senders.",
        discussion: """
            Only what is missing is added. If the import is interrupted, run it again. What it changes, merges or \
            leaves out is listed on standard error, with the first 20 lines of each kind. With --from it is part of \
            the summary, with the first ten.
            """)

    @Argument(
        help: "A file in the format of roost export, or - for standard input. With --from: a zip, file or folder.")
    var file: String

    @Option(help: "The directory with the attachments.")
    var files: String?

    @Flag(
        name: [.long, .customLong("dry-run")],
        help: "Only check the file, and list what it has and what would be changed or left out. Needs no cluster.")
    var check = false

    @OptionGroup var other: MoveIn

    @OptionGroup var format: ReportFormat

    @OptionGroup var options: DataOptions

    func run() async throws {
        if let product = other.from {
            try require(files == nil, "--files and --from cannot be combined: attachments are taken from the export")
            return try await other.run(file, from: product, isDry: check, options, format: format)
        }
        try require(!other.hasOptions, "say with --from whether this is from whatsapp, telegram or slack")
        let source: ImportFile
        do {
            source = try ImportFile(path: file, filesDirectory: files, listsAll: check, usernames: other.accounts())
        } catch var error as NodeRunError {
            if error.exitCode == 65, error.message.contains("line 1:") || !error.message.contains("line ") {
                error.message += "\nif this is from WhatsApp, Telegram or Slack, say so with --from"
            } else if isFolder(file) == true {
                error.message += "\nname the file that roost export wrote, or say with --from which product made this"
            }
            throw error
        }
        let counts = source.counts
        let summary = "users: \(counts.users), conversations: \(counts.conversations), messages: "
        show(source.report)
        var report = ["users": counts.users, "conversations": counts.conversations, "messages": counts.messages]
        if check { return format.show(report, ["checked, and nothing imported: \(summary)\(counts.messages)"]) }
        let imported = try await options.with(showing: "importing") { client in
            let job = Import(source, to: client)
            defer { show(job.report) }
            return try await job.run()
        }
        report["messages"] = imported
        format.show(report, ["imported or already there: \(summary)\(imported)"])
        guard imported == counts.messages else {
            throw Failure(
                "messages left out: \(counts.messages - imported), because their conversations have later ones or were deleted"
            )
        }
    }

    private func show(_ report: ImportReport) { report.lines.forEach(Console.note) }
}
