/// Compares secrets without leaking through timing how much of them matched.
package enum ConstantTime {
    /// Takes as long for equal as for different texts of the same length.
    package static func equal(_ a: some Collection<UInt8>, _ b: some Collection<UInt8>) -> Bool {
        guard a.count == b.count else { return false }
        var difference: UInt8 = 0
        for (x, y) in zip(a, b) { difference |= x ^ y }
        return difference == 0
    }
}
