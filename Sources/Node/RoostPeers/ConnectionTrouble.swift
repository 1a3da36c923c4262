internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostSystem

/// Describes a connection error in plain words, without system call names or numbers.
enum ConnectionTrouble {
    static func text(_ error: any Error) -> String {
        switch error {
        case let error as NIOConnectionError:
            if let cause = error.connectionErrors.first?.error { return text(cause) }
            return error.dnsAError == nil && error.dnsAAAAError == nil
                ? "no address to connect to" : "the name \(error.host) is not known"
        case let error as IOError: return SystemError.words(error.errnoCode)
        case ChannelError.connectTimeout: return "no answer in time"
        case ChannelError.eof, ChannelError.ioOnClosedChannel, ChannelError.alreadyClosed, ChannelError.inputClosed,
            ChannelError.outputClosed:
            return "closed by the other end"
        default: return TLSDiagnosis.text(error) ?? "\(error)"
        }
    }
}
