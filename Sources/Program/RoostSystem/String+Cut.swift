extension String {
    /// Cuts the string to at most `length` Unicode scalars, or not at all if `length` is nil. The cut falls between
    /// characters, so that no letter loses its combining marks.
    package func cut(to length: Int?) -> String {
        guard var room = length else { return self }
        return String(
            prefix {
                room -= $0.unicodeScalars.count
                return room >= 0
            })
    }
}
