internal import Dispatch
internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore

/// Standard output or error. Once it is `detached`, a reader that stalls or goes away costs lines and holds up nobody.
package final class Outlet: Sendable {
    package static let output = Outlet(STDOUT_FILENO)
    package static let errors = Outlet(STDERR_FILENO)

    private struct State {
        var backlog: LineBacklog
        /// Words the line that stands for lost ones. Nil until detached.
        var notice: (@Sendable (Int) -> String)?
        var isDraining = false
    }

    private let descriptor: Int32
    /// A line for a file is waited for, which keeps the last lines before a crash. But its disk may hang, so the wait is
    /// short, and nobody waits behind a line that is stuck.
    private let isFile: Bool
    private let state: NIOLockedValueBox<State>
    private let queue = DispatchQueue(label: "roost.outlet")

    init(_ descriptor: Int32, maxBytes: Int = 1 << 20) {
        self.descriptor = descriptor
        isFile = lseek(descriptor, 0, SEEK_CUR) >= 0 && isatty(descriptor) == 0
        state = NIOLockedValueBox(State(backlog: LineBacklog(maxBytes: maxBytes)))
    }

    /// For processes that must stay up. Other commands wait for their readers, because their output is their result.
    package static func detach(notice: @escaping @Sendable (_ lost: Int) -> String) {
        for outlet in [output, errors] { outlet.detach(notice: notice) }
        atexit { Outlet.flush() }
    }

    func detach(notice: @escaping @Sendable (Int) -> String) { state.withLockedValue { $0.notice = notice } }

    /// Call it before the process ends in a way that skips `atexit`.
    package static func flush() {
        let deadline = DispatchTime.now() + .seconds(2)
        for outlet in [errors, output] where !outlet.flush(until: deadline) {
            // A slow reader should still learn why the process ends.
            outlet.state.withLockedValue { $0.backlog.shed(toLines: 8) }
            outlet.flush(until: deadline + .seconds(1))
        }
    }

    /// Returns whether the backlog is empty.
    @discardableResult
    func flush(until deadline: DispatchTime) -> Bool {
        guard state.withLockedValue({ $0.isDraining }) else { return true }
        let done = DispatchSemaphore(value: 0)
        queue.async { done.signal() }
        return done.wait(timeout: deadline) == .success
    }

    package var droppedLines: UInt64 { state.withLockedValue { $0.backlog.dropped } }

    /// Lines of several threads do not mix.
    /// - Returns: false if the bytes are known to be lost.
    @discardableResult
    package func write(_ line: [UInt8]) -> Bool {
        var isFirst = false
        let isTaken: Bool = state.withLockedValue { state in
            guard let notice = state.notice else { return ProcessSetup.write(line, to: descriptor) }
            state.backlog.append(line)
            isFirst = !exchange(&state.isDraining, with: true)
            if isFirst { queue.async { self.drain(notice) } }
            return true
        }
        if isFirst, isFile { flush(until: .now() + .milliseconds(100)) }
        return isTaken
    }

    private func drain(_ notice: (Int) -> String) {
        while let (lost, line) = next() {
            if !send(line, after: lost, notice) { state.withLockedValue { $0.backlog.failed(after: lost) } }
        }
    }

    private func next() -> (lost: Int, line: [UInt8])? {
        state.withLockedValue { state in
            let line = state.backlog.popFirst()
            state.isDraining = line != nil
            return line.map { (state.backlog.takeLost(), $0) }
        }
    }

    private func send(_ line: [UInt8], after lost: Int, _ notice: (Int) -> String) -> Bool {
        ProcessSetup.write(lost > 0 ? Array("\(notice(lost))\n".utf8) + line : line, to: descriptor)
    }
}

/// Lines that wait for a reader. The oldest give way, so the last words of a process are never the ones to go.
struct LineBacklog {
    let maxBytes: Int
    private var lines = CircularBuffer<[UInt8]>()
    private var bytes = 0
    /// Dropped lines that the reader has not been told of.
    private var lost = 0
    private(set) var dropped: UInt64 = 0

    init(maxBytes: Int) { self.maxBytes = maxBytes }

    mutating func append(_ line: [UInt8]) {
        lines.append(line)
        bytes += line.count
        while bytes > maxBytes, lines.count > 1 { shed(toLines: lines.count - 1) }
    }

    mutating func shed(toLines count: Int) {
        while lines.count > count, popFirst() != nil { failed(after: 0) }
    }

    mutating func popFirst() -> [UInt8]? {
        let line = lines.popFirst()
        bytes -= line?.count ?? 0
        return line
    }

    mutating func takeLost() -> Int { exchange(&lost, with: 0) }

    /// A line was not written, and neither was the notice of the `untold` before it.
    mutating func failed(after untold: Int) {
        lost += untold + 1
        dropped += 1
    }
}
