import RoostCore
import RoostModel
import Testing

@testable import RoostChat

/// Another partition's later snapshot may show the cleanup of an account that its own snapshot still has.
@Suite("Accounts that are deleted during a backup") struct BackupDeletionTests {
    private let cluster: ScriptedCluster

    init() throws {
        cluster = try ScriptedCluster()
        try cluster.apply(ScriptedCluster.account("ada"), ScriptedCluster.account("cyd"))
    }

    @Test("The restored cluster cleans up as they asked", arguments: AccountCleanup.allCases, ["ada", "newcomer"])
    func lateDeletion(cleanup: AccountCleanup, name: String) async throws {
        let user = UserID(foldedUsername: name)
        try await cluster.backUp { read in
            if read is CloseSnapshotRead {
                try cluster.apply(
                    ScriptedCluster.account(name), Command(ChangeAccountCommand(user, .deleted(cleanup))),
                    Command(ChangeAccountCommand(user, .cleanedUp)), Command(EraseAccountCommand(user, in: 0)))
            }
        }
        let state = try await cluster.restore().state
        #expect(state.accounts.filter(\.isDeleted).map(\.user) == [user])
        #expect(state.cleanups == [user: cleanup])
    }

    @Test("A deletion that was refused does not count against a later account of that name")
    func refusedDeletion() async throws {
        try await cluster.backUp { read in
            if read is CloseSnapshotRead {
                let deletion = ChangeAccountCommand(UserID(foldedUsername: "bob"), .deleted(.removeMessages))
                try cluster.apply(Command(deletion), ScriptedCluster.account("bob"))
            }
        }
        #expect(try await cluster.restore().state.accounts.map(\.isDeleted) == [false, false, false])
    }
}
