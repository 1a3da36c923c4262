internal import RoostCore
package import RoostModel

/// Sending a message usually moves its sender's read mark up to it. A message stays above the mark if its sender has not
/// seen all that came before: they wrote it offline or scheduled it, an agent sent it, or it records a call. See
/// docs/internals/decisions/0064-what-was-done-offline.md.
enum AboveMarkFeature: Feature {
    static let tables: [CheckedTable] = [AboveMarkRow.table]
    static let extensions: [any MessageExtension.Type] = [AboveMarkExtension.self]
}

private enum AboveMarkExtension: MessageExtension {
    static var values: [any (ExtensionValue & WireValue).Type] { [AboveMark.self] }
    static var tables: [(table: CheckedTable, column: String)] { [(AboveMarkRow.table, "seq")] }
}

/// Tells the sender's sessions that a message which looks plain has not moved the mark. It is added when the message is
/// delivered, and clients are not shown it.
package struct AboveMark: ExtensionValue, WireEmpty {
    package init() {}

    package static var tag: UInt8 { 28 }
    package var asSent: Self? { nil }
    package var movesReadMark: Bool { false }

    /// Adds it to a message's details, unless they say as much already.
    package static func add(to details: inout MessageDetails?) {
        guard details?.movesReadMark != false else { return }
        details = details ?? MessageDetails()
        details?.extensions.insert(AboveMark())
    }
}

/// Keeps such a message of the main line out of its sender's unread count.
package struct AboveMarkRow: TableRow {
    package static let table = CheckedTable(
        61, "messages_above_marks", key: ["conversation", "seq"], values: ["sender", "counts_for_others"])

    package let keyCells: [Cell]
    package let valueCells: [Cell]

    init(_ send: SendCommand, seq: UInt64) {
        // The record of a call is unread only for somebody who has missed the call.
        let countsForOthers: Bool = send.details?.call?.isMissed ?? true
        keyCells = [.id(send.conversation), .bits(seq)]
        valueCells = [.id(send.sender), .integer(countsForOthers ? 1 : 0)]
    }
}

extension SendCommand {
    /// How far this message shows its sender to have read, once it has got `seq`.
    /// - Parameter mark: how far they had read already.
    func readMark(at seq: UInt64, from mark: @autoclosure () -> UInt64) -> UInt64 {
        guard details?.movesReadMark != false else { return 0 }
        guard let readSeq, readSeq < seq &- 1, mark() < seq &- 1 else { return seq }
        return readSeq
    }
}
