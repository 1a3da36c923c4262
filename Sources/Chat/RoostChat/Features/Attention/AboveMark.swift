internal import RoostCore
package import RoostModel

/// Registers what is needed for messages that stay above their sender's read mark. Sending a message usually moves the
/// sender's read mark up to it. That does not happen if the sender has not seen everything before the message: they
/// wrote it offline or scheduled it, an agent sent it, or it records a voice call. See
/// docs/internals/decisions/0057-late-changes.md.
enum AboveMarkFeature: Feature {
    static let tables: [CheckedTable] = [AboveMarkRow.table]
    static let extensions: [any MessageExtension.Type] = [AboveMarkExtension.self]
}

private enum AboveMarkExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [AboveMark.self] }
    static var tables: [(table: CheckedTable, column: String)] { [(AboveMarkRow.table, "seq")] }
}

/// A flag that tells the sender's sessions that an otherwise ordinary message has not moved the read mark. The flag is
/// added when the message is delivered, and is not passed on to clients.
package struct AboveMark: ExtensionValue, WireEmpty {
    package init() {}

    package static var tag: UInt8 { 28 }
    package var asSent: Self? { nil }
    package var movesReadMark: Bool { false }

    /// Adds the flag to a message's details, unless they already say that the message does not move the read mark.
    package static func add(to details: inout MessageDetails?) {
        guard details?.movesReadMark != false else { return }
        details = details ?? MessageDetails()
        details?.extensions.insert(AboveMark())
    }
}

/// Records a message outside threads that lies above its sender's read mark, so that it does not count as unread for
/// the sender.
package struct AboveMarkRow: TableRow {
    package static let table = CheckedTable(
        61, "messages_above_marks", key: ["conversation", "seq"], values: ["sender", "counts_for_others"])

    package let keyCells: [Cell]
    package let valueCells: [Cell]

    init(_ send: SendCommand, seq: UInt64) {
        // The record of a voice call counts as unread only for somebody who has missed the voice call.
        let countsForOthers = send.details?.call?.isMissed ?? true
        keyCells = [.id(send.conversation), .bits(seq)]
        valueCells = [.id(send.sender), .integer(countsForOthers ? 1 : 0)]
    }
}

extension SendCommand {
    /// Returns how far the sender has read, judging by this message, once it has been given `seq`.
    /// - Parameter mark: how far the sender had read already.
    func readMark(at seq: UInt64, from mark: @autoclosure () -> UInt64) -> UInt64 {
        guard details?.movesReadMark != false else { return 0 }
        guard let readSeq, readSeq < seq &- 1, mark() < seq &- 1 else { return seq }
        return readSeq
    }
}
