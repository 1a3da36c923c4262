internal import Foundation
internal import RoostAPI
internal import RoostBackup
internal import RoostChat
package import RoostCore
package import RoostNode
internal import RoostStorage
package import RoostSystem

/// `roost recover`: works on the data directories of nodes that do not run.
package struct RecoveryRunner {
    private struct Survivor {
        var store: SQLiteStore
        var directory: String
        var survey: SurvivorSurvey
        var facts: NodeFacts
        /// Already recovered: its survey shows the old cluster id, and its facts the new one.
        var isDone = false
    }

    private let survivors: [Survivor]
    /// Surveys of survivors on other machines.
    private let elsewhere: [SurvivorSurvey]
    package let plan: UnsafeRecovery
    /// Warnings about survivors that have lost confirmed commits or were about to be set aside.
    package let losses: [String]
    /// Local survivors that are already recovered.
    package var done: [NodeID] { survivors.filter(\.isDone).map(\.survey.node) }

    /// Opens the survivors' data and says what would be done; nothing is changed.
    /// - Parameters:
    ///   - ids: the nodes whose data directories are on this machine.
    ///   - paths: surveys of nodes elsewhere; one of a node that is here too must be of its data as it is.
    ///   - prefersSetAside: of two histories, continue the one that was set aside.
    package init(
        config: ClusterConfig, from ids: [NodeID], with paths: [String], prefersSetAside: Bool = false
    ) throws(NodeRunError) {
        var survivors: [Survivor] = []
        var losses: [String] = []
        var elsewhere: [SurvivorSurvey] = []
        for path in paths { elsewhere.append(try SurveyFile.read(path)) }
        for id in ids {
            guard !survivors.contains(where: { $0.survey.node == id }) else { throw .twice(id) }
            var survivor = try Self.open(id, config)
            if let place = elsewhere.firstIndex(where: { $0.node == id }) {
                let given = elsewhere.remove(at: place)
                survivor.survey.nonce = given.nonce
                survivor.isDone = survivor.survey != given
                survivor.survey = given
            }
            if let reason = DataDirectory.condemned(survivor.directory) {
                losses.append("\(id): its data was to be set aside at the next start: \(reason)")
            }
            survivors.append(survivor)
            do throws(StoreError) {
                if let loss = try survivor.store.loss() { losses.append("\(id): \(loss)") }
            } catch {
                throw .opening(error, directory: survivor.directory)
            }
        }
        self.survivors = survivors
        self.elsewhere = elsewhere
        self.losses = losses
        do throws(UnsafeRecovery.Refusal) {
            plan = try UnsafeRecovery(survivors.map(\.survey) + elsewhere, prefersSetAside: prefersSetAside)
        } catch {
            throw .refusing(error, among: survivors.map(\.directory))
        }
        for survivor in survivors where survivor.isDone && survivor.facts.founded?.clusterID != plan.clusterID {
            throw NodeRunError(
                .cannotCreate,
                "\(survivor.survey.node) has changed since its survey was saved: "
                    + "save it again and copy it to every machine")
        }
    }

    private static func open(_ id: NodeID, _ config: ClusterConfig) throws(NodeRunError) -> Survivor {
        guard let own = config.node(id) else {
            throw NodeRunError(.configuration, "--from: there is no node \(id) in this file")
        }
        let directory = own.dataDirectory
        guard FileManager.default.fileExists(atPath: directory + "/roost.db") else { throw .nothing(in: directory) }
        do throws(StoreError) {
            let store = try SQLiteStore(directory: directory)
            let facts = try store.loadFacts()
            let survey = try SurvivorSurvey(node: id, facts: facts, nonce: .random(in: 0 ... .max)) {
                partition throws(StoreError) in try store.loadPartition(partition)
            }
            if let facts, let survey {
                return Survivor(store: store, directory: directory, survey: survey, facts: facts)
            }
        } catch {
            throw .opening(error, directory: directory)
        }
        throw .nothing(in: directory)
    }

    /// The surveys of the nodes here, for the other machines: `{node}.json` in the directory.
    package static func save(
        config: ClusterConfig, from ids: [NodeID], to directory: String
    ) throws(NodeRunError) -> [String] {
        var paths: [String] = []
        for id in ids {
            let survivor = try open(id, config)
            let path = "\(directory)/\(id).json"
            try SurveyFile(survivor.survey).write(path)
            paths.append(path)
        }
        return paths
    }

    /// Applies the plan, with one transaction per survivor. Saved surveys let an interrupted run resume.
    package func apply() throws(NodeRunError) {
        try keepSurveys()
        for survivor in survivors {
            do throws(StoreError) {
                // Do this first, or the next start would set the recovered database aside.
                try DataDirectory.pardon(survivor.directory)
                if !survivor.isDone {
                    try survivor.store.commit(
                        plan.writes(of: survivor.survey.node), facts: plan.facts(survivor.facts))
                }
                try survivor.store.close()
            } catch {
                throw .opening(error, directory: survivor.directory)
            }
        }
        for survivor in survivors { try? FileManager.default.removeItem(atPath: Self.kept(survivor.directory)) }
    }

    /// Synced: a survivor that has changed can't be surveyed again.
    private func keepSurveys() throws(NodeRunError) {
        guard survivors.count > 1, !survivors.contains(where: \.isDone) else { return }
        for survivor in survivors {
            let directory = Self.kept(survivor.directory)
            try? FileManager.default.removeItem(atPath: directory)
            do {
                try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
            } catch {
                throw NodeRunError(.cannotCreate, "\(directory): \(error.localizedDescription)")
            }
            for survey in survivors.map(\.survey) + elsewhere {
                let path = "\(directory)/\(survey.node).json"
                try SurveyFile(survey).write(path)
                try Self.sync(path)
            }
            try Self.sync(directory)
            try Self.sync(survivor.directory)
            if DataDirectory.hasGivenUp(survivor.directory) {
                throw NodeRunError(.cannotCreate, "\(directory) can't be synced: the disk is read-only")
            }
        }
    }

    private static func sync(_ path: String) throws(NodeRunError) {
        let descriptor = Foundation.open(path, O_RDONLY | O_CLOEXEC)
        defer { if descriptor >= 0 { close(descriptor) } }
        guard descriptor >= 0, fsync(descriptor) == 0 else {
            throw NodeRunError(.cannotCreate, "\(path) can't be synced: \(String(cString: strerror(errno)))")
        }
    }

    fileprivate static func kept(_ directory: String) -> String { "\(directory)/recovery" }
}

