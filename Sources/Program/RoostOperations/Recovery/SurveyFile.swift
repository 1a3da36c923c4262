internal import Foundation
internal import NIOCore
internal import RoostCore
internal import RoostNode
internal import RoostSystem

/// A survey as a file, to be carried to the other survivors' machines. JSON, so that an operator can look into it.
struct SurveyFile: Codable {
    private struct Replica: Codable {
        var partition: UInt16
        var term: UInt64
        var lastIndex: UInt64
        var appliedIndex: UInt64
        var wholeIndex: UInt64
        var wholeTerm: UInt64
        var configuration: Data
        /// 1.0 wrote neither.
        var base: UInt64?
        var lacksState: Bool?
        /// Written since 1.2.
        var isSetAside: Bool?
    }

    private static let format = 2
    private var format = Self.format
    private var node: String
    private var store: UInt64
    private var nonce: UInt64
    /// For human readers only.
    private var cluster: String
    private var record: Data
    private var ring: Data?
    private var replicas: [Replica]

    init(_ survey: SurvivorSurvey) {
        node = survey.node.name
        store = survey.store.value
        nonce = survey.nonce
        cluster = "\(survey.record.cluster) (\(survey.record.clusterID))"
        record = Data(survey.record.encoded.readableBytesView)
        ring = survey.ring.map { Data($0.encoded.readableBytesView) }
        replicas = survey.replicas.map { replica in
            Replica(
                partition: replica.partition.value, term: replica.term, lastIndex: replica.lastIndex,
                appliedIndex: replica.appliedIndex,
                wholeIndex: replica.wholeIndex, wholeTerm: replica.wholeTerm,
                configuration: Data(replica.configuration.encoded.readableBytesView), base: replica.base,
                lacksState: replica.lacksState, isSetAside: replica.isSetAside)
        }
    }

    static func read(_ path: String) throws(NodeRunError) -> SurvivorSurvey {
        guard let data = FileManager.default.contents(atPath: path) else {
            throw NodeRunError(.noInput, "--with \(path): it can't be read")
        }
        let text: String
        do { text = try TextEncoding.text(data) } catch {
            throw NodeRunError(.damaged, "--with \(path) \(error.reason)")
        }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        guard let survey = try? decoder.decode(SurveyFile.self, from: Data(text.utf8)).survey else {
            throw NodeRunError(.damaged, "--with \(path): it is not a survey of this version")
        }
        return survey
    }

    func write(_ path: String) throws(NodeRunError) {
        let encoder = JSONEncoder()
        encoder.keyEncodingStrategy = .convertToSnakeCase
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        do {
            try encoder.encode(self).write(to: URL(fileURLWithPath: path), options: .withoutOverwriting)
        } catch {
            throw NodeRunError(.cannotCreate, "\(path) can't be written: \(error.localizedDescription)")
        }
    }

    private var survey: SurvivorSurvey? {
        guard format == Self.format else { return nil }
        return try? SurvivorSurvey(
            node: NodeID(node), store: StoreID(store), record: .decoded(ByteBuffer(bytes: record)), nonce: nonce,
            ring: ring.map { try .decoded(ByteBuffer(bytes: $0)) },
            replicas: replicas.map {
                SurvivorSurvey.Replica(
                    partition: PartitionID($0.partition), term: $0.term, lastIndex: $0.lastIndex,
                    appliedIndex: $0.appliedIndex, wholeIndex: $0.wholeIndex, wholeTerm: $0.wholeTerm,
                    configuration: try .decoded(ByteBuffer(bytes: $0.configuration)), base: $0.base ?? 0,
                    lacksState: $0.lacksState ?? false, isSetAside: $0.isSetAside ?? false)
            })
    }
}
