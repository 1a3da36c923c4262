import Testing

@testable import RoostStorage

@Suite struct TableTests {
    /// A table's number seeds its checksums. With another one, every stored row would look damaged.
    @Test func numbersAreFrozen() {
        let frozen: [UInt64: String] = [
            1: "facts", 2: "hard_state", 3: "applied", 4: "accounts", 5: "devices", 6: "signing_keys",
            7: "api_keys", 8: "conversation_keys", 9: "conversations", 10: "members", 11: "cursors", 12: "messages",
            13: "message_changes", 14: "reactions", 15: "mentions", 16: "expiring", 17: "push_marks",
            18: "message_ids", 19: "calls", 20: "commits", 21: "feeds", 22: "ring", 23: "names", 24: "reports",
            25: "receipts_hidden", 26: "files", 27: "push_setup", 28: "send_orders", 29: "memberships",
            30: "quotas", 31: "totals",
        ]
        #expect(CheckedTable.allCases.count == frozen.count)
        for table in CheckedTable.allCases { #expect(frozen[table.rawValue] == table.name) }
    }
}