extension NodeRunError {
    fileprivate static func nothing(in directory: String) -> NodeRunError {
        NodeRunError(.cannotCreate, "data_dir \(directory): blank, there is nothing to recover from")
    }

    fileprivate static func twice(_ id: NodeID) -> NodeRunError {
        NodeRunError(.usage, "\(id) is named twice")
    }

    /// - Parameter directories: of the survivors here.
    fileprivate static func refusing(_ refusal: UnsafeRecovery.Refusal, among directories: [String]) -> NodeRunError {
        switch refusal {
        case .blank: NodeRunError(.usage, "--from: no node is named")
        case .twice(let id): .twice(id)
        case .strangers(let one, let other):
            NodeRunError(
                .cannotCreate,
                "\(one) and \(other) belong to different generations of the cluster and cannot be combined"
                    + interrupted(directories))
        case .lacks(let partitions, let nodes):
            NodeRunError(
                .cannotCreate,
                "none of the named survivors has partition \(partitions.prefix(16).map(\.description).joined(separator: ", "))"
                    + ": name one of \(nodes.map(\.name).joined(separator: ", ")) as well")
        }
    }

    private static func interrupted(_ directories: [String]) -> String {
        for directory in directories.map(RecoveryRunner.kept) {
            let names = (try? FileManager.default.contentsOfDirectory(atPath: directory)) ?? []
            guard !names.isEmpty else { continue }
            let surveys = names.sorted().map { "--with \(directory)/\($0)" }
            return "; to continue the interrupted recovery, use \(surveys.joined(separator: " "))"
        }
        return ""
    }
}
