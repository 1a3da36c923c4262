extension Array {
    /// Splits the array into consecutive parts of at most `size` elements each.
    @inlinable
    package func chunks(of size: Int) -> [[Element]] {
        stride(from: 0, to: count, by: size).map { Array(self[$0...].prefix(size)) }
    }
}

extension String {
    /// Returns the longest prefix of whole characters that fits in `limit` bytes of UTF-8.
    package func prefix(utf8Bytes limit: Int) -> String {
        var text = Substring(self)
        while text.utf8.count > limit { text.removeLast() }
        return String(text)
    }
}
