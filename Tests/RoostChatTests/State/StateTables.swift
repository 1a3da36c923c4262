import RoostChat
import RoostCore
import RoostModel

/// The state tables as a database would hold them: the last row of each key.
struct StateTables {
    private var accounts: [UserID: AccountRecord] = [:]
    private var devices: [String: DeviceRecord] = [:]
    private var files: [FileID: FileRecord] = [:]
    private var conversations: [ConversationID: ConversationRow] = [:]
    private var members: [String: (conversation: ConversationID, member: MemberRow)] = [:]
    private var cursors: [String: CursorAdvance] = [:]
    private var feeds: [String: FeedCursor] = [:]
    private var pushSetup: PushSetup?
    private var pushMarks: [PushTarget: PushMark] = [:]
    private var sendOrders: [String: SendOrderRow] = [:]
    private var calls: [String: CallRow] = [:]
    private var signingKeys: [String: SigningKey] = [:]
    private var apiKeys: [APIKey] = []
    private var ring: Ring?
    private var reports: [String: MessageReport] = [:]
    private var hidingReceipts: Set<UserID> = []

    init(_ changes: [StateChange]) {
        for change in changes {
            switch change {
            case .account(let row): accounts[row.user] = row
            case .device(let row): devices["\(row.user) \(row.device)"] = row
            case .deviceForgotten(let user, let device): devices["\(user) \(device)"] = nil
            case .file(let row): files[row.id] = row
            case .fileForgotten(let id): files[id] = nil
            case .cursorsDropped(let dropped):
                cursors = cursors.filter { dropped[$1.user]?.contains($1.device) != true }
                pushMarks = pushMarks.filter { dropped[$0.key.user]?.contains($0.key.device) != true }
            case .pushSetup(let setup): pushSetup = setup
            case .pushMark(let mark): pushMarks[mark.target] = mark
            case .conversation(let row): conversations[row.id] = row
            case .member(let conversation, let row): members["\(conversation) \(row.user)"] = (conversation, row)
            case .message, .changed, .stripped, .sendStripped, .announcementStripped, .idsForgotten, .quota: break
            case .cursor(let row): cursors["\(row.conversation) \(row.user) \(row.device)"] = row
            case .feed(let row): feeds[row.name] = row
            case .sendOrder(let row): sendOrders["\(row.session) \(row.conversation)"] = row
            case .sendOrderExpired(let session, let conversation): sendOrders["\(session) \(conversation)"] = nil
            case .signingKey(let key): signingKeys[key.id] = key
            case .signingKeyRemoved(let id): signingKeys[id] = nil
            case .apiKeys(let keys): apiKeys = keys
            case .call(let row): calls["\(row.caller) \(row.id)"] = row
            case .callForgotten(let caller, let id): calls["\(caller) \(id)"] = nil
            case .ring(let newer): ring = newer
            case .report(let row): reports["\(row.conversation) \(row.seq) \(row.reporter)"] = row
            case .reportClosed(let row): reports["\(row.conversation) \(row.seq) \(row.reporter)"] = nil
            case .receiptsHidden(let user, true): hidingReceipts.insert(user)
            case .receiptsHidden(let user, false): hidingReceipts.remove(user)
            }
        }
    }

    /// In no order: restoring must not depend on one.
    func snapshot(appliedIndex: UInt64, lastStamp: Int64) -> StateSnapshot {
        StateSnapshot(
            appliedIndex: appliedIndex, accounts: Array(accounts.values), devices: Array(devices.values),
            files: Array(files.values),
            pushSetup: pushSetup, pushMarks: Array(pushMarks.values),
            conversations: Array(conversations.values), members: Array(members.values),
            cursors: Array(cursors.values), feeds: Array(feeds.values), sendOrders: Array(sendOrders.values),
            calls: Array(calls.values), apiKeys: apiKeys, signingKeys: Array(signingKeys.values), ring: ring,
            reports: Array(reports.values),
            hidingReceipts: Array(hidingReceipts),
            lastStamp: lastStamp)
    }
}
