import NIOHTTP1
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostFiles
@testable import RoostHTTPServer

@Suite struct FileTests {
    private let file = FileID(.zero)

    @Test func ranges() throws {
        let table: [(String, Range<Int>?)] = [
            ("0-0", 0..<1), ("5-", 5..<10), ("5-99", 5..<10), ("-3", 7..<10), ("-99", 0..<10), ("5-4", nil), ("-", nil),
            ("0-1,4-5", nil), ("0-9223372036854775807", nil),
        ]
        for (text, range) in table { #expect(try TransferRoutes.range("bytes=" + text, of: 10) == range, "\(text)") }
        for text in ["10-", "-0"] {
            #expect(throws: Problem.self) { try TransferRoutes.range("bytes=" + text, of: 10) }
        }
    }

    @Test func onlyMediaIsShownAndNothingRuns() {
        func headers(_ type: String) -> HTTPHeaders {
            TransferRoutes.headers(of: .init(file: file, name: "ä\";.x", type: type))
        }
        #expect(headers("image/png")["content-disposition"] == ["inline; filename*=UTF-8''%C3%A4%22%3B.x"])
        for type in ["text/html", "image/SVG+XML", "application/pdf"] {
            #expect(headers(type).first(name: "content-disposition")?.hasPrefix("attachment") == true)
        }
        #expect(headers("text/JavaScript")["content-type"] == ["application/octet-stream"])
    }

    @Test func chores() {
        func chores(_ stage: FileRecord.Stage?, size: Int?, checkedAt: Int = 5, holds: Bool = true) -> [FileChore] {
            FileChore.all(
                for: stage.map {
                    FileRecord(id: file, owner: .everybody, size: 9, index: 1, createdAt: 0, chargedUntil: 0, stage: $0)
                }, copy: size.map { .init(size: $0, checkedAt: checkedAt) }, isDamaged: false,
                as: .init(isHolder: holds, forgets: holds, usesBucket: false, scrubsBefore: 5))
        }
        #expect(chores(.stored, size: 9) == [] && chores(.received, size: 9, holds: false) == [])
        #expect(chores(.stored, size: nil) == [.fetch] && chores(.stored, size: 8) == [.fetch])
        #expect(chores(.stored, size: 9, checkedAt: 4) == [.scrub])
        #expect(chores(.stored, size: 9, holds: false) == [.handOver])
        #expect(chores(.removed, size: 9) == [.delete, .forget] && chores(nil, size: 9) == [.delete])
    }

    @Test func aNodeHasHandedOverOnlyAfterAFullSurveyOfTheNewRing() {
        var agenda = FileAgenda()
        func round(ring: UInt64, at now: UInt64, isDone: Bool = true) -> [[FileID]?] {
            let surveys = agenda.begin(partitions: 1, ring: ring, now: now)
            for survey in surveys {
                agenda.finish(survey, isDone: isDone, madeProgress: false, now: now, interval: 100)
            }
            return surveys.map(\.files)
        }
        #expect(round(ring: 1, at: 0) == [nil] && round(ring: 1, at: 1) == [])
        #expect(agenda.hasHandedOver(ring: 1) && !agenda.hasHandedOver(ring: 2))
        #expect(round(ring: 2, at: 2, isDone: false) == [nil])
        agenda.note(file, in: 0)
        #expect(round(ring: 2, at: 3) == [[file]] && !agenda.hasHandedOver(ring: 2))
        #expect(round(ring: 2, at: 102) == [nil] && agenda.hasHandedOver(ring: 2))
    }
}
