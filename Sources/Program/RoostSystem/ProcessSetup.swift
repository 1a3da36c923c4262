package import Dispatch
internal import Foundation

/// What the process asks of the operating system once, at its start.
package enum ProcessSetup {
    package static func apply() {
        // A peer that went away is an error of the write, not the end of the process.
        signal(SIGPIPE, SIG_IGN)
        // Nor is a file at the limit of its size.
        signal(SIGXFSZ, SIG_IGN)
        raiseFileLimit()
        growDescriptorTable()
        returnLargeAllocations()
    }

    /// Linux doubles the table whenever it is full, and the thread that needed the descriptor waits 10 to 30 ms for that.
    /// In a rush of connections, this is the event loop. The table never shrinks, and takes 1 MB at this size.
    private static func growDescriptorTable() {
        let descriptor = fcntl(
            STDERR_FILENO, F_DUPFD_CLOEXEC, Int32(min(FileBudget.current.clientConnections, 100_000)))
        if descriptor >= 0 { close(descriptor) }
    }

    /// Left alone, glibc raises its thresholds after the first password check, and never returns that check's 16 MiB.
    /// Swift does not import `mallopt`, and other C libraries lack it. It has no effect where jemalloc is linked.
    private static func returnLargeAllocations() {
        guard let symbol = dlsym(nil, "mallopt") else { return }
        let mallopt = unsafeBitCast(symbol, to: (@convention(c) (Int32, Int32) -> Int32).self)
        let (trimThreshold, topPad, mmapThreshold): (Int32, Int32, Int32) = (-1, -2, -3)
        _ = mallopt(trimThreshold, 1 << 20)
        // Each batch would otherwise fault in the pages that the last one gave back.
        _ = mallopt(topPad, 2 << 20)
        _ = mallopt(mmapThreshold, 1 << 20)
    }

    /// Returns whether everything was written.
    @discardableResult
    package static func write(_ bytes: [UInt8], to descriptor: Int32) -> Bool {
        var rest = bytes[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Foundation.write(descriptor, $0.baseAddress, $0.count) }
            if count < 0, errno == EINTR { continue }
            if count < 0, errno == EAGAIN {
                // Whoever shares the descriptor has made it non-blocking.
                var wanted = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                poll(&wanted, 1, -1)
                continue
            }
            guard count > 0 else { return false }
            rest.removeFirst(count)
        }
        return true
    }

    /// Every session is a descriptor, and the usual soft limit is 1024.
    package static func raiseFileLimit() {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else { return }
        limit.rlim_cur = limit.rlim_max
        setrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit)
    }
}

/// Calls a handler for each signal, for as long as it exists.
package final class SignalWatch {
    private var sources: [any DispatchSourceSignal] = []

    package init(
        _ numbers: [Int32] = [SIGTERM, SIGINT], on queue: DispatchQueue = .global(),
        _ handler: @escaping @Sendable () -> Void
    ) {
        for number in numbers {
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number, queue: queue)
            source.setEventHandler(handler: handler)
            source.resume()
            sources.append(source)
        }
    }

    deinit {
        for source in sources { source.cancel() }
    }
}
