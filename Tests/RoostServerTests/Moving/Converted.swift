import Foundation
import Testing

@testable import RoostImport
@testable import RoostOperations
@testable import RoostServer

/// An export as records, all of which `roost import` has accepted.
struct Converted {
    let history: History
    private(set) var records: [RoostImport.JSON] = []

    init(
        _ product: History.Product, _ files: [String: String], partSize: Int = 5_000,
        _ change: (inout History.Options) -> Void = { _ in }
    ) throws {
        history = try MemoryArchive(files.mapValues { Array($0.utf8) }).history(product, change)
        _ = try ImportFile(Data(history.users))
        var mark = History.Bookmark()
        while let part = try history.part(at: &mark, size: partSize) {
            _ = try ImportFile(Data(part.records))
            records += try part.records.split(separator: 0x0a).map {
                try JSONReader(MemoryArchive(["line": Array($0)]).read("line")).value()
            }
        }
    }

    var messages: [RoostImport.JSON] { records.filter { $0["record"].text == "message" } }
    var texts: [String] { messages.map { $0["content"].text ?? "" } }
    var times: [Int] { messages.map { Int(Double($0["sent_at"].text ?? "") ?? 0) } }

    /// Why an export is refused.
    static func refusal(
        _ product: History.Product, _ files: [String: String], _ change: (inout History.Options) -> Void = { _ in }
    ) -> String {
        #expect(throws: InputFlaw.self) { try Converted(product, files, change) }?.message ?? ""
    }
}
