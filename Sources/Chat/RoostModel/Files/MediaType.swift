/// The media types of files that are known only by their names.
package enum MediaType {
    private static let byExtension: [String: String] = [
        "avif": "image/avif", "gif": "image/gif", "heic": "image/heic", "ico": "image/x-icon", "jpeg": "image/jpeg",
        "jpg": "image/jpeg", "png": "image/png", "svg": "image/svg+xml", "webp": "image/webp",

        "aac": "audio/aac", "m4a": "audio/mp4", "mp3": "audio/mpeg", "ogg": "audio/ogg", "opus": "audio/ogg",
        "wav": "audio/wav",

        "3gp": "video/3gpp", "mov": "video/quicktime", "mp4": "video/mp4", "webm": "video/webm",

        "css": "text/css", "html": "text/html", "js": "text/javascript", "txt": "text/plain", "vcf": "text/vcard",

        "json": "application/json", "pdf": "application/pdf", "webmanifest": "application/manifest+json",
        "woff2": "font/woff2", "zip": "application/zip",
    ]

    /// Returns the type that the extension of a name or a path stands for, or else `application/octet-stream`.
    package static func of(fileNamed name: String) -> String {
        let fileExtension: String? = name.lastIndex(of: ".").map { name[$0...].dropFirst().lowercased() }
        return fileExtension.flatMap { byExtension[$0] } ?? "application/octet-stream"
    }
}
