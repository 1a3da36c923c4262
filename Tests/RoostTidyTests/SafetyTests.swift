import Testing

/// What ends a process, hides a race or grows without a bound needs a reason that stands here.
@Suite struct SafetyTests {
    /// `PartitionState.write` notes the change for the user's sessions, which a command that stores an account by itself would not.
    @Test func accountsAreStoredInOnePlace() throws {
        let writers = try SourceTree.sources.filter { $0.path.hasPrefix("Sources/Chat/RoostChat") }
            .filter { try SourceTree.text($0.path).contains("append(.account(") }
        #expect(writers.map(\.path) == ["Sources/Chat/RoostChat/Delivery/News/NewsJournal.swift"])
    }

    /// `createAccount` must be told whether it makes a guest. An import and a salvage take that from what they read.
    @Test func accountsAreCreatedInOnePlace() throws {
        let ofNodes = SourceTree.sources.filter { !["RoostSimulation", "RoostClient"].contains($0.module) }
        let others = try ofNodes.filter {
            let text = try SourceTree.text($0.path)
            return text.contains(#/[^.\w]AccountRecord\(/#) && !text.contains("createAccount(")
        }
        #expect(
            others.map(\.path).sorted() == [
                "Sources/Node/RoostStorage/Salvage/LostRows.swift",
                "Sources/Program/RoostBackup/Export/ExportLines.swift",
            ])
    }

    private func report(_ pattern: String, _ rule: String, in files: [SourceFile], except allowed: [Allowed] = [])
        throws
    {
        let found = try files.flatMap { try $0.places(pattern) }
        for place in found.except(allowed) { Issue.record("\(place): \(rule)") }
        for entry in allowed where !found.contains(where: { entry.covers($0) }) {
            Issue.record("\(entry.path): the exception for \"\(entry.code)\" is not needed any more")
        }
    }

    @Test func noForcedTry() throws {
        try report(#"\btry!"#, "a forced try", in: SourceTree.sources + SourceTree.tests)
    }

    @Test func noForcedUnwrap() throws {
        try report(#"[\w)\]]!(?=[\s.,;:?(\[)\]}]|$)"#, "a forced unwrap or cast", in: SourceTree.sources)
    }

    @Test func noDeliberateCrash() throws {
        try report(
            #"\b(fatalError|precondition|preconditionFailure|assertionFailure)\("#, "ends the process",
            in: SourceTree.sources,
            except: [
                Allowed(
                    "Sources/Lab/RoostSimulation/Cluster/SimulationExecutor.swift", "precondition(running",
                    because: "a simulation entered from another thread is a broken test, not a run"),
                Allowed(
                    "Sources/Lab/RoostSimulation/Cluster/SimulationExecutor.swift", "precondition(stepsOfInstant",
                    because: "a run that goes in circles would never end; its seed is told as failed"),
            ])
    }

    @Test func uncheckedSendingIsExplained() throws {
        for file in SourceTree.sources {
            let found = try file.places(#"@unchecked\s+Sendable|nonisolated\(unsafe\)|@preconcurrency"#)
            for place in found where !file.isExplained(place.line, within: 3) {
                Issue.record("\(place): says not why that is safe")
            }
        }
    }

    /// A task of its own has no order and no parent: what it does must need neither.
    @Test func noLooseTasks() throws {
        try report(
            #"\bTask(\.detached)?(\(.*\))?\s*\{"#, "a task that nobody waits for", in: SourceTree.sources,
            except: [
                Allowed(
                    "Sources/Network/RoostHTTPServer/HTTPExchangeHandler.swift", "work = Task(",
                    because: "one a connection at most; its socket is not read until it has answered"),
                Allowed(
                    "Sources/API/RoostAPI/Sessions/WebSocketAdmission.swift", "Task {",
                    because: "one a session at most; its end is an event of the session"),
                Allowed(
                    "Sources/API/RoostAPI/Sessions/WebSocketAdmission.swift", "Task(executorPreference:",
                    because: "a session has one description at a time, and one overview; each ends in an event of it"),
                Allowed(
                    "Sources/API/RoostAPI/SignIn/IdentityProvider.swift", "Task {",
                    because: "one fetch at a time, shared by all calls, so none of them may cancel it"),
                Allowed(
                    "Sources/API/RoostAPI/SignIn/ProviderDiscovery.swift", "Task {",
                    because: "one fetch at a time, shared by all calls, so none of them may cancel it"),
                Allowed(
                    "Sources/API/RoostAPI/Keys/APIKeyCheck.swift", "Task {",
                    because: "one read at a time, shared by all calls, so none of them may cancel it"),
                Allowed(
                    "Sources/API/RoostCluster/Health/HealthRoutes.swift", "Task {",
                    because: "one for each time another node asks; it waits for nobody else"),
                Allowed(
                    "Sources/API/RoostCluster/Metrics/MetricsHistory.swift", "Task {",
                    because: "one loop that is cancelled at the end"),
                Allowed(
                    "Sources/API/RoostFiles/FileStore.swift", "Task {",
                    because: "one loop that is cancelled at the end"),
                Allowed(
                    "Sources/API/RoostFiles/FileStore.swift", "Task(priority: .background) {",
                    because: "a bounded number of other nodes' questions"),
                Allowed(
                    "Sources/API/RoostFiles/FileStore+Copies.swift", "Task(priority: .background) {",
                    because: "a fetch outlives the question that began it; they are bounded, and cancelled at the end"),
                Allowed(
                    "Sources/API/RoostPush/PushDispatcher.swift", "Task {",
                    because: "one for the process, which cancels it and waits for it when it stops"),
                Allowed(
                    "Sources/Program/RoostOperations/Run/NodeRunner.swift", "Task {",
                    because: "a node that never comes to serve must not keep the process from ending"),
                Allowed(
                    "Clients/Swift/RoostClient/Session/RoostSession.swift", "Task {",
                    because: "one login, and one question about what is gone, at a time; each ends in an event"),
                Allowed(
                    "Clients/Swift/RoostClient/App/Messenger.swift", "Task {",
                    because: "one job of each name at a time, on the main actor; `suspend` cancels those of the session"
                ),
                Allowed(
                    "Sources/Lab/RoostSimulation/Cluster/SimulationCluster+Running.swift", "Task(executorPreference:",
                    because: "runs on the simulation's own executor"),
                Allowed(
                    "Sources/Lab/RoostLab/Local/ChildProcess.swift", "Task(executorPreference:",
                    because: "one for each child process, which is killed when its owner lets go of it"),
            ])
    }

    @Test func streamsAreBounded() throws {
        let bounded = #"(?!.*bufferingPolicy: *\.buffering(Oldest|Newest))"#
        let rule = "a stream without a bound"
        try report(#"Async(Throwing)?Stream(<[^>]*>)?(\.makeStream)?\("# + bounded, rule, in: SourceTree.sources)
        try report(#"(^|=|return|\()\s*Async(Throwing)?Stream(<[^>]*>)?\s*\{"#, rule, in: SourceTree.sources)
    }

    @Test func filesAreShort() {
        for file in SourceTree.sources + SourceTree.tests where file.code.count > 600 {
            Issue.record("\(file.path): \(file.code.count) lines; a file is about one thing")
        }
    }

    @Test func nothingIsLeftToDo() {
        for file in SourceTree.sources + SourceTree.tests where file.path != "Tests/RoostTidyTests/SafetyTests.swift" {
            for (index, comment) in file.comments.enumerated()
            where comment.contains("TODO") || comment.contains("FIXME") || comment.contains("XXX") {
                Issue.record("\(file.path):\(index + 1): \(comment)")
            }
        }
    }
}
