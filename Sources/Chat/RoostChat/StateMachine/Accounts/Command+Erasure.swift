extension Command {
    /// Whether this command is a step in the deletion of an account. Earlier log entries may then hold data that must
    /// be erased from every file, so the log does not keep them for a replica that is offline.
    package var erasesAccount: Bool {
        switch self.as(ChangeAccountCommand.self)?.change {
        case .deleted?, .cleanedUp?: true
        default: self.as(EraseAccountCommand.self) != nil
        }
    }
}
