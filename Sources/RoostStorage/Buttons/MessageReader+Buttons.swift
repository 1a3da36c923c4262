internal import NIOCore
internal import RoostChat
internal import RoostModel

extension MessageReader {
    /// Adds to a message's buttons what its changes have made of them.
    func showButtons(of message: inout Message, after changes: Changes) throws {
        guard var buttons = message.details?.buttons else { return }
        buttons.lastEdit = changes[.edit]?.seq ?? 0
        if buttons.isOnce, let seq = changes[.extended]?.seq, seq > buttons.replacedAfter {
            let press: SendCommand = try command(seq).0
            buttons.pressed = press.change?.pressedButton.map { Buttons.Pressed($0, by: press.sender) }
        }
        message.details?.buttons = buttons
    }
}
