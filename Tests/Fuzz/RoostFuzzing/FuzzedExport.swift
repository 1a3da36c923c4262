import Foundation
import RoostModel

@testable import RoostImport

/// The files of an export, in memory. They are read in small pieces, so that every token meets a piece's end.
final class MemoryArchive: Archive {
    let name = "export.zip"
    private let files: [String: [UInt8]]

    init(_ files: [String: [UInt8]]) { self.files = files }

    var paths: [String] { Array(files.keys) }
    func size(of path: String) -> Int? { files[path]?.count }
    func copy(_ path: String, to destination: String) throws {
        try Data(files[path] ?? []).write(to: URL(fileURLWithPath: destination))
    }

    func read(_ path: String) throws -> ByteSource {
        var rest = (files[path] ?? [])[...]
        return try ByteSource(path) {
            defer { rest = rest.dropFirst(14) }
            return Array(rest.prefix(14))
        }
    }

    func history(_ product: History.Product, _ change: (inout History.Options) -> Void = { _ in }) throws -> History {
        var options = History.Options()
        (options.zone, options.now) = (.gmt, Date(timeIntervalSince1970: 1_780_000_000))
        change(&options)
        return try History(self, from: product, options: options)
    }
}

/// What another product's export can make `roost import` read. The first byte says which.
enum FuzzedExport {
    static func flaw(in input: [UInt8]) -> String? {
        let bytes = Array(input.dropFirst())
        let channels = Array(#"[{"id":"C1","name":"a","members":["U1"]}]"#.utf8)
        do {
            switch (input.first ?? 0) % 4 {
            case 0: return try flaw(in: MemoryArchive(["_chat.txt": bytes, "a.jpg": [1]]).history(.whatsapp))
            case 1: return try flaw(in: MemoryArchive(["result.json": bytes, "a.jpg": [1]]).history(.telegram))
            case 2:
                return try flaw(
                    in: MemoryArchive(["channels.json": channels, "a/2020-01-01.json": bytes]).history(.slack))
            default:
                let directory = try ZipDirectory("zip", size: bytes.count) { Array(bytes.dropFirst($0).prefix($1)) }
                return directory.entries.keys.first { $0.hasPrefix("/") || $0.hasPrefix("../") }.map { "\($0) escapes" }
            }
        } catch {
            return error is InputFlaw ? nil : "\(error)"
        }
    }

    /// What is taken becomes JSON, with every message once.
    private static func flaw(in history: History) throws -> String? {
        var (mark, count) = (History.Bookmark(), 0)
        while let part = try history.part(at: &mark, size: 3) {
            for line in (history.users() + part.records).split(separator: 0x0a) {
                let reader = JSONReader(try MemoryArchive(["line": Array(line)]).read("line"))
                guard let record = try? reader.value(), (try? reader.end()) != nil else {
                    return "not JSON: " + String(decoding: line, as: UTF8.self)
                }
                if record["record"].text == "message" { count += 1 }
            }
            count -= part.repeats
        }
        return count == history.messageCount ? nil : "\(count) of \(history.messageCount) messages are written"
    }
}
