package import RoostChat
package import RoostSystem

extension NodeRunError {
    /// The database could not be opened.
    package static func opening(_ error: StoreError, directory: String) -> NodeRunError {
        switch error {
        case .full(let reason), .failed(let reason):
            NodeRunError(.cannotCreate, "data_dir \(directory): \(reason)")
        case .internalError(let reason):
            NodeRunError(.software, "data_dir \(directory): internal error, please report this line: \(reason)")
        case .corrupt(let reason), .damagedState(_, let reason):
            NodeRunError(.inputOutput, "data_dir \(directory): the database is damaged: \(reason)")
        case .damagedEntry(let damage):
            NodeRunError(.inputOutput, "data_dir \(directory): the database is damaged: \(damage)")
        }
    }
}
