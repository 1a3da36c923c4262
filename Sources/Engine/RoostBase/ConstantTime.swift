/// Compares secrets without leaking through timing how much of them matched.
package enum ConstantTime {
    /// Takes as long for equal as for different texts of the same length.
    @_specialize(where A == UnsafeRawBufferPointer, B == UnsafeRawBufferPointer)
    package static func equal<A: Collection<UInt8>, B: Collection<UInt8>>(_ a: A, _ b: B) -> Bool {
        guard a.count == b.count else { return false }
        var difference: UInt8 = 0
        for (x, y) in zip(a, b) { difference |= x ^ y }
        return difference == 0
    }
}
