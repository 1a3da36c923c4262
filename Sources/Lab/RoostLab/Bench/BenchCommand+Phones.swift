internal import ArgumentParser
internal import RoostCLI
internal import RoostSystem

/// The options of `roost bench --phones`, which measures short visits of many users.
struct PhoneOptions: ParsableArguments {
    @Flag(help: "Short visits of many users, instead of a stream of messages.")
    var phones = false
    @Option(help: "Users with a phone (default: 10000, or with --compare up to 600).")
    var users: Int?
    @Option(help: "Direct conversations of each (default: 20, or with --compare 1).")
    var conversations: Int?
    @Option(help: "With --compare: the nodes of each cluster, separated by commas (default: 3,9).")
    var clusterSizes: String?

    var isGiven: Bool { phones || users != nil || conversations != nil || clusterSizes != nil }

    /// Returns the number of nodes in each cluster of a comparison, in ascending order.
    func sizes() throws -> [Int] {
        guard let clusterSizes else { return [3, 9] }
        let sizes = clusterSizes.split(separator: ",", omittingEmptySubsequences: false).map { Int($0) ?? 0 }
        for size in sizes { try require("each of --cluster-sizes", size, in: 1...32) }
        return Set(sizes).sorted()
    }

    /// Returns the plan of the users and their conversations.
    /// - Parameter isBrief: whether to use smaller defaults. A comparison needs them, because it sets up several
    ///   clusters.
    func book(isBrief: Bool) throws -> PhoneBook {
        let conversations = conversations ?? (isBrief ? 1 : 20)
        try require("--conversations", conversations, in: 1...5_000)
        let users = users ?? (isBrief ? min(600, max(40, 20_000 / conversations)) : 10_000)
        try require("--users", users, in: 1...1_000_000)
        return PhoneBook(users: users, conversations: conversations)
    }
}

extension BenchCommand {
    func runPhones(comparing programs: [String]?) async throws {
        try require(phone.phones, "--users, --conversations and --cluster-sizes need --phones")
        try require(programs != nil || phone.clusterSizes == nil, "--cluster-sizes needs --compare")
        try require(
            pairs == nil && groups == 0 && idle == 0 && storm == nil && messages == nil && usersFile == nil
                && !reacting,
            "--phones does not go with --pairs, --groups, --idle, --storm, --messages, --reacting or --users-file"
        )
        try checkPace()
        try require(rate ?? 1 <= 100_000, "--rate must be at most 100000 visits a second")
        let book = try phone.book(isBrief: programs != nil)
        ProcessSetup.raiseFileLimit()
        if let programs {
            let comparison = try PhoneComparison(
                programs: programs, sizes: phone.sizes(), book: book, rate: rate ?? 40, seconds: duration ?? 5)
            guard try await comparison.run() else { throw ExitCode.failure }
            return
        }
        let (addresses, names) = try cluster()
        let processes = processes(addresses, names)
        let report = try await Phones.with(book, on: addresses, admin: access) { phones in
            try await PhoneRun(phones: phones, processes: processes).measure(
                rate: rate ?? 100, warmup: warmup ?? 2, duration: duration ?? 30, drainTimeout: drainTimeout)
        }
        if json { Console.out(Console.json(report, isPretty: true)) } else { report.lines.forEach { Console.out($0) } }
        if !report.isClean { throw ExitCode.failure }
    }
}
