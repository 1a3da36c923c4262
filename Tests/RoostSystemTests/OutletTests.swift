import Dispatch
import Foundation
import Testing

@testable import RoostSystem

@Suite(.timeLimit(.minutes(5))) struct OutletTests {
    private func line(_ number: Int) -> [UInt8] { Array("\(number) \(String(repeating: "x", count: 200))\n".utf8) }

    private func outlet(_ descriptor: Int32) -> Outlet {
        signal(SIGPIPE, SIG_IGN)
        let outlet = Outlet(descriptor, maxBytes: 10_000)
        outlet.detach { "lost \($0)" }
        return outlet
    }

    @Test(arguments: [0, O_NONBLOCK]) func aStalledReaderIsToldWhatItMissedAndGetsTheLastLine(flags: Int32) throws {
        let pipe = Pipe()
        _ = fcntl(pipe.fileHandleForWriting.fileDescriptor, F_SETFL, flags)
        let outlet = outlet(pipe.fileHandleForWriting.fileDescriptor)
        let count = 10_000
        for number in 0..<count { outlet.write(line(number)) }

        var text = Data()
        let last = line(count - 1)
        while !text.suffix(last.count).elementsEqual(last) { text += pipe.fileHandleForReading.availableData }
        #expect(outlet.flush(until: .distantFuture))
        var (next, lost) = (0, 0)
        for words in String(decoding: text, as: UTF8.self).split(separator: "\n").map({ $0.split(separator: " ") }) {
            let gap = words[0] == "lost" ? Int(words[1]) ?? 0 : 0
            if gap == 0 { #expect(Int(words[0]) == next) }
            next += max(1, gap)
            lost += gap
        }
        #expect(next == count && lost > 0 && outlet.droppedLines == UInt64(lost))
    }

    @Test func aFlushGivesUpAtItsDeadline() throws {
        let pipe = Pipe()
        let outlet = outlet(pipe.fileHandleForWriting.fileDescriptor)
        let long = [UInt8](repeating: 1, count: 2 << 20)
        outlet.write(long)
        #expect(!outlet.flush(until: .now()))
        var read = 0
        while read < long.count { read += pipe.fileHandleForReading.availableData.count }
        #expect(outlet.flush(until: .distantFuture))
    }

    @Test func linesForAClosedPipeAreCounted() throws {
        var ends: [Int32] = [-1, -1]
        let result = socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &ends)
        try #require(result == 0)
        defer { for end in ends { close(end) } }
        shutdown(ends[1], Int32(SHUT_RD))
        let outlet = outlet(ends[0])
        for number in 0..<3 { outlet.write(line(number)) }
        #expect(outlet.flush(until: .distantFuture) && outlet.droppedLines == 3)
    }
}
