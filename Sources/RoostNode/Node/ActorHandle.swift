/// Lets timers and answers find an actor until it stops, and then lets go of it.
///
/// A weak reference would do as well, but once an object has had one, retaining and releasing it takes twice as long.
final class ActorHandle<Target: CoreActor>: @unchecked Sendable {
    // @unchecked: it is used only on the core executor.
    var target: Target?

    func onCore(_ body: (isolated Target) -> Void) { target?.onCore(body) }
}
