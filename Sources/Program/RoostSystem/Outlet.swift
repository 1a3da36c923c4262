internal import Dispatch
internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOCore

/// Writes lines to standard output or standard error. After `detach`, lines are written in the background, so a reader
/// that stalls or goes away loses lines but never blocks the process.
package final class Outlet: Sendable {
    package static let output = Outlet(STDOUT_FILENO)
    package static let errors = Outlet(STDERR_FILENO)

    private struct State {
        var backlog: LineBacklog
        /// Returns the text of the line that reports how many lines were lost. It is nil until the outlet is detached.
        var notice: (@Sendable (Int) -> String)?
        var isDraining = false
    }

    private let descriptor: Int32
    /// Whether the output goes to a file. A writer then waits for its line to be written, so that the last lines before
    /// a crash are kept. The file's disk may hang, so the wait is short, and nobody waits behind a line that is stuck.
    private let isFile: Bool
    private let state: NIOLockedValueBox<State>
    private let queue = DispatchQueue(label: "roost.outlet")

    init(_ descriptor: Int32, maxBytes: Int = 1 << 20) {
        self.descriptor = descriptor
        isFile = lseek(descriptor, 0, SEEK_CUR) >= 0 && isatty(descriptor) == 0
        state = NIOLockedValueBox(State(backlog: LineBacklog(maxBytes: maxBytes)))
    }

    /// Makes both outlets write in the background, for processes that must keep running, such as a node. Other commands
    /// block until their output is read, because that output is their result.
    package static func detach(notice: @escaping @Sendable (_ lost: Int) -> String) {
        for outlet in [output, errors] { outlet.detach(notice: notice) }
        atexit { Outlet.flush() }
    }

    func detach(notice: @escaping @Sendable (Int) -> String) { state.withLockedValue { $0.notice = notice } }

    /// Waits briefly for the queued lines to be written. Call this method before the process ends in a way that skips
    /// `atexit`.
    package static func flush() {
        let deadline = DispatchTime.now() + .seconds(2)
        for outlet in [errors, output] where !outlet.flush(until: deadline) {
            // Only the last lines are kept, so that even a slow reader learns why the process ends.
            outlet.state.withLockedValue { $0.backlog.shed(toLines: 8) }
            outlet.flush(until: deadline + .seconds(1))
        }
    }

    /// Waits until the queued lines are written or the deadline has passed. Returns whether the backlog is empty.
    @discardableResult
    func flush(until deadline: DispatchTime) -> Bool {
        guard state.withLockedValue({ $0.isDraining }) else { return true }
        let done = DispatchSemaphore(value: 0)
        queue.async { done.signal() }
        return done.wait(timeout: deadline) == .success
    }

    package var droppedLines: UInt64 { state.withLockedValue { $0.backlog.dropped } }

    /// Writes one line, or queues it if the outlet is detached. Lines from several threads are never mixed.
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

/// The lines that wait to be written. When the backlog is full, the oldest lines are dropped, so the last lines of a
/// process are always kept.
struct LineBacklog {
    let maxBytes: Int
    private var lines = CircularBuffer<[UInt8]>()
    private var bytes = 0
    /// The number of dropped lines that the reader has not been told of yet.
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

    /// Records that a line could not be written. `untold` is the number of lines that were lost before it, and whose
    /// notice could not be written either.
    mutating func failed(after untold: Int) {
        lost += untold + 1
        dropped += 1
    }
}
