/// A reference through which timers and callbacks reach an actor. It is cleared when the actor stops, so they do not
/// keep the actor alive.
///
/// A weak reference would do as well, but once an object has had one, retaining and releasing it takes twice as long.
final class ActorHandle<Target: CoreActor>: @unchecked Sendable {
    // The class is safe to send because `target` is used only on the core executor, the node's one event loop.
    var target: Target?

    func onCore(_ body: (isolated Target) -> Void) { target?.onCore(body) }
}
