internal import CQRCodeGen

/// A QR code (ISO/IEC 18004) with at least medium error correction, without the empty margin that scanners need.
struct QRCode {
    /// The square of modules, from top to bottom. In each row, `1` is a dark module and `0` a light one.
    let rows: [String]

    /// Encodes the UTF-8 bytes of `text`. Returns nil if they do not fit into the largest QR code.
    init?(_ text: String) {
        let capacity = Int(ROOST_QR_BUFFER_BYTES)
        let length = text.utf8.count
        guard length <= capacity else { return nil }
        // The library reads the text from the start of this buffer, and then uses all of it as scratch space.
        var input = [UInt8](text.utf8) + [UInt8](repeating: 0, count: capacity - length)
        var code = [UInt8](repeating: 0, count: capacity)
        let fits = qrcodegen_encodeBinary(
            &input, length, &code, qrcodegen_Ecc_MEDIUM, qrcodegen_VERSION_MIN, qrcodegen_VERSION_MAX,
            qrcodegen_Mask_AUTO, true)
        guard fits else { return nil }
        let size = qrcodegen_getSize(code)
        var rows: [String] = []
        for y in 0..<size {
            var row = ""
            for x in 0..<size { row += qrcodegen_getModule(code, x, y) ? "1" : "0" }
            rows.append(row)
        }
        self.rows = rows
    }
}
