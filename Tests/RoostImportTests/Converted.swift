import Foundation
import RoostChat
import RoostModel
import Testing

@testable import RoostAPI
@testable import RoostBackup
@testable import RoostFuzzing
@testable import RoostImport

/// An export as records, all of which `roost import` has accepted.
struct Converted {
    let history: History
    private(set) var records: [RoostImport.JSON] = []
    /// The messages as a cluster would have them, without edits and reactions.
    private(set) var stored: [Message] = []

    init(
        _ product: History.Product, _ files: [String: String], partSize: Int = 5_000,
        _ change: (inout History.Options) -> Void = { _ in }
    ) throws {
        history = try MemoryArchive(files.mapValues { Array($0.utf8) }).history(product, change)
        _ = try ImportFile(Data(history.users()))
        try convert(partSize: partSize)
    }

    /// Makes the records again, as after `History.skip`.
    mutating func convert(partSize: Int = 5_000) throws {
        (records, stored) = ([], [])
        var mark = History.Bookmark()
        while let part = try history.part(at: &mark, size: partSize) {
            let file = try ImportFile(Data(part.records))
            for place in file.conversations.flatMap(\.messages) where !place.isPlaceholder {
                stored.append(try file.message(at: place).message)
                stored[stored.count - 1].seq = UInt64(stored.count)
                stored[stored.count - 1].details?.thread?.root = place.rootNumber ?? 0
            }
            records += try part.records.split(separator: 0x0a).map {
                try JSONReader(MemoryArchive(["line": Array($0)]).read("line")).value()
            }
        }
    }

    var messages: [RoostImport.JSON] { records.filter { $0["record"].text == "message" } }
    var texts: [String] { messages.map { $0["content"].text ?? "" } }
    var times: [Int] { messages.map { Int(Double($0["sent_at"].text ?? "") ?? 0) } }

    /// Compares the first chat with a conversation that an import of `earlier` has made.
    func overlap(with earlier: Converted) throws -> Overlap {
        history.continue(earlier.history.chats[0].id)
        var overlap = try Overlap(of: history.chats[0], in: history)
        overlap.accounts = history.people.map { UsernameRules.userID(named: history.username(of: $0)) }
        for message in earlier.stored { try overlap.add(message) }
        try overlap.finish()
        return overlap
    }

    /// Whether the summary has a line that begins with these words.
    func notes(_ start: String) -> Bool { history.notes.contains { $0.hasPrefix(start) } }

    /// Why an export is refused.
    static func refusal(
        _ product: History.Product, _ files: [String: String], _ change: (inout History.Options) -> Void = { _ in }
    ) -> String {
        #expect(throws: InputFlaw.self) {
            if let flaw = try Converted(product, files, change).history.unknownUser { throw flaw }
        }?.message ?? ""
    }
}
