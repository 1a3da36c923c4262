import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessCluster {
    /// Returns the command's output, or its errors if it is meant to fail.
    @discardableResult
    func roost(_ arguments: String..., environment: [String] = [], exit: Int32 = 0) async throws -> String {
        let words = environment + [try RoostProgram.path()] + arguments + ["--config", configPath]
        let child = try ChildProcess("env", words, log: "\(directory)/run-\(newID())")
        let status = try await child.exited(within: .seconds(60))
        try #require(status == .code(exit), "\(arguments): \(child.errors)")
        return exit == 0 ? child.output : child.errors
    }

    func logIn(_ account: Account) async throws -> Account {
        let login = try await served { try await api(0, "POST", "login", body: Self.credentials(account.name)) }
        return Account(name: account.name, id: account.id, token: try #require(login.json["access_token"].string))
    }
}
