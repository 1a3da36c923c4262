extension Command {
    /// Whether it is a step in the deletion of an account. Earlier entries may then hold what must be in no file, so the
    /// log does not keep them for a replica that is away.
    package var erasesAccount: Bool {
        switch self.as(ChangeAccountCommand.self)?.change {
        case .deleted?, .cleanedUp?: true
        default: self.as(EraseAccountCommand.self) != nil
        }
    }
}
