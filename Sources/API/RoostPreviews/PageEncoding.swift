internal import Foundation

/// Converts a page to UTF-8 with the C library's `iconv`.
enum PageEncoding {
    /// Maps the C library's name of an encoding to the `charset` labels that select it. For some labels, browsers use a
    /// superset of the named encoding (https://encoding.spec.whatwg.org/#names-and-labels). For others, the C library
    /// only has a different name.
    private static let aliases: [String: [String]] = [
        "CP1252": ["iso-8859-1", "iso8859-1", "latin1", "us-ascii", "ascii"], "CP1254": ["iso-8859-9", "latin5"],
        "CP932": ["shift_jis", "shift-jis", "sjis", "x-sjis"], "CP949": ["euc-kr", "ks_c_5601-1987"],
        "GB18030": ["gb2312", "gbk", "x-gbk"], "BIG5-HKSCS": ["big5"], "CP874": ["tis-620", "iso-8859-11"],
        "ISO-8859-8": ["iso-8859-8-i"], "ISO-2022-JP": ["iso-2022-jp"], "EUC-JP": ["euc-jp", "x-euc-jp"],
        "KOI8-R": ["koi8-r"], "KOI8-U": ["koi8-u"], "CP866": ["ibm866", "cp866"], "UTF-16": [utf16Mark],
    ]
    /// The label of UTF-16's byte order mark. No page can declare it: one that says `utf-16` in ASCII is UTF-8.
    private static let utf16Mark = "UTF-16"

    /// Returns the label of the page's byte order mark, which overrides what the page declares.
    static func label(ofMark page: [UInt8]) -> String? {
        if page.starts(with: [0xff, 0xfe]) || page.starts(with: [0xfe, 0xff]) { return utf16Mark }
        return page.starts(with: "\u{feff}".utf8) ? "utf-8" : nil
    }

    /// Returns the C library's name for a `charset` label. The label comes from an untrusted page, so it can select
    /// only encodings that are used on the web.
    private static func name(of label: String) -> String? {
        let isNumbered = label.wholeMatch(of: /(windows-|cp)(125[0-8]|874)|iso-8859-[0-9]{1,2}/) != nil
        return aliases.first { $0.value.contains(label) }?.key ?? (isNumbered ? label : nil)
    }

    /// Converts `bytes` to UTF-8, skipping bytes that are invalid in their encoding. Returns nil if `label`, which must
    /// be in lower case or come from `label(ofMark:)`, names UTF-8 or no known encoding.
    static func utf8(of bytes: [UInt8], labelled label: String) -> [UInt8]? {
        guard let name = name(of: label), let converter = iconv_open("UTF-8", name), Int(bitPattern: converter) != -1
        else { return nil }
        defer { iconv_close(converter) }
        var input = bytes
        return input.withUnsafeMutableBytes { input in
            [UInt8](unsafeUninitializedCapacity: 3 * input.count + 4) { output, count in
                var source: UnsafeMutablePointer<CChar>? = input.assumingMemoryBound(to: CChar.self).baseAddress
                var target: UnsafeMutablePointer<CChar>? = UnsafeMutableRawPointer(output.baseAddress)?
                    .assumingMemoryBound(to: CChar.self)
                var left = input.count
                var room = output.count
                while left > 0, iconv(converter, &source, &left, &target, &room) == -1, errno == EILSEQ {
                    source = source?.successor()
                    left -= 1
                }
                count = output.count - room
            }
        }
    }
}
